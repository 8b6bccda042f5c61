// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import io.tidemark.backup.restore.plan.RestorePlan;
import java.util.List;
import java.util.SortedMap;

/**
 * A verified restore.
 *
 * @param plan what was done. It has the errors that only the run could find, in addition to the prepared plan's.
 * @param topics the partitions of the plan's pending topics, by final name
 */
public record RestoreResult(RestorePlan plan, SortedMap<String, List<Partition>> topics) {
    /**
     * A restored log with the offsets {@code [startOffset, endOffset)}.
     *
     * @param sha256 the content hash of the records, which were the same in the backup and in the cluster
     * @param discardedFromOffset where the records that took effect after the restored time begin: {@code endOffset}, or lower if a
     *     transaction was still open then. Records that a filter by record time drops do not count.
     */
    public record Partition(
            int partition,
            long startOffset,
            long endOffset,
            long records,
            long bytes,
            String sha256,
            long discardedFromOffset) {}

    /** Records in all partitions, including those that an interrupted attempt had imported. */
    public long records() {
        return topics.values().stream()
                .flatMap(List::stream)
                .mapToLong(Partition::records)
                .sum();
    }

    /** The size of those records' batches. */
    public long bytes() {
        return topics.values().stream()
                .flatMap(List::stream)
                .mapToLong(Partition::bytes)
                .sum();
    }
}
