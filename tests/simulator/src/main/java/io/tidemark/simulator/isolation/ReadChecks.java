// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.isolation;

import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.history.PollOperation.Seen;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Every read is the part of the final read that lies in its range. */
record ReadChecks(TransactionHistory history, Outcomes outcomes, Findings findings) {
    void run() {
        history.reads().forEach(this::check);
        history.transactions().forEach(transaction -> transaction.reads().forEach(this::check));
    }

    private void check(Read read) {
        TransactionHistory.FinalRead last = history.partitions().get(read.partition());
        if (last == null) {
            return;
        }
        findings.count(IsolationChecker.RECORDS_READ, read.records().size());
        long next = read.from();
        for (Seen seen : read.records()) {
            checkRecord(read.partition(), seen);
            if (seen.offset() < next) {
                findings.report(
                        Anomaly.SKIPPED_RECORD,
                        "a read of " + read.partition() + " at " + next + " went back to " + seen);
            }
            checkGap(read, last.records(), next, seen.offset());
            next = seen.offset() + 1;
        }
        checkGap(read, last.records(), next, read.to());
    }

    private void checkRecord(String partition, Seen seen) {
        Outcomes.Origin origin = outcomes.origin(partition, seen.value());
        long offset = outcomes.finalOffset(seen.value());
        String what = "a read of " + partition + " gave " + seen;
        if (origin == null) {
            findings.report(Anomaly.UNEXPECTED_VALUE, what);
        } else if (outcomes.of(origin.transaction()) == Outcome.FAIL) {
            findings.report(Anomaly.ABORTED_READ, what + " of " + outcomes.describe(origin.transaction()));
        } else if (offset >= 0 && offset != seen.offset()) {
            findings.report(Anomaly.INCONSISTENT_OFFSET, what + ", which is at " + offset);
        }
    }

    private void checkGap(Read read, List<Seen> all, long from, long to) {
        if (!read.isComplete() || from >= to) {
            return;
        }
        int found = Collections.binarySearch(all, new Seen(from, 0), Comparator.comparingLong(Seen::offset));
        int first = found < 0 ? -found - 1 : found;
        if (first < all.size() && all.get(first).offset() < to) {
            findings.report(
                    Anomaly.SKIPPED_RECORD,
                    "a read of " + read.partition() + " from " + read.from() + " to " + read.to() + " omitted "
                            + all.get(first));
        }
    }
}
