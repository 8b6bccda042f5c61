// SPDX-License-Identifier: Apache-2.0
package io.tidemark.record;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Makes batches that lost records to compaction: the same offsets, producer and leader epoch, fewer records. As in Kafka
 * (KIP-534) a batch whose deletions may go at a certain time carries that time as its base timestamp, marked by an attribute.
 */
public final class BatchSubset {
    private static final int ATTRIBUTES_AT = 21;
    private static final int BASE_TIMESTAMP_AT = 27;
    private static final int MAX_TIMESTAMP_AT = 35;
    private static final int COUNT_AT = 57;
    private static final int CODEC_MASK = 0x07;
    private static final int DELETE_HORIZON_FLAG = 0x40;
    private static final int FIRST_CAPACITY_BYTES = 1024;
    private static final long NO_TIME = -1;
    /** As the base timestamp of a batch without records, which no reader uses. */
    private static final long VACANT = -2;

    private BatchSubset() {}

    /** When deletions in the batch may go, milliseconds since 1970-01-01 UTC; -1 when nothing is known. */
    public static long deleteHorizonMs(ByteBuffer batch) {
        boolean known = (RecordBatch.attributes(batch) & DELETE_HORIZON_FLAG) != 0;
        return known ? RecordBatch.baseTimestampMs(batch) : NO_TIME;
    }

    /**
     * The batch with only these of its records.
     *
     * @param kept views of records of the batch, in order; none leaves a header that only holds its place
     * @param deleteHorizonMs when deletions among them may go; -1 for none
     */
    public static ByteBuffer of(ByteBuffer batch, List<RecordView> kept, long deleteHorizonMs) {
        return rebuild(batch, kept, deleteHorizonMs);
    }

    /**
     * Whether each record of {@code subset} has the key, value and headers of the record at the same place in {@code batch}.
     * Timestamps, codecs and base offsets may differ, and further headers may follow in {@code batch}. At most one of the two is
     * decompressed at a time.
     */
    public static boolean isSubset(ByteBuffer subset, ByteBuffer batch) {
        if (RecordBatch.codecId(subset) == RecordBatch.codecId(batch)
                && BatchRecords.encodedRecords(subset).equals(BatchRecords.encodedRecords(batch))) {
            return true;
        }
        // By place, the size of the headers to compare; -1 where the subset has no record.
        int[] headerBytes = new int[RecordBatch.lastOffsetDelta(batch) + 1];
        Arrays.fill(headerBytes, -1);
        MessageDigest expected = sha256();
        for (RecordView record : BatchRecords.of(subset)) {
            int place = (int) (record.offset() - RecordBatch.baseOffset(subset));
            if (place >= headerBytes.length) {
                return false;
            }
            headerBytes[place] = record.encodedHeaders().remaining();
            digest(expected, record, headerBytes[place]);
        }
        return Arrays.equals(expected.digest(), digest(batch, headerBytes));
    }

    private static byte[] digest(ByteBuffer batch, int[] headerBytes) {
        MessageDigest digest = sha256();
        for (RecordView record : BatchRecords.of(batch)) {
            int compared = headerBytes[(int) (record.offset() - RecordBatch.baseOffset(batch))];
            if (compared >= 0) {
                digest(digest, record, compared);
            }
        }
        return digest.digest();
    }

