// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.isolation;

import io.tidemark.simulator.history.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The input ranges of a group's committed transactions cover everything below its final offset exactly once. */
record OffsetChecks(TransactionHistory history, Outcomes outcomes, Findings findings) {
    private record Range(long from, long to, String owner) {}

    void run() {
        history.groupOffsets().forEach(this::check);
    }

    private void check(String group, long finalOffset) {
        List<Range> committed = ranges(group, Outcome.OK);
        List<Range> undecided = ranges(group, Outcome.INFO);
        committed.add(new Range(finalOffset, finalOffset, "the final offset"));
        Range before = new Range(0, 0, "the start");
        for (Range range : committed) {
            if (!leadsTo(before.to(), range.from(), undecided)) {
                findings.report(
                        Anomaly.OFFSETS_DISAGREE,
                        group + " is at " + before.to() + " after " + before.owner() + ", but at " + range.from()
                                + " for " + range.owner());
            }
            before = range;
        }
    }

    /** In order of their starts. */
    private List<Range> ranges(String group, Outcome outcome) {
        List<Range> ranges = new ArrayList<>();
        for (int number = 0; number < history.transactions().size(); number++) {
            Transaction.Progress progress = history.transactions().get(number).progress();
            if (progress != null && progress.group().equals(group) && outcomes.of(number) == outcome) {
                ranges.add(new Range(progress.from(), progress.to(), outcomes.describe(number)));
            }
        }
        ranges.sort(Comparator.comparingLong(Range::from));
        return ranges;
    }

    /** Whether some of the transactions whose outcome nobody knows can account for the distance. */
    private static boolean leadsTo(long from, long to, List<Range> undecided) {
        Set<Long> reached = new HashSet<>(Set.of(from));
        for (Range range : undecided) {
            if (reached.contains(range.from())) {
                reached.add(range.to());
            }
        }
        return reached.contains(to);
    }
}
