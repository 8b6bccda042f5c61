// SPDX-License-Identifier: Apache-2.0
package io.tidemark.record;

import java.nio.ByteBuffer;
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
        if (beforeMaxMs < Long.MAX_VALUE || (sent != Compression.NONE && recordMaxBytes < Integer.MAX_VALUE)) {
            RecordCursor.read(batch, BatchRecords.DECOMPRESSED_MAX_BYTES, cursor -> {
                for (int index = 0; index < RecordBatch.count(batch); index++) {
                    cursor.advance();
                    checkTimestamp(RecordBatch.baseTimestampMs(batch) + cursor.timestampDelta, nowMs);
                    checkSize(batch, cursor);
                }
            });
        }
        return codec == null || sent == null || codec == sent
                ? batch
                : Rewriting.recompress(batch, sent, codec, maxBytes);
    }

    /**
     * Validates the batch of a Kafka client and applies this policy. As in Kafka, only the policy limits timestamps. A wrong
     * largest timestamp, reserved attributes and wrong offset deltas are corrected.
     *
     * @param batch writable, between position and limit
     * @param needsKeys whether the topic is compacted
     * @return the batch to store: the given bytes, or a copy
     * @throws CorruptBatchException if the batch is refused
     */
    public ByteBuffer admitFromKafka(
            ByteBuffer batch, long nowMs, int maxBytes, int decompressedMaxBytes, boolean needsKeys) {
        return new KafkaAdmission(this, batch.slice()).admit(nowMs, maxBytes, decompressedMaxBytes, needsKeys);
    }

    /**
     * The first records, by index, that lack a required key or have a timestamp outside the limits. There are none if
     * the batch is refused as a whole.
     *
     * @param batch one batch, between position and limit
     */
    public SortedMap<Integer, BatchFault> recordFaults(ByteBuffer batch, long nowMs, boolean needsKeys, int countMax) {
        SortedMap<Integer, BatchFault> faults = new TreeMap<>();
        if (BatchValidator.kafkaHeaderFault(batch.slice(), Integer.MAX_VALUE, false) != null) {
            return faults;
        }
        try {
            RecordCursor.read(batch, BatchRecords.DECOMPRESSED_MAX_BYTES, cursor -> {
                for (int index = 0; index < RecordBatch.count(batch); index++) {
                    cursor.advance();
                    checkSize(batch, cursor);
                    BatchFault fault = faults.size() < countMax ? recordFault(batch, cursor, nowMs, needsKeys) : null;
                    if (fault != null) {
                        faults.put(index, fault);
                    }
                }
            });
        } catch (CorruptBatchException ofTheBatch) {
            faults.clear();
        }
        return faults;
    }

    @Nullable
    BatchFault recordFault(ByteBuffer batch, RecordCursor record, long nowMs, boolean needsKeys) {
        if (needsKeys && record.keyLength < 0) {
            return BatchValidator.missingKey(record.passed - 1);
        }
        return RecordBatch.isLogAppendTime(batch)
                ? BatchValidator.appendTimeMark()
                : timestampFault(RecordBatch.baseTimestampMs(batch) + record.timestampDelta, nowMs);
    }

    void checkSize(ByteBuffer batch, RecordCursor record) {
        if (record.recordBytes > recordMaxBytes && RecordBatch.codecId(batch) != Compression.NONE.id()) {
            throw new CorruptBatchException(new BatchFault(
                    BatchFault.Kind.INVALID_RECORD,
                    "record " + (record.passed - 1) + " has " + record.recordBytes
                            + " bytes; the topic has max.decompressed.message.bytes=" + recordMaxBytes));
        }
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
}
