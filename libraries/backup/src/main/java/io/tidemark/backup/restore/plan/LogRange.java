// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.record.CommitTimes;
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
 * @param untilMs the restored time: later batches, and those of transactions that committed later, are left out
 */
public record LogRange(
        int timelineId,
        long startOffset,
        long endOffset,
        long maxTimestampMs,
        long missingChunks,
        long bytes,
        long untilMs) {

    /** As {@link #select(ByteBuffer)}, if the batch had taken effect by the restored time. It loses its commit time. */
    public @Nullable ByteBuffer select(ArrivedBatch arrived) {
        ByteBuffer selected = effectiveMs(arrived) > untilMs ? null : select(arrived.batch());
        return selected == null ? null : CommitTimes.without(selected);
    }

    /** When a batch took effect: at the commit of its transaction, or else on arrival. */
    static long effectiveMs(ArrivedBatch arrived) {
        long commitMs = CommitTimes.of(arrived.batch());
        return commitMs == CommitTimes.NONE ? arrived.arrivalMs() : commitMs;
    }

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
