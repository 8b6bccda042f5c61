// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import io.tidemark.backup.catalog.Chunk;
import io.tidemark.record.ImportedBatches;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The records to restore from one timeline: those in {@code [startOffset, endOffset)} with a timestamp up to {@code
 * maxTimestampMs}. The restored log has exactly this start and end.
 *
 * @param missingChunks how many chunks of the range are in packs that the store has lost
 * @param bytes approximate size
 */
public record LogRange(
        int timelineId, long startOffset, long endOffset, long maxTimestampMs, long missingChunks, long bytes) {
    /** Whether the chunk has offsets in this range. */
    public boolean overlaps(Chunk chunk) {
        return Math.max(startOffset, chunk.startOffset()) < Math.min(endOffset, chunk.endOffset());
    }

    /** The part of a batch to restore: the same buffer if that is all of it, and null if it has no such record. */
    public @Nullable ByteBuffer select(ByteBuffer batch) {
        if (RecordBatch.count(batch) == 0
                || Math.max(startOffset, RecordBatch.baseOffset(batch))
                        >= Math.min(endOffset, RecordBatch.endOffset(batch))) {
            return null;
        }
        ByteBuffer selected = ImportedBatches.clip(batch, startOffset);
        if (RecordBatch.endOffset(selected) > endOffset || RecordBatch.maxTimestampMs(selected) > maxTimestampMs) {
            selected = ImportedBatches.truncate(selected, endOffset, maxTimestampMs);
        }
        return RecordBatch.count(selected) == 0 ? null : selected;
    }
}
