// SPDX-License-Identifier: Apache-2.0
package io.tidemark.record;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a batch of a client may be appended. Base offset and leader epoch are not looked at: the leader
 * writes both.
 *
 * <p>Checked in this order: size and magic, limit, CRC, codec and attributes, counts, timestamps, producer; when deep,
 * that the records decode to exactly the count, with offset deltas 0, 1, 2, … and nothing left over, and that the
 * header's largest timestamp is theirs. Compressed records are read as a stream, so the memory needed is that of the
 * largest record or codec block. Threads may share a buffer, except with {@link #admit}.
 */
public final class BatchValidator {
    /** Smallest timestamp: none. */
    public static final long TIMESTAMP_MIN_MS = -1;
    /** Largest timestamp of a native write: the end of the year 9999. Kafka clients and imports can store any. */
    public static final long TIMESTAMP_MAX_MS = 253_402_300_799_999L;

    /** Codec and timestamp type; everything above is either refused below or has no meaning yet. */
    private static final int RESERVED_ATTRIBUTES = ~0x3F;

    /** Compaction maps a batch's keys all at once, and cannot pass a batch that exceeds its 32 MiB key map. */
    private static final int COMPACTED_RECORDS_MAX = 1_100_000;

    private BatchValidator() {}

    /**
     * The first fault found; null for none.
     *
     * @param batch one batch between position and limit
     * @param maxBytes largest batch allowed, in bytes as sent
     * @param deep whether to read the records too
     */
    public static @Nullable BatchFault validate(ByteBuffer batch, int maxBytes, boolean deep) {
        return check(batch.slice(), maxBytes, deep, new Rules(BatchRecords.DECOMPRESSED_MAX_BYTES, false, false));
    }

    /**
     * Validates a client's batch with its records, and tolerates two header faults as Kafka does, since client libraries
     * have them. An epoch or sequence without a producer id stays, and has no effect. A largest timestamp that is not the
     * records' is repaired in place; the CRC is verified before that and recomputed after it.
     *
     * @param batch one writable batch between position and limit
     * @param needsKeys whether the topic is compacted: every record must have a key, and their number is limited
     * @return the first fault found; null for none
     */
    public static @Nullable BatchFault admit(
            ByteBuffer batch, int maxBytes, int decompressedMaxBytes, boolean needsKeys) {
        return check(batch.slice(), maxBytes, true, new Rules(decompressedMaxBytes, needsKeys, true));
    }

    private record Rules(int decompressedMaxBytes, boolean needsKeys, boolean repairs) {}

    private static @Nullable BatchFault check(ByteBuffer view, int maxBytes, boolean deep, Rules rules) {
        BatchFault fault = frameFault(view);
        if (fault == null) {
            fault = wholeFault(view, maxBytes);
        }
        if (fault == null) {
            fault = attributesFault(view);
        }
        if (fault == null) {
            fault = headerFault(view);
        }
        if (fault == null && !(rules.repairs && RecordBatch.producerId(view) == RecordBatch.NO_PRODUCER_ID)) {
            fault = producerFault(view);
        }
        if (fault == null && rules.needsKeys) {
            fault = compactedCountFault(view);
        }
        return fault == null && deep ? recordsFault(view, rules) : fault;
    }

    /** The faults of a header that {@link KafkaAdmission} neither corrects nor blames on the records. */
    static @Nullable BatchFault kafkaHeaderFault(ByteBuffer view, int maxBytes, boolean needsKeys) {
        BatchFault fault = frameFault(view);
        if (fault == null) {
            fault = wholeFault(view, maxBytes);
        }
        if (fault == null) {
            fault = kindFault(view);
        }
        if (fault == null) {
            fault = countFault(view);
        }
        if (fault == null && RecordBatch.producerId(view) >= 0) {
            fault = producerFault(view);
        }
        return fault == null && needsKeys ? compactedCountFault(view) : fault;
    }

    /**
     * The fault of a whole, valid batch for a compacted topic, which needs keys and limits the record count: null for none.
     *
     * @param batch one batch between position and limit
     */
    public static @Nullable BatchFault keyFault(ByteBuffer batch) {
        try {
            for (RecordView record : BatchRecords.of(batch)) {
                if (record.key() == null) {
                    return missingKey(record.offset() - RecordBatch.baseOffset(batch));
                }
            }
            return compactedCountFault(batch);
        } catch (CorruptBatchException e) {
            return e.fault();
        }
    }

    private static @Nullable BatchFault compactedCountFault(ByteBuffer batch) {
        if (RecordBatch.count(batch) <= COMPACTED_RECORDS_MAX) {
            return null;
        }
        return new BatchFault(
                BatchFault.Kind.BATCH_TOO_LARGE,
                "the batch has " + RecordBatch.count(batch) + " records, the limit in a compacted topic is "
                        + COMPACTED_RECORDS_MAX + "; send smaller batches");
    }

    static BatchFault missingKey(long index) {
        return new BatchFault(
                BatchFault.Kind.INVALID_RECORD, "record " + index + " has no key; the topic is compacted");
    }

    /** Whether buffer, length field and magic go together. */
    static @Nullable BatchFault frameFault(ByteBuffer batch) {
        if (batch.remaining() < RecordBatch.HEADER_BYTES) {
            return BatchFault.corrupt(
                    "a batch has at least " + RecordBatch.HEADER_BYTES + " bytes, this one has " + batch.remaining());
        }
        if (RecordBatch.magic(batch) != RecordBatch.MAGIC) {
            return BatchFault.corrupt("the batch has magic " + RecordBatch.magic(batch) + ", only 2 is supported");
        }
        if (RecordBatch.lengthField(batch) != batch.remaining() - RecordBatch.LENGTH_OVERHEAD_BYTES) {
            return BatchFault.corrupt("the batch's length field says " + RecordBatch.lengthField(batch)
                    + " bytes, there are " + (batch.remaining() - RecordBatch.LENGTH_OVERHEAD_BYTES));
        }
        return null;
    }

    static @Nullable BatchFault wholeFault(ByteBuffer batch, int maxBytes) {
        if (batch.remaining() > maxBytes) {
            return new BatchFault(
                    BatchFault.Kind.BATCH_TOO_LARGE,
                    "the batch has " + batch.remaining() + " bytes, the limit is " + maxBytes);
        }
        int crc = Crc.compute(batch);
        if (crc != RecordBatch.crc(batch)) {
            return BatchFault.corrupt("the batch's CRC-32C is " + Integer.toHexString(RecordBatch.crc(batch))
                    + ", its bytes have " + Integer.toHexString(crc));
        }
        return null;
    }

    private static @Nullable BatchFault kindFault(ByteBuffer batch) {
        if (Compression.ofId(RecordBatch.codecId(batch)) == null) {
            return unknownCodec(batch);
        }
        if (RecordBatch.isControl(batch)) {
            return BatchFault.refused("control batches are not accepted from clients");
        }
        if (RecordBatch.isTransactional(batch) && RecordBatch.producerId(batch) < 0) {
            return BatchFault.refused("a transactional batch needs a producer id");
        }
        return null;
    }

    static BatchFault appendTimeMark() {
        return new BatchFault(
                BatchFault.Kind.INVALID_TIMESTAMP, "only a broker may mark timestamps as log append time");
    }

    private static @Nullable BatchFault attributesFault(ByteBuffer batch) {
        BatchFault fault = kindFault(batch);
        if (fault != null) {
            return fault;
        }
        if (RecordBatch.isLogAppendTime(batch)) {
            return appendTimeMark();
        }
        if ((RecordBatch.attributes(batch) & RESERVED_ATTRIBUTES) != 0) {
            return BatchFault.refused("the batch sets reserved attribute bits: 0x"
                    + Integer.toHexString(RecordBatch.attributes(batch) & 0xFFFF));
        }
        return null;
    }

    static BatchFault unknownCodec(ByteBuffer batch) {
        return new BatchFault(
                BatchFault.Kind.UNSUPPORTED_COMPRESSION,
                "codec id " + RecordBatch.codecId(batch) + " is not known; 0 to 4 are");
    }

    private static @Nullable BatchFault countFault(ByteBuffer batch) {
        int count = RecordBatch.count(batch);
        if (count <= 0) {
            return BatchFault.corrupt("the batch has " + count + " records, at least 1 is needed");
        }
        if (RecordBatch.lastOffsetDelta(batch) != count - 1) {
            return BatchFault.corrupt(
                    "the batch has " + count + " records but last offset delta " + RecordBatch.lastOffsetDelta(batch));
        }
        return null;
    }

    private static @Nullable BatchFault headerFault(ByteBuffer batch) {
        BatchFault fault = countFault(batch);
        if (fault == null) {
            fault = timestampFault("base", RecordBatch.baseTimestampMs(batch));
        }
        return fault == null ? timestampFault("largest", RecordBatch.maxTimestampMs(batch)) : fault;
    }

    private static @Nullable BatchFault timestampFault(String which, long timestampMs) {
        if (isTimestamp(timestampMs)) {
            return null;
        }
        return new BatchFault(
                BatchFault.Kind.INVALID_TIMESTAMP,
                "the " + which + " timestamp " + timestampMs + " ms is outside " + TIMESTAMP_MIN_MS + " to "
                        + TIMESTAMP_MAX_MS);
    }

    static boolean isTimestamp(long timestampMs) {
        return timestampMs >= TIMESTAMP_MIN_MS && timestampMs <= TIMESTAMP_MAX_MS;
    }

    private static @Nullable BatchFault producerFault(ByteBuffer batch) {
        long producerId = RecordBatch.producerId(batch);
        short producerEpoch = RecordBatch.producerEpoch(batch);
        int baseSequence = RecordBatch.baseSequence(batch);
        boolean none = producerId == RecordBatch.NO_PRODUCER_ID && producerEpoch == -1 && baseSequence == -1;
        boolean whole = producerId >= 0 && producerEpoch >= 0 && baseSequence >= 0;
        if (none || whole) {
            return null;
        }
        return BatchFault.refused("producer id " + producerId + ", epoch " + producerEpoch + " and base sequence "
                + baseSequence + " must be all -1 or none negative");
    }

    private static @Nullable BatchFault recordsFault(ByteBuffer batch, Rules rules) {
        ByteBuffer records = BatchRecords.encodedRecords(batch);
        Compression codec = Compression.ofId(RecordBatch.codecId(batch));
        try {
            if (codec == null || codec == Compression.NONE) {
                return recordsFault(batch, rules, RecordInput.of(records));
            }
            try (Decompressor source = Decompressor.open(codec, records, rules.decompressedMaxBytes)) {
                return recordsFault(batch, rules, RecordInput.of(source));
            }
        } catch (CorruptBatchException e) {
            return e.fault();
        }
    }

    private static @Nullable BatchFault recordsFault(ByteBuffer batch, Rules rules, RecordInput input) {
        RecordCursor cursor = new RecordCursor(input);
        int count = RecordBatch.count(batch);
        long baseTimestampMs = RecordBatch.baseTimestampMs(batch);
        long largestMs = Long.MIN_VALUE;
        for (int i = 0; i < count; i++) {
            cursor.advance();
            if (cursor.offsetDelta != i) {
                return BatchFault.corrupt("record " + i + " of the batch has offset delta " + cursor.offsetDelta);
            }
            if (rules.needsKeys && cursor.keyLength < 0) {
                return missingKey(i);
            }
            long timestampMs = baseTimestampMs + cursor.timestampDelta;
            if (!isTimestamp(timestampMs)) {
                return timestampFault("record's", timestampMs);
            }
            largestMs = Math.max(largestMs, timestampMs);
        }
        if (!cursor.isExhausted()) {
            return BatchFault.corrupt("bytes follow the last of the batch's " + count + " records");
        }
        if (rules.repairs && largestMs != RecordBatch.maxTimestampMs(batch)) {
            RecordBatch.setMaxTimestampMs(batch, largestMs);
        }
        if (largestMs != RecordBatch.maxTimestampMs(batch)) {
            return new BatchFault(
                    BatchFault.Kind.INVALID_TIMESTAMP,
                    "the header's largest timestamp is " + RecordBatch.maxTimestampMs(batch) + " ms, the records' is "
                            + largestMs);
        }
        return null;
    }
}
