// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.read;

import io.tidemark.engine.log.HiddenRecords;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.MappedReads;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.wire.RetractedSpans;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The last batch of a long span for any producer, after one placeholder for the unread batches before it. A span has the records of one
 * history, so those are hidden if the last one is of it. The placeholder has that batch's leader epoch: with an earlier one, a consumer
 * that validates its position would find it truncated.
 */
public record SkippingSlice(ByteBuffer placeholder, LogSlice last) implements LogSlice {
    /** A shorter span is cheaper to read than to end a response at. */
    private static final int OFFSETS_MIN = 1_000;

    /** Null if the read at this offset can skip nothing. It also skips markers. May block on the disk. */
    public static @Nullable LogSlice read(PartitionLog log, HiddenRecords hidden, long offset, long upperOffset)
            throws IOException {
        RetractedSpan span = hidden.longestForAnyProducer(offset);
        long skipped = span == null ? 0 : Math.min(span.getEndOffset(), upperOffset) - offset;
        if (span == null || skipped < OFFSETS_MIN || offset < log.logStartOffset()) {
            return null;
        }
        LogSlice last = log.readVerified(offset + Math.min(skipped, Integer.MAX_VALUE) - 1, 1, upperOffset);
        List<LogSlice> found = new ArrayList<>(1);
        try {
            MappedReads.run(() -> last.forEachStamped((batch, stamp) -> {
                long endOffset = RecordBatch.baseOffset(batch);
                if (stamp >= 0
                        && ArrivalStamp.timeMs(stamp) <= span.getArrivedUntilMs()
                        && RetractedSpans.isOfHistory(span, RecordBatch.leaderEpoch(batch), stamp)
                        && endOffset > offset
                        && endOffset < span.getEndOffset()) {
                    found.add(new SkippingSlice(
                            BatchSubset.placeholder(offset, endOffset, RecordBatch.leaderEpoch(batch)), last));
                }
            }));
        } finally {
            if (found.isEmpty()) {
                last.close();
            }
        }
        return found.isEmpty() ? null : found.get(0);
    }

    @Override
    public List<ByteBuffer> buffers() {
        return Stream.concat(Stream.of(placeholder), last.buffers().stream()).toList();
    }

    @Override
    public void forEachStamped(ObjLongConsumer<ByteBuffer> visitor) {
        visitor.accept(placeholder, ArrivalStamp.NONE);
        last.forEachStamped(visitor);
    }

    @Override
    public int sizeBytes() {
        return placeholder.remaining() + last.sizeBytes();
    }

    @Override
    public long endOffset() {
        return last.endOffset();
    }

    @Override
    public void close() {
        last.close();
    }
}
