// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.isolation;

import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.history.PollOperation.Seen;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The final reads hold every write of the committed transactions, once and in each producer's order, and nothing else. */
record WriteChecks(TransactionHistory history, Outcomes outcomes, Findings findings) {
    void run() {
        history.partitions().forEach(this::checkPartition);
        for (int number = 0; number < history.transactions().size(); number++) {
            if (outcomes.of(number) == Outcome.OK) {
                checkCommitted(number);
            }
        }
    }

    private void checkPartition(String partition, TransactionHistory.FinalRead read) {
        if (isStuck(partition)) {
            findings.report(
                    Anomaly.STUCK_STABLE_OFFSET,
                    partition + " is stable up to " + read.stableOffset() + " of " + read.highWatermark());
        }
        Map<String, Integer> lastRanks = new HashMap<>();
        for (Seen seen : read.records()) {
            Outcomes.Origin origin = outcomes.origin(partition, seen.value());
            if (origin == null) {
                findings.report(Anomaly.UNEXPECTED_VALUE, partition + " holds " + seen);
            } else if (outcomes.finalOffset(seen.value()) != seen.offset()) {
                findings.report(
                        Anomaly.DUPLICATE_WRITE,
                        partition + " holds " + seen + " also at " + outcomes.finalOffset(seen.value()));
            } else if (outcomes.of(origin.transaction()) == Outcome.FAIL) {
                findings.report(
                        Anomaly.ABORTED_READ,
                        partition + " holds " + seen + " of " + outcomes.describe(origin.transaction()));
            } else {
                Integer before = lastRanks.put(
                        history.transactions().get(origin.transaction()).producer(), origin.rank());
                if (before != null && before > origin.rank()) {
                    findings.report(
                            Anomaly.REORDERED_WRITE,
                            partition + " holds " + seen + " after a later write: "
                                    + outcomes.describe(origin.transaction()));
                }
            }
        }
    }

    private void checkCommitted(int number) {
        List<Transaction.Write> missing = new ArrayList<>();
        boolean isAnyVisible = false;
        for (Transaction.Write write :
                outcomes.checkedWrites(history.transactions().get(number))) {
            long offset = outcomes.finalOffset(write.value());
            isAnyVisible |= offset >= 0;
            if (offset < 0 && !isWithheld(write)) {
                missing.add(write);
            } else if (offset >= 0 && write.offset() >= 0 && write.offset() != offset) {
                findings.report(Anomaly.INCONSISTENT_OFFSET, write + " is at " + offset);
            }
        }
        if (!missing.isEmpty()) {
            findings.report(
                    isAnyVisible ? Anomaly.TORN_TRANSACTION : Anomaly.LOST_WRITE,
                    outcomes.describe(number) + " lacks " + missing);
        }
    }

    /** A stuck partition is reported once, not for every write behind its stable offset. */
    private boolean isWithheld(Transaction.Write write) {
        TransactionHistory.FinalRead read = history.partitions().get(write.partition());
        return read != null && isStuck(write.partition()) && write.offset() >= read.stableOffset();
    }

    private boolean isStuck(String partition) {
        TransactionHistory.FinalRead read = history.partitions().get(partition);
        return read != null && read.stableOffset() < read.highWatermark();
    }
}
