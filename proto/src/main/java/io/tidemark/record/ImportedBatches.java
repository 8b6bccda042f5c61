// SPDX-License-Identifier: Apache-2.0
package io.tidemark.record;

import java.nio.ByteBuffer;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Validates and clips batches that another log has stored. Unlike a producer's, they may be empty or sparse, lack keys, and
 * carry a log append time, a delete horizon or any timestamp. They only have to be readable.
 */
public final class ImportedBatches {
    private static final int GROWTH_BYTES = 512 << 10;

    /** The largest {@code max.message.bytes}, with some room for growth: what even the smallest node imports. */
    public static final int MAX_BYTES = (16 << 20) + GROWTH_BYTES;

    /** Codec, log append time and delete horizon. */
    private static final int ALLOWED_ATTRIBUTES = 0x4F;
    /** Leaves room for the offsets of later writes. */
    private static final long OFFSET_MAX = Long.MAX_VALUE / 2;

    private ImportedBatches() {}

    /** What a node with this {@code message.max.bytes} imports however small its heap, with the same room as {@link #MAX_BYTES}. */
    public static int maxBytes(int nodeMaxMessageBytes) {
        return Math.max(MAX_BYTES, nodeMaxMessageBytes + GROWTH_BYTES);
    }

    /** The first fault of one batch; null for none. It may exceed {@link #MAX_BYTES} if the decompressed limit does. */
    public static @Nullable BatchFault validate(ByteBuffer batch, int decompressedMaxBytes) {
        BatchFault fault = BatchValidator.frameFault(batch);
        if (fault == null) {
            fault = BatchValidator.wholeFault(batch, Math.max(MAX_BYTES, decompressedMaxBytes));
        }
        if (fault == null) {
            fault = headerFault(batch);
        }
        return fault == null ? recordsFault(batch, decompressedMaxBytes) : fault;
    }

    private static @Nullable BatchFault headerFault(ByteBuffer batch) {
        if (RecordBatch.isControl(batch) || RecordBatch.isTransactional(batch)) {
            return BatchFault.refused(
                    "transactional and control batches cannot be imported; omit aborted batches and markers, and clear the flag of committed ones");
        }
        if ((RecordBatch.attributes(batch) & ~ALLOWED_ATTRIBUTES) != 0) {
            return BatchFault.refused("the batch sets reserved attribute bits");
        }
        long baseOffset = RecordBatch.baseOffset(batch);
        int lastDelta = RecordBatch.lastOffsetDelta(batch);
        int count = RecordBatch.count(batch);
        if (baseOffset < 0 || baseOffset > OFFSET_MAX || lastDelta < 0 || lastDelta == Integer.MAX_VALUE || count < 0) {
            return BatchFault.corrupt("the batch has base offset " + baseOffset + ", last offset delta " + lastDelta
                    + " and " + count + " records");
        }
        return null;
    }

    private static @Nullable BatchFault recordsFault(ByteBuffer batch, int decompressedMaxBytes) {
        Compression codec = Compression.ofId(RecordBatch.codecId(batch));
        if (codec == null) {
            return BatchValidator.unknownCodec(batch);
        }
        ByteBuffer records = BatchRecords.encodedRecords(batch);
        try {
            if (codec == Compression.NONE) {
                return recordsFault(batch, new RecordCursor(RecordInput.of(records)));
            }
            int readableBytes =
                    BatchRecords.DECOMPRESSED_MAX_BYTES + BatchGrowth.ofRecords(RecordBatch.lastOffsetDelta(batch));
            try (Decompressor source =
                    Decompressor.open(codec, records, Math.min(decompressedMaxBytes, readableBytes))) {
                return recordsFault(batch, new RecordCursor(RecordInput.of(source)));
            }
        } catch (CorruptBatchException e) {
            return e.fault();
        }
    }

    private static @Nullable BatchFault recordsFault(ByteBuffer batch, RecordCursor cursor) {
        int count = RecordBatch.count(batch);
        int lastDelta = RecordBatch.lastOffsetDelta(batch);
        int previous = -1;
        for (int i = 0; i < count; i++) {
            cursor.advance();
            if (cursor.offsetDelta <= previous || cursor.offsetDelta > lastDelta) {
                return BatchFault.corrupt("record " + i + " of the batch has offset delta " + cursor.offsetDelta);
            }
            previous = cursor.offsetDelta;
        }
        return cursor.isExhausted()
                ? null
                : BatchFault.corrupt("bytes follow the last of the batch's " + count + " records");
    }

    /** The part of a valid batch from {@code offset} on, which must lie below its end. A clipped batch has no sequence. */
    public static ByteBuffer clip(ByteBuffer batch, long offset) {
        if (offset <= RecordBatch.baseOffset(batch)) {
            return batch;
        }
        ByteBuffer header =
                ByteBuffer.allocate(RecordBatch.HEADER_BYTES).put(0, batch, batch.position(), RecordBatch.HEADER_BYTES);
        RecordBatch.setOffsets(header, offset, RecordBatch.endOffset(batch));
        Iterable<RecordView> kept =
                () -> StreamSupport.stream(BatchRecords.of(batch).spliterator(), false)
                        .filter(record -> record.offset() >= offset)
                        .iterator();
        ByteBuffer clipped =
                BatchSubset.rebuild(header, kept, BatchSubset.deleteHorizonMs(batch), BatchSubset.plainCapacity(batch));
        if (CommitTimes.of(batch) == CommitTimes.NONE) {
            // A retraction selects records by their producer id.
            RecordBatch.setProducer(clipped, RecordBatch.producerId(batch), (short) -1, -1);
        }
        return clipped;
    }

    /** An estimate of the heap that {@link #clip} needs: the rebuilt records, their copy, and the buffers of a codec. */
    public static long clipHeapBytes(ByteBuffer batch) {
        return (RecordBatch.codecId(batch) == Compression.NONE.id() ? 2L : 4L) * BatchSubset.plainCapacity(batch);
    }

    /** The records of a valid batch below {@code endOffset}, which must lie above its base, and up to a timestamp. */
    public static ByteBuffer truncate(ByteBuffer batch, long endOffset, long maxTimestampMs) {
        ByteBuffer header =
                ByteBuffer.allocate(RecordBatch.HEADER_BYTES).put(0, batch, batch.position(), RecordBatch.HEADER_BYTES);
        RecordBatch.setOffsets(
                header, RecordBatch.baseOffset(batch), Math.min(endOffset, RecordBatch.endOffset(batch)));
        Iterable<RecordView> kept =
                () -> StreamSupport.stream(BatchRecords.of(batch).spliterator(), false)
                        .filter(record -> record.offset() < endOffset && record.timestampMs() <= maxTimestampMs)
                        .iterator();
        return BatchSubset.rebuild(header, kept, BatchSubset.deleteHorizonMs(batch));
    }
}
