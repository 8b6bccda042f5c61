// SPDX-License-Identifier: Apache-2.0
package io.tidemark.record;

import java.nio.ByteBuffer;
import java.util.Arrays;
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
        boolean limitsRecords = sent != Compression.NONE && recordMaxBytes < Integer.MAX_VALUE;
        if (beforeMaxMs < Long.MAX_VALUE || limitsRecords) {
            for (RecordView record : BatchRecords.of(batch)) {
                checkTimestamp(record.timestampMs(), nowMs);
                if (limitsRecords) {
                    checkSize(batch, record);
                }
            }
        }
        return codec == null || sent == null || codec == sent ? batch : recompress(batch, sent, codec, maxBytes);
    }

    private void checkTimestamp(long timestampMs, long nowMs) {
        boolean isLate = nowMs - timestampMs > beforeMaxMs;
        if (timestampMs != NO_TIMESTAMP && (isLate || timestampMs - nowMs > afterMaxMs)) {
            throw new CorruptBatchException(new BatchFault(
                    BatchFault.Kind.INVALID_TIMESTAMP,
                    "the timestamp " + timestampMs + " is too far from the broker's time " + nowMs + "; the topic has "
                            + (isLate
                                    ? "message.timestamp.before.max.ms=" + beforeMaxMs
                                    : "message.timestamp.after.max.ms=" + afterMaxMs)));
        }
    }

    private void checkSize(ByteBuffer batch, RecordView record) {
        int index = (int) (record.offset() - RecordBatch.baseOffset(batch));
        int bytes = BatchSubset.bodyBytes(
                record.fields(), record.timestampMs() - RecordBatch.baseTimestampMs(batch), index);
        if (bytes > recordMaxBytes) {
            throw new CorruptBatchException(new BatchFault(
                    BatchFault.Kind.INVALID_RECORD,
                    "record " + index + " has " + bytes + " bytes; the topic has max.decompressed.message.bytes="
                            + recordMaxBytes));
        }
    }

    private static ByteBuffer recompress(ByteBuffer batch, Compression from, Compression to, int maxBytes) {
        ByteBuffer sent = BatchRecords.encodedRecords(batch);
        GrowingBytes stored = new GrowingBytes(FIRST_CAPACITY_BYTES);
        stored.write(batch.slice(batch.position(), RecordBatch.HEADER_BYTES));
        if (from == Compression.NONE) {
            Compressor.compress(to, sent.array(), sent.arrayOffset() + sent.position(), sent.remaining(), stored);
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
