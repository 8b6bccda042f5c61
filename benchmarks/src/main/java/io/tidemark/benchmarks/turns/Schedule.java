// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.turns;

import io.tidemark.benchmarks.load.Scenarios;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The order of turns and the division of time between scenarios. */
public final class Schedule {
    private Schedule() {}

    /** Reverses every second pair (AB, BA), which cancels a linear drift. Pairs count from 1. */
    public static <T> List<T> order(List<T> systems, int pair) {
        List<T> order = new ArrayList<>(systems);
        if (pair % 2 == 0) {
            Collections.reverse(order);
        }
        return order;
    }

    /**
     * Whether a system takes part in a scenario. {@code kafka-tuned} differs from {@code kafka} only in its timeouts and its clients' backoffs.
     */
    public static boolean runs(String system, String scenario) {
        return (!system.equals("kafka-tuned")
                        || scenario.startsWith("failover")
                        || scenario.equals("transactions-tuned"))
                && Scenarios.named(List.of(scenario)).get(0).runsOn(system);
    }

    static boolean hasShortTurns(String scenario) {
        return Scenarios.timingOf(scenario).hasShortTurns();
    }

    /** The first scenario's share of the remaining time. */
    static double share(List<String> remaining) {
        return weight(remaining.get(0))
                / remaining.stream().mapToDouble(Schedule::weight).sum();
    }

    /** The headline scenario gets twice the time. */
    private static double weight(String scenario) {
        return Scenarios.timingOf(scenario).weight() * (scenario.equals(Turns.WARM_UP_LOAD) ? 2 : 1);
    }
}
