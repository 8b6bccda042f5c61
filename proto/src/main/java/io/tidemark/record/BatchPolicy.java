// SPDX-License-Identifier: Apache-2.0
package io.tidemark.record;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a topic demands of a valid batch from a client.
 *
 * @param beforeMaxMs how far a timestamp may be behind the clock; {@link Long#MAX_VALUE} for no limit
 * @param afterMaxMs how far a timestamp may be ahead of the clock
 * @param recordMaxBytes the largest record of a compressed batch; {@link Integer#MAX_VALUE} for no limit
 * @param codec the codec of stored batches; null keeps the producer's
 */
public record BatchPolicy(
        long beforeMaxMs,
        long afterMaxMs,
        int recordMaxBytes,
        @Nullable Compression codec) {
    private static final int ATTRIBUTES_AT = 21;
    private static final int CODEC_MASK = 0x07;
    private static final int FIRST_CAPACITY_BYTES = 1024;
    private static final long NO_TIMESTAMP = -1;

    /**
     * Returns the batch to store: the given one, or a copy with another codec.
     *
     * @param batch one batch that {@link BatchValidator} has accepted, between position and limit
     * @param maxBytes the largest batch to store
     * @throws CorruptBatchException if the batch violates the policy
     */
    public ByteBuffer apply(ByteBuffer batch, long nowMs, int maxBytes) {
        Compression sent = Compression.ofId(RecordBatch.codecId(batch));
        checkTimestamp(RecordBatch.maxTimestampMs(batch), nowMs);
        if (sent == null || sent == Compression.NONE) {
            if (beforeMaxMs < Long.MAX_VALUE) {
                checkRecords(batch, RecordInput.of(BatchRecords.encodedRecords(batch)), nowMs, Integer.MAX_VALUE);
            }
        } else if (beforeMaxMs < Long.MAX_VALUE || recordMaxBytes < Integer.MAX_VALUE) {
            // As a stream, so that this needs no more memory than the validation did.
            ByteBuffer records = BatchRecords.encodedRecords(batch);
            try (Decompressor plain = Decompressor.open(sent, records, BatchRecords.DECOMPRESSED_MAX_BYTES)) {
                checkRecords(batch, RecordInput.of(plain), nowMs, recordMaxBytes);
            }
        }
        return codec == null || sent == null || codec == sent ? batch : recompress(batch, sent, codec, maxBytes);
    }

    /**
     * The first records, by index, that lack a required key or have a timestamp outside the limits.
     *
     * @param batch one batch that {@link BatchValidator} has accepted without a need for keys
     */
    public SortedMap<Integer, BatchFault> recordFaults(ByteBuffer batch, long nowMs, boolean needsKeys, int countMax) {
        Compression sent = Compression.ofId(RecordBatch.codecId(batch));
        ByteBuffer records = BatchRecords.encodedRecords(batch);
        if (sent == null || sent == Compression.NONE) {
            return recordFaults(batch, new RecordCursor(RecordInput.of(records)), nowMs, needsKeys, countMax);
        }
        try (Decompressor plain = Decompressor.open(sent, records, BatchRecords.DECOMPRESSED_MAX_BYTES)) {
            return recordFaults(batch, new RecordCursor(RecordInput.of(plain)), nowMs, needsKeys, countMax);
        }
    }

    private SortedMap<Integer, BatchFault> recordFaults(
            ByteBuffer batch, RecordCursor cursor, long nowMs, boolean needsKeys, int countMax) {
        SortedMap<Integer, BatchFault> faults = new TreeMap<>();
        for (int i = 0; i < RecordBatch.count(batch) && faults.size() < countMax; i++) {
            cursor.advance();
            BatchFault fault = needsKeys && cursor.keyLength < 0
                    ? BatchValidator.missingKey(i)
                    : timestampFault(RecordBatch.baseTimestampMs(batch) + cursor.timestampDelta, nowMs);
            if (fault != null) {
                faults.put(i, fault);
            }
        }
        return faults;
    }

    private void checkTimestamp(long timestampMs, long nowMs) {
        BatchFault fault = timestampFault(timestampMs, nowMs);
        if (fault != null) {
            throw new CorruptBatchException(fault);
        }
    }

    private @Nullable BatchFault timestampFault(long timestampMs, long nowMs) {
        boolean isLate = nowMs - timestampMs > beforeMaxMs;
        if (timestampMs != NO_TIMESTAMP && (isLate || timestampMs - nowMs > afterMaxMs)) {
            return new BatchFault(
                    BatchFault.Kind.INVALID_TIMESTAMP,
                    "the timestamp " + timestampMs + " is too far from the broker's time " + nowMs + "; the topic has "
                            + (isLate
                                    ? "message.timestamp.before.max.ms=" + beforeMaxMs
                                    : "message.timestamp.after.max.ms=" + afterMaxMs));
        }
        return null;
    }

    private void checkRecords(ByteBuffer batch, RecordInput records, long nowMs, int limitBytes) {
        RecordCursor cursor = new RecordCursor(records);
        for (int index = 0; index < RecordBatch.count(batch); index++) {
            cursor.advance();
            checkTimestamp(RecordBatch.baseTimestampMs(batch) + cursor.timestampDelta, nowMs);
            if (cursor.recordBytes > limitBytes) {
                throw new CorruptBatchException(new BatchFault(
                        BatchFault.Kind.INVALID_RECORD,
                        "record " + index + " has " + cursor.recordBytes
                                + " bytes; the topic has max.decompressed.message.bytes=" + limitBytes));
            }
        }
    }

    private static ByteBuffer recompress(ByteBuffer batch, Compression from, Compression to, int maxBytes) {
        ByteBuffer sent = BatchRecords.encodedRecords(batch);
        GrowingBytes stored = new GrowingBytes(FIRST_CAPACITY_BYTES);
        stored.write(batch.slice(batch.position(), RecordBatch.HEADER_BYTES));
        if (from == Compression.NONE) {
            ByteBuffer plain = sent.hasArray()
                    ? sent
                    : ByteBuffer.allocate(sent.remaining()).put(sent).flip();
            Compressor.compress(to, plain.array(), plain.arrayOffset() + plain.position(), plain.remaining(), stored);
        } else {
            // No budget covers this memory, and a small batch can expand to many times the limit.
            try (Decompressor plain = Decompressor.open(from, sent, BatchRecords.DECOMPRESSED_MAX_BYTES)) {
                Compressor.compress(to, plain, stored, maxBytes);
            }
        }
        if (stored.size() > maxBytes) {
            throw new CorruptBatchException(new BatchFault(
                    BatchFault.Kind.BATCH_TOO_LARGE,
                    "with the topic's compression.type the batch exceeds the limit of " + maxBytes + " bytes"));
        }

        ByteBuffer made = ByteBuffer.wrap(Arrays.copyOf(stored.array(), stored.size()));
        made.putInt(Long.BYTES, made.capacity() - RecordBatch.LENGTH_OVERHEAD_BYTES);
        made.putShort(ATTRIBUTES_AT, (short) ((RecordBatch.attributes(batch) & ~CODEC_MASK) | to.id()));
        RecordBatch.setCrc(made, Crc.compute(made));
        return made;
    }
}
