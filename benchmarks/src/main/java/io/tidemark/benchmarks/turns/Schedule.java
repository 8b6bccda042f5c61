// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.turns;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** The order of turns and the division of time between scenarios. */
public final class Schedule {
    private static final int SHORT_TURNS_SECONDS = 22;

    /** Scenarios whose turns are too long to discard one as warm-up, with the rough seconds that a system needs for them. */
    private static final Map<String, Integer> LONG_TURNS = Map.of(
            "throughput-1k-sustained",
            36,
            "partitions-1000",
            60,
            "recovery-1000",
            55,
            "recovery-10000",
            500,
            "failover-frozen",
            45,
            "catch-up-cold",
            65,
            "failover",
            45,
            "growth",
            30,
            "own-tool",
            30);

    private Schedule() {}

    /** Reverses every second pair (AB, BA), which cancels a linear drift. Pairs count from 1. */
    public static <T> List<T> order(List<T> systems, int pair) {
        List<T> order = new ArrayList<>(systems);
        if (pair % 2 == 0) {
            Collections.reverse(order);
        }
        return order;
    }

    /** Whether a system takes part in a scenario. {@code kafka-tuned} differs from {@code kafka} only in its timeouts. */
    public static boolean runs(String system, String scenario) {
        return !system.equals("kafka-tuned") || scenario.startsWith("failover");
    }

    static boolean hasShortTurns(String scenario) {
        return !LONG_TURNS.containsKey(scenario);
    }

    /** The first scenario's share of the remaining time. */
    static double share(List<String> remaining) {
        return weight(remaining.get(0))
                / remaining.stream().mapToDouble(Schedule::weight).sum();
    }

    private static double weight(String scenario) {
        if (scenario.startsWith("best-")) {
            return 3 * SHORT_TURNS_SECONDS;
        }
        return scenario.equals("throughput-1k")
                ? 2 * SHORT_TURNS_SECONDS
                : LONG_TURNS.getOrDefault(scenario, SHORT_TURNS_SECONDS);
    }
}
