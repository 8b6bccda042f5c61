// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.internal.read;

import io.tidemark.engine.log.LargestTimestamp;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.OffsetOutOfRangeException;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.TimestampedOffset;
import io.tidemark.engine.replication.Effect;
import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordView;
import io.tidemark.v1.MirrorVoid;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Finds records by time below an offset. The log's index also covers the batches that a failover has voided, so a search that ends
 * in one continues by reading the log. May block on the disk.
 */
public record TimeLookup(PartitionLog log, MirrorCuts.Visibility visibility, long upperOffset) {
    private static final int WINDOW_BYTES = 1 << 20;

    /** Takes a time as in {@link Effect.LookUpTime}; null if no record matches. */
    public @Nullable TimestampedOffset find(long timestampMs) throws IOException {
        while (true) {
            try {
                return timestampMs == Effect.LookUpTime.LARGEST ? largest() : firstAtOrAfter(timestampMs);
            } catch (OffsetOutOfRangeException outside) {
                if (upperOffset > log.logEndOffset()) {
                    return null;
                }
                // The log was trimmed meanwhile.
            }
        }
    }

    private @Nullable TimestampedOffset firstAtOrAfter(long timestampMs) throws IOException {
        TimestampedOffset found = log.offsetForTime(timestampMs, upperOffset);
        return found != null && isVoid(found.offset()) ? walk(found.offset(), timestampMs, false) : found;
    }

    /** If no record has a timestamp, Kafka returns the first one. */
    private @Nullable TimestampedOffset largest() throws IOException {
        TimestampedOffset largest = LargestTimestamp.of(log, upperOffset);
        if (largest != null && isVoid(largest.offset())) {
            long voidOffset = visibility.voids().stream()
                    .mapToLong(MirrorVoid::getOffset)
                    .min()
                    .orElseThrow();
            TimestampedOffset before = LargestTimestamp.of(log, voidOffset);
            TimestampedOffset after = before != null && before.timestampMs() == Long.MAX_VALUE
                    ? null
                    : walk(voidOffset, before == null ? 0 : before.timestampMs() + 1, true);
            largest = after == null ? before : after;
        }
        return largest == null ? firstAtOrAfter(-1) : largest;
    }

    private @Nullable TimestampedOffset walk(long fromOffset, long timestampMs, boolean wantsLargest)
            throws IOException {
        TimestampedOffset best = null;
        long wantedMs = timestampMs;
        long startOffset = Math.max(fromOffset, log.logStartOffset());
        for (long offset = startOffset; offset < upperOffset; ) {
            try (LogSlice slice = log.readVerified(offset, WINDOW_BYTES, upperOffset)) {
                for (ByteBuffer batch : slice.buffers()) {
                    if (RecordBatch.maxTimestampMs(batch) < wantedMs || RecordBatch.isControl(batch) || isVoid(batch)) {
                        continue;
                    }
                    for (RecordView record : BatchRecords.of(batch.duplicate())) {
                        if (record.timestampMs() >= wantedMs && record.offset() >= startOffset) {
                            best = new TimestampedOffset(record.timestampMs(), record.offset());
                            wantedMs = record.timestampMs() + 1;
                            if (!wantsLargest || record.timestampMs() == Long.MAX_VALUE) {
                                return best;
                            }
                        }
                    }
                }
                offset = slice.sizeBytes() == 0 ? upperOffset : slice.endOffset();
            }
        }
        return best;
    }

    private boolean isVoid(long offset) throws IOException {
        if (visibility.voids().isEmpty()) {
            return false;
        }
        try (LogSlice slice = log.readVerified(offset, 1, Long.MAX_VALUE)) {
            return slice.buffers().stream().anyMatch(this::isVoid);
        }
    }

    private boolean isVoid(ByteBuffer batch) {
        return visibility.isVoid(RecordBatch.endOffset(batch), RecordBatch.leaderEpoch(batch), CommitTimes.of(batch));
    }
}
