// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.simulator.history.History;
import io.tidemark.simulator.history.Operation;
import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.history.PollOperation.Seen;
import io.tidemark.simulator.history.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The history of one partition without the values that an unclean election may have lost. */
final class JudgedHistory {
    private final Set<Long> lost;
    private final List<Operation> operations = new ArrayList<>();
    private final List<Seen> finalRead;
    /** A reader that got a lost value has skipped the record that replaced it, so it continues as another process. */
    private final Map<Integer, Integer> readings = new HashMap<>();

    private int lastReading = -1;

    JudgedHistory(List<Operation> all, List<Seen> finalRead, Set<Long> lost) {
        this.lost = lost;
        this.finalRead =
                finalRead.stream().filter(seen -> !lost.contains(seen.value())).toList();
        for (Operation operation : all) {
            if (operation.function() == Operation.Function.POLL) {
                addPoll(operation, ((Step.Polled) operation.steps().get(0)).records());
            } else {
                add(
                        operation,
                        operation.process(),
                        operation.steps().stream()
                                .filter(step -> !(step instanceof Step.Sent sent && lost.contains(sent.value())))
                                .toList());
            }
        }
    }

    /** The history in which the records below an offset may be missing. */
    History withRecordsFrom(long offset) {
        List<Operation> all = new ArrayList<>(operations);
        if (offset > 0) {
            List<Step> trim = List.of(new Step.Trimmed(0, offset));
            all.add(new Operation(-1, -1, Operation.Function.TRIM, 0, 0, Outcome.OK, trim));
        }
        return new History(all, new TreeMap<>(Map.of(0, finalRead)));
    }

    private void addPoll(Operation poll, List<Seen> records) {
        int from = 0;
        for (int i = 0; i <= records.size(); i++) {
            if (i < records.size() && !lost.contains(records.get(i).value())) {
                continue;
            }
            if (i > from) {
                int process = readings.getOrDefault(poll.process(), poll.process());
                add(poll, process, List.of(new Step.Polled(0, records.subList(from, i))));
            }
            if (i < records.size()) {
                readings.put(poll.process(), --lastReading);
            }
            from = i + 1;
        }
    }

    private void add(Operation of, int process, List<Step> steps) {
        operations.add(new Operation(
                of.index(), process, of.function(), of.invokedNanos(), of.completedNanos(), of.outcome(), steps));
    }
}
