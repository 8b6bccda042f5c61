// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.BatchFault;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.BatchValidator;
import io.tidemark.record.Batches;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.ImportedBatches;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.StampedBatch;
import io.tidemark.v1.ImportRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/** Turns the batches of an import into a valid run without gaps from the expected end, because followers refuse gaps. */
final class ImportLayout {
    static final int BATCHES_MAX = 65_536;
    /** 8,192 placeholders. */
    private static final long SPAN_MAX = 1L << 44;
    /** The leader raises this to the earliest time that the order allows, which leaves room for any later import. */
    private static final long EARLIEST = ArrivalStamp.of(0, ArrivalStamp.EXACT);

    private final ImportRequest request;
    private final List<StampedBatch> run = new ArrayList<>();
    private long endOffset;

    private ImportLayout(ImportRequest request) {
        this.request = request;
        this.endOffset = request.getExpectedEndOffset();
    }

    /** Counts batches by their length fields, without an object for each. */
    static int count(ByteBuffer batches) {
        ByteBuffer rest = batches.slice();
        int count = 0;
        while (rest.remaining() >= RecordBatch.HEADER_BYTES) {
            int sizeBytes = Math.max(RecordBatch.HEADER_BYTES, RecordBatch.sizeBytes(rest));
            rest.position(rest.position() + Math.min(sizeBytes, rest.remaining()));
            count++;
        }
        return count;
    }

    /**
     * @param reserve gets the heap that clipping needs, before the one batch that spans the expected end is clipped; may throw
     * @throws CorruptBatchException if the request or one of its batches is invalid
     */
    static List<StampedBatch> of(
            ImportRequest request, ByteBuffer batches, int decompressedMaxBytes, LongConsumer reserve) {
        long fillTo = Math.max(request.getEndOffset(), request.getLogStartOffset());
        require(
                request.getExpectedEndOffset() >= 0 && request.getEndOffset() >= 0 && request.getLogStartOffset() >= 0,
                "offsets must not be negative");
        require(
                request.hasExpectedEndOffset()
                        || (!batches.hasRemaining() && fillTo == 0 && request.getCompleteUntilMs() == 0),
                "an import that changes the partition needs expected_end_offset");
        ImportLayout layout = new ImportLayout(request);
        layout.addAll(Batches.split(batches), decompressedMaxBytes, reserve);
        layout.fill(fillTo, EARLIEST);
        return layout.run;
    }

    private void addAll(List<ByteBuffer> batches, int decompressedMaxBytes, LongConsumer reserve) {
        int times = request.getArrivalTimesMsCount();
        require(
                times == 0 || times == batches.size(),
                "arrival_times_ms must be empty or have one entry for each batch");
        long previousEnd = 0;
        for (int i = 0; i < batches.size(); i++) {
            ByteBuffer batch = batches.get(i);
            long baseOffset = RecordBatch.baseOffset(batch);
            BatchFault fault = ImportedBatches.validate(batch, decompressedMaxBytes);
            if (fault != null) {
                throw new CorruptBatchException(
                        new BatchFault(fault.kind(), "offset " + baseOffset + ": " + fault.message()));
            }
            require(baseOffset >= previousEnd, "batches must have ascending offsets and must not overlap");
            previousEnd = RecordBatch.endOffset(batch);
            if (previousEnd > endOffset) {
                long stamp = times == 0 ? ArrivalStamp.NONE : stamp(request.getArrivalTimesMs(i), baseOffset);
                fill(baseOffset, stamp);
                if (baseOffset < endOffset) {
                    reserve.accept(ImportedBatches.clipHeapBytes(batch));
                }
                run.add(new StampedBatch(ImportedBatches.clip(batch, endOffset), stamp));
                endOffset = previousEnd;
            }
        }
    }

    private long stamp(long timeMs, long baseOffset) {
        require(
                timeMs >= 0 && timeMs <= BatchValidator.TIMESTAMP_MAX_MS,
                "arrival times must be epoch milliseconds in the years 1970 to 9999");
        return ArrivalStamp.of(timeMs, baseOffset < request.getApproximateEndOffset() ? 0 : ArrivalStamp.EXACT);
    }

    private void fill(long toOffset, long stamp) {
        require(
                toOffset - request.getExpectedEndOffset() <= SPAN_MAX,
                "one import may span at most 2^44 offsets; fill the gap in steps with end_offset");
        while (endOffset < toOffset) {
            long next = endOffset + Math.min(toOffset - endOffset, Integer.MAX_VALUE);
            run.add(new StampedBatch(BatchSubset.placeholder(endOffset, next, -1), stamp));
            endOffset = next;
        }
    }

    private static void require(boolean condition, String rule) {
        if (!condition) {
            throw new CorruptBatchException(new BatchFault(BatchFault.Kind.INVALID_REQUEST, rule));
        }
    }
}
