// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.trial;

import java.util.ArrayList;
import java.util.List;

/**
 * One partition's part in a failover.
 *
 * @param reportedMs the reported recovery point; -1 if unknown
 * @param oldestLostMs the age of the first unmirrored record at the time of that report
 * @param processed the group's position on the source
 * @param mirrored the group's committed offset on the target before the source was lost
 * @param resumed the first offset that the group read on the target
 */
record PartitionOutcome(
        int partition,
        long forkOffset,
        long reportedMs,
        long oldestLostMs,
        long processed,
        long mirrored,
        long resumed) {
    /** Both ages are differences of times that were rounded to milliseconds. */
    private static final int ROUNDING_MS = 2;

    long reread() {
        return Math.max(0, Math.min(processed, forkOffset) - resumed);
    }

    List<String> violations() {
        List<String> found = new ArrayList<>();
        if (reportedMs < 0) {
            found.add("reported no recovery point");
        } else if (oldestLostMs > reportedMs + ROUNDING_MS) {
            found.add("lost a record that was " + oldestLostMs + " ms old, but reported a recovery point of "
                    + reportedMs + " ms");
        }
        long limit = Math.min(processed, forkOffset);
        if (resumed < mirrored || resumed > limit) {
            found.add("resumed the group at offset " + resumed + ", outside " + mirrored + " to " + limit);
        }
        return found.stream().map(text -> "partition " + partition + " " + text).toList();
    }
}
