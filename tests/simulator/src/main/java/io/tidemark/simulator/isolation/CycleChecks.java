// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.isolation;

import io.tidemark.simulator.history.PollOperation.Seen;
import io.tidemark.simulator.invariant.OperationGraph;
import java.util.List;

/**
 * Searches the dependencies between transactions for cycles. A read depends on the transaction that wrote its value, and a
 * write on the one before it in the partition. Transactions interleave in a log, so cycles with write dependencies are legal
 * and only counted.
 */
record CycleChecks(TransactionHistory history, Outcomes outcomes, Findings findings) {
    private static final int MEMBERS_SHOWN = 4;

    void run() {
        OperationGraph graph = new OperationGraph(history.transactions().size());
        for (int reader = 0; reader < history.transactions().size(); reader++) {
            for (Read read : history.transactions().get(reader).reads()) {
                addReads(graph, reader, read);
            }
        }
        List<List<Integer>> readCycles = graph.cycles();
        for (List<Integer> cycle : readCycles) {
            findings.report(
                    Anomaly.READ_CYCLE,
                    cycle.stream().limit(MEMBERS_SHOWN).map(outcomes::describe).toList() + " read each other's writes");
        }
        history.partitions().forEach((partition, read) -> addWrites(graph, partition, read.records()));
        findings.count(IsolationChecker.WRITE_CYCLES, Math.max(0, graph.cycles().size() - readCycles.size()));
    }

    private void addReads(OperationGraph graph, int reader, Read read) {
        for (Seen seen : read.records()) {
            Outcomes.Origin origin = outcomes.origin(read.partition(), seen.value());
            if (origin != null && origin.transaction() == reader) {
                findings.report(Anomaly.READ_CYCLE, outcomes.describe(reader) + " read its own write " + seen);
            } else if (origin != null) {
                graph.edge(origin.transaction(), reader);
            }
        }
    }

    private void addWrites(OperationGraph graph, String partition, List<Seen> records) {
        int before = -1;
        for (Seen seen : records) {
            Outcomes.Origin origin = outcomes.origin(partition, seen.value());
            if (origin != null) {
                if (before >= 0 && before != origin.transaction()) {
                    graph.edge(before, origin.transaction());
                }
                before = origin.transaction();
            }
        }
    }
}
