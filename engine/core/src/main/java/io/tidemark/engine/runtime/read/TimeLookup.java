// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.read;

import io.tidemark.engine.log.HiddenRecords;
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
import io.tidemark.record.StampedBatch;
import io.tidemark.v1.MirrorVoid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds records by time below an offset. The log's index also covers void and retracted records, so a search that ends at one
 * continues by reading the log. May block on the disk.
 */
public record TimeLookup(PartitionLog log, MirrorCuts.Visibility visibility, HiddenRecords hidden, long upperOffset) {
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
        return found == null || isVisible(found.offset()) ? found : walk(found.offset(), timestampMs);
    }

    /** If no record has a timestamp, Kafka returns the first one. */
    private @Nullable TimestampedOffset largest() throws IOException {
        TimestampedOffset largest = LargestTimestamp.of(log, upperOffset);
        if (largest != null && !isVisible(largest.offset())) {
            long visibleEnd = visibility.voids().stream()
                    .mapToLong(MirrorVoid::getOffset)
                    .reduce(Math.min(hidden.startOffset(), upperOffset), Math::min);
            largest = largestFrom(visibleEnd);
        }
        return largest == null ? firstAtOrAfter(-1) : largest;
    }

    /** Uses the index below the offset, and the headers of the batches from there on. */
    private @Nullable TimestampedOffset largestFrom(long fromOffset) throws IOException {
        TimestampedOffset before = LargestTimestamp.of(log, fromOffset);
        long largestMs = before == null ? -1 : before.timestampMs();
        long largestAt = -1;
        long startOffset = Math.max(fromOffset, log.logStartOffset());
        for (long offset = startOffset; offset < upperOffset; ) {
            try (LogSlice slice = window(offset)) {
                for (StampedBatch next : candidates(slice)) {
                    long timestampMs =
                            RecordBatch.maxTimestampMs(next.batch()) > largestMs ? largestIn(next, startOffset) : -1;
                    if (timestampMs > largestMs) {
                        largestMs = timestampMs;
                        largestAt = RecordBatch.baseOffset(next.batch());
                    }
                }
                offset = slice.sizeBytes() == 0 ? upperOffset : slice.endOffset();
            }
        }
        return largestAt < 0 ? before : walk(largestAt, largestMs);
    }

    private long largestIn(StampedBatch next, long startOffset) {
        ByteBuffer batch = next.batch();
        if (RecordBatch.baseOffset(batch) >= startOffset
                && hidden.extentOf(batch, next.stamp()) == HiddenRecords.Extent.NONE) {
            return RecordBatch.maxTimestampMs(batch);
        }
        long largestMs = -1;
        for (RecordView record : BatchRecords.of(batch)) {
            if (record.offset() >= startOffset && !hidden.hides(batch, next.stamp(), record.offset())) {
                largestMs = Math.max(largestMs, record.timestampMs());
            }
        }
        return largestMs;
    }

    private @Nullable TimestampedOffset walk(long fromOffset, long timestampMs) throws IOException {
        long startOffset = Math.max(fromOffset, log.logStartOffset());
        for (long offset = startOffset; offset < upperOffset; ) {
            try (LogSlice slice = window(offset)) {
                for (StampedBatch next : candidates(slice)) {
                    TimestampedOffset found = RecordBatch.maxTimestampMs(next.batch()) < timestampMs
                            ? null
                            : hidden.firstVisible(next.batch(), next.stamp(), timestampMs, startOffset);
                    if (found != null) {
                        return found;
                    }
                }
                offset = slice.sizeBytes() == 0 ? upperOffset : slice.endOffset();
            }
        }
        return null;
    }

    private LogSlice window(long offset) throws IOException {
        LogSlice skipping = SkippingSlice.read(log, hidden, offset, upperOffset);
        return skipping == null ? log.readVerified(offset, WINDOW_BYTES, upperOffset) : skipping;
    }

    /** The batches that may have a visible record. */
    private List<StampedBatch> candidates(LogSlice slice) {
        List<StampedBatch> batches = new ArrayList<>();
        slice.forEachStamped((batch, stamp) -> {
            if (RecordBatch.count(batch) > 0
                    && !RecordBatch.isControl(batch)
                    && !isVoid(batch)
                    && hidden.extentOf(batch, stamp) != HiddenRecords.Extent.ALL) {
                batches.add(new StampedBatch(batch, stamp));
            }
        });
        return batches;
    }

    private boolean isVisible(long offset) throws IOException {
        if (visibility.voids().isEmpty() && !hidden.mayHide(offset, offset + 1)) {
            return true;
        }
        try (LogSlice slice = log.readVerified(offset, 1, Long.MAX_VALUE)) {
            return candidates(slice).stream().anyMatch(next -> !hidden.hides(next.batch(), next.stamp(), offset));
        }
    }

    private boolean isVoid(ByteBuffer batch) {
        return visibility.isVoid(RecordBatch.endOffset(batch), RecordBatch.leaderEpoch(batch), CommitTimes.of(batch));
    }
}
