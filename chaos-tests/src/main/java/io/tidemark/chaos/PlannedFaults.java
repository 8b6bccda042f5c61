// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos;

import io.tidemark.chaos.fault.Nemesis;
import io.tidemark.simulator.history.FaultRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The faults that a run must inject. They are chosen in advance, so that a run that injected only some can be
 * recognized.
 *
 * @param planned the required faults, in order
 * @param suiting all faults that the cluster supports; they fill the time after the plan
 * @param unsuited the run's faults that the cluster does not support
 */
record PlannedFaults(List<Nemesis> planned, List<Nemesis> suiting, List<Nemesis> unsuited) {
    /** The empty plan, used until the faults are chosen. */
    static final PlannedFaults NONE = new PlannedFaults(List.of(), List.of(), List.of());

    /** The time budgeted per fault on top of its duration, for the pause after it and for replicas to catch up. */
    private static final Duration ALLOWANCE = Duration.ofSeconds(5);

    /**
     * Plans as many faults as fit in the run's load time, and at least one. Each run continues the list where the
     * previous one stopped, so that every fault gets its turn. The seed determines the order.
     */
    static PlannedFaults of(RunPlan run, Predicate<Nemesis> suits) {
        List<Nemesis> suiting = run.nemeses().stream().filter(suits).toList();
        List<Nemesis> unsuited = run.nemeses().stream().filter(suits.negate()).toList();
        List<Nemesis> planned = new ArrayList<>(share(suiting, run));
        Collections.shuffle(planned, new Random(run.seed()));
        return new PlannedFaults(List.copyOf(planned), suiting, unsuited);
    }

    private static List<Nemesis> share(List<Nemesis> suiting, RunPlan run) {
        if (suiting.isEmpty()) {
            return List.of();
        }
        List<Nemesis> share = fitting(suiting, 0, run.load());
        int from = 0;
        // Each turn takes at least one fault, so the list is covered after as many turns as it has entries.
        for (long before = Math.floorMod(run.turn(), (long) suiting.size()); before > 0; before--) {
            from = (from + share.size()) % suiting.size();
            share = fitting(suiting, from, run.load());
        }
        return share;
    }

    private static List<Nemesis> fitting(List<Nemesis> suiting, int from, Duration load) {
        List<Nemesis> fitting = new ArrayList<>();
        Duration left = load;
        for (int i = 0; i < suiting.size(); i++) {
            Nemesis nemesis = suiting.get((from + i) % suiting.size());
            left = left.minus(nemesis.hold()).minus(ALLOWANCE);
            if (left.isNegative() && !fitting.isEmpty()) {
                break;
            }
            fitting.add(nemesis);
        }
        return fitting;
    }

    /** Lists the planned faults that were not injected. The verdict reports those injected without evidence. */
    List<String> gaps(List<FaultRecord> done) {
        Set<String> struck = done.stream().map(FaultRecord::fault).collect(Collectors.toSet());
        return planned.stream()
                .map(Nemesis::name)
                .filter(name -> !struck.contains(name))
                .map(name -> "planned fault " + name + " was not injected")
                .toList();
    }
}
