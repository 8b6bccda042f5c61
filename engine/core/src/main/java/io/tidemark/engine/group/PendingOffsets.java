// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import io.tidemark.metadata.image.PartitionKey;
import org.pcollections.TreePMap;

/**
 * The offsets that one open transaction has sent to a group. They take effect if it commits.
 *
 * @param transaction the transaction
 * @param sinceMs when its first offsets arrived, milliseconds since 1970-01-01 UTC
 * @param offsets never empty
 */
public record PendingOffsets(Transaction transaction, long sinceMs, TreePMap<PartitionKey, Entry> offsets) {
    /** A transaction, with the number that its coordinator has granted to the group. */
    public record Transaction(String transactionalId, long producerId, int producerEpoch, long number) {}

    /**
     * One offset.
     *
     * @param offset the offset
     * @param order among the open transactions with an offset for this partition, higher for a later request; or {@link
     *     #SUPERSEDED}
     */
    public record Entry(CommittedOffset offset, long order) {
        /** A later request has committed the partition, so this offset never takes effect. */
        public static final long SUPERSEDED = 0;
    }

    PendingOffsets with(TreePMap<PartitionKey, Entry> changed) {
        return new PendingOffsets(transaction, sinceMs, changed);
    }
}