    private static void digest(MessageDigest digest, RecordView record, int headerBytes) {
        ByteBuffer headers = record.encodedHeaders();
        headers.limit(Math.min(headers.limit(), headerBytes));
        for (ByteBuffer field : Arrays.asList(record.key(), record.value(), headers)) {
            digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, field == null ? -1 : field.remaining()));
            if (field != null) {
                digest.update(field);
            }
        }
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException required) {
            throw new IllegalStateException("every Java platform has SHA-256", required);
        }
    }

    /** As {@link #of}, reading only the header of {@code batch} and holding one record at a time. */
    static ByteBuffer rebuild(ByteBuffer batch, Iterable<RecordView> kept, long deleteHorizonMs) {
        return rebuild(batch, kept, deleteHorizonMs, FIRST_CAPACITY_BYTES);
    }

    static ByteBuffer rebuild(ByteBuffer batch, Iterable<RecordView> kept, long deleteHorizonMs, int plainCapacity) {
        int count = 0;
        long baseTimestampMs = deleteHorizonMs >= 0 ? deleteHorizonMs : ownBaseMs(batch);
        boolean logAppendTime = RecordBatch.isLogAppendTime(batch);
        long maxTimestampMs = logAppendTime ? RecordBatch.maxTimestampMs(batch) : NO_TIME;
        GrowingBytes plain = new GrowingBytes(plainCapacity);
        plain.reserve(RecordBatch.HEADER_BYTES);
        plain.advance(RecordBatch.HEADER_BYTES);
        for (RecordView record : kept) {
            count++;
            long timestampMs = record.timestampMs();
            maxTimestampMs = Math.max(maxTimestampMs, timestampMs);
            write(plain, record, timestampMs - baseTimestampMs, (int)
                    (record.offset() - RecordBatch.baseOffset(batch)));
        }
        int attributes = RecordBatch.attributes(batch) & ~(DELETE_HORIZON_FLAG | CODEC_MASK);
        attributes |= deleteHorizonMs >= 0 ? DELETE_HORIZON_FLAG : 0;
        Compression codec = count == 0 ? Compression.NONE : codecOf(batch);
        ByteBuffer made = encoded(plain, codec).copy();
        made.put(batch.slice(batch.position(), RecordBatch.HEADER_BYTES));
        made.putInt(Long.BYTES, made.capacity() - RecordBatch.LENGTH_OVERHEAD_BYTES);
        made.putShort(ATTRIBUTES_AT, (short) (attributes | codec.id()));
        made.putLong(BASE_TIMESTAMP_AT, baseTimestampMs);
        made.putLong(MAX_TIMESTAMP_AT, count == 0 ? RecordBatch.maxTimestampMs(batch) : maxTimestampMs);
        made.putInt(COUNT_AT, count);
        made.rewind();
        RecordBatch.setCrc(made, Crc.compute(made));
        return made;
    }

    /** The capacity with which a rebuild of any of the batch's records, under its own base timestamp, never has to grow. */
    static int plainCapacity(ByteBuffer batch) {
        long bytes = RecordBatch.HEADER_BYTES + Varint.MAX_VARLONG_BYTES;
        long baseTimestampMs = deleteHorizonMs(batch) >= 0 ? deleteHorizonMs(batch) : ownBaseMs(batch);
        for (RecordView record : BatchRecords.of(batch)) {
            int bodyBytes = bodyBytes(record.fields(), record.timestampMs() - baseTimestampMs, (int)
                    (record.offset() - RecordBatch.baseOffset(batch)));
            bytes += Varint.sizeOf(bodyBytes) + bodyBytes;
        }
        return Math.toIntExact(bytes);
    }

    /** Under a log append time the base is still the client's, and the distance from it would lengthen every record. */
    private static long ownBaseMs(ByteBuffer batch) {
        return RecordBatch.isLogAppendTime(batch)
                ? RecordBatch.maxTimestampMs(batch)
                : RecordBatch.baseTimestampMs(batch);
    }

    private static int bodyBytes(ByteBuffer fields, long timestampDelta, int offsetDelta) {
        return 1 + Varint.sizeOf(timestampDelta) + Varint.sizeOf(offsetDelta) + fields.remaining();
    }

    private static Compression codecOf(ByteBuffer batch) {
        Compression codec = Compression.ofId(RecordBatch.codecId(batch));
        if (codec == null) {
            throw new CorruptBatchException("unknown codec " + RecordBatch.codecId(batch));
        }
        return codec;
    }

    private static GrowingBytes encoded(GrowingBytes plain, Compression codec) {
        if (codec == Compression.NONE) {
            return plain;
        }
        GrowingBytes compressed = new GrowingBytes(FIRST_CAPACITY_BYTES);
        compressed.reserve(RecordBatch.HEADER_BYTES);
        compressed.advance(RecordBatch.HEADER_BYTES);
        int recordsBytes = plain.size() - RecordBatch.HEADER_BYTES;
        Compressor.compress(codec, plain.array(), RecordBatch.HEADER_BYTES, recordsBytes, compressed);
        return compressed;
    }

    private static void write(GrowingBytes plain, RecordView record, long timestampDelta, int offsetDelta) {
        ByteBuffer fields = record.fields();
        int bodyBytes = bodyBytes(fields, timestampDelta, offsetDelta);
        plain.reserve(bodyBytes + Varint.MAX_VARINT_BYTES);
        plain.writeVarint(bodyBytes);
        plain.write(0);
        plain.writeVarlong(timestampDelta);
        plain.writeVarint(offsetDelta);
        plain.write(fields);
    }

    /** A batch without records that covers offsets whose records are gone. */
    public static ByteBuffer placeholder(long baseOffset, long endOffset, int leaderEpoch) {
        return empty(baseOffset, endOffset, leaderEpoch, NO_TIME);
    }

    /** A placeholder for offsets that never had a record to read: a marker, an aborted batch or an offset gap. */
    public static ByteBuffer vacancy(long baseOffset, long endOffset, int leaderEpoch) {
        return empty(baseOffset, endOffset, leaderEpoch, VACANT);
    }

    /** Whether the batch is a {@link #vacancy}, and so no sign of compaction. */
    public static boolean isVacancy(ByteBuffer batch) {
        return RecordBatch.count(batch) == 0
                && RecordBatch.baseTimestampMs(batch) == VACANT
                && RecordBatch.maxTimestampMs(batch) == NO_TIME;
    }

    private static ByteBuffer empty(long baseOffset, long endOffset, int leaderEpoch, long baseTimestampMs) {
        ByteBuffer batch = ByteBuffer.allocate(RecordBatch.HEADER_BYTES);
        batch.putLong(baseOffset);
        batch.putInt(RecordBatch.HEADER_BYTES - RecordBatch.LENGTH_OVERHEAD_BYTES);
        batch.putInt(leaderEpoch);
        batch.put(RecordBatch.MAGIC);
        batch.putInt(0);
        batch.putShort((short) 0);
        batch.putInt((int) (endOffset - baseOffset - 1));
        batch.putLong(baseTimestampMs).putLong(NO_TIME);
        batch.putLong(RecordBatch.NO_PRODUCER_ID);
        batch.putShort((short) -1);
        batch.putInt(-1);
        batch.putInt(0);
        batch.rewind();
        RecordBatch.setCrc(batch, Crc.compute(batch));
        return batch;
    }

    /** The batch without the records at some offsets. It is the same object if it has none of them, or is a marker. */
    public static ByteBuffer without(ByteBuffer batch, LongPredicate offsets) {
        if (RecordBatch.isControl(batch) || RecordBatch.count(batch) == 0) {
            return batch;
        }
        // The new checksum must not vouch for corrupt records.
        Crc.requireMatch(batch);
        List<RecordView> kept = new ArrayList<>();
        for (RecordView record : BatchRecords.of(batch)) {
            if (!offsets.test(record.offset())) {
                kept.add(record);
            }
        }
        return kept.size() == RecordBatch.count(batch) ? batch : rebuild(batch, kept, deleteHorizonMs(batch));
    }
}
