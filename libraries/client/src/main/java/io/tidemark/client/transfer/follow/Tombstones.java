// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer.follow;

import io.tidemark.record.CompactedBatches;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;

/**
 * Decides whether a copy can have missed the tombstone of a key that it holds.
 *
 * <p>Tidemark marks the batches in which tombstones have expired. Kafka does not, so there any missing record is suspect. A suspect
 * batch beyond the broker's own compacted end may have been compacted long ago, on another replica or cluster, and only the age of
 * the copy can excuse it.
 *
 * @param cleanedEndOffset the lowest compacted end among the responses that the copy took batches from. The tombstones below it
 *     deleted nothing that was copied.
 * @param isWithinRetention whether the copy is too recent for a tombstone to have expired since, by {@code delete.retention.ms}
 */
public record Tombstones(long cleanedEndOffset, boolean isWithinRetention) {
    /** For a copy without records. */
    public static final Tombstones NONE_NEEDED = new Tombstones(Long.MAX_VALUE, false);

    /** How many of the leading batches miss no such tombstone, for a copy that ends at the offset. */
    int intactBatches(SourceResponse.Records records, long copyEndOffset) {
        SourceResponse.History history = records.history();
        long offset = copyEndOffset;
        int count = 0;
        for (ByteBuffer batch : records.batches()) {
            boolean suspect = history == null ? isSparse(batch, offset) : CompactedBatches.hasExpiredTombstones(batch);
            offset = RecordBatch.endOffset(batch);
            boolean compactedHere = history != null && offset <= history.compactedEndOffset();
            if (suspect && offset > cleanedEndOffset && (compactedHere || !isWithinRetention)) {
                break;
            }
            count++;
        }
        return count;
    }

    /** Without marks, a placeholder stands for an aborted batch or a marker. */
    static boolean isSparse(ByteBuffer batch, long offset) {
        return RecordBatch.baseOffset(batch) > offset
                || (!CompactedBatches.isPlaceholder(batch)
                        && RecordBatch.count(batch) <= RecordBatch.lastOffsetDelta(batch));
    }
}
