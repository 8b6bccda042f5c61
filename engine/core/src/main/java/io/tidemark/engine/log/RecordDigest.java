// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import io.tidemark.record.BatchRecords;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordView;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the records of an idempotent batch after they are deleted. It leaves out what a client or the broker may change
 * between two attempts: timestamps, the codec, offsets and the leader epoch. It is stored, so its computation cannot change.
 *
 * @param hash the first 64 bits of a SHA-256 over the producer, its sequence, and the keys, values and headers
 * @param valuesCrc a CRC-32C over the keys and values alone
 * @param headerCount the number of headers in all records
 */
public record RecordDigest(long hash, int valuesCrc, int headerCount) {
    /** How a batch relates to the original with the same sequences. */
    public enum Match {
        /** It has the same records. */
        RETRY,
        /** It has other records. */
        OTHER,
        /** Too little is left of the original to decide. */
        UNKNOWN
    }

    /** Whether a batch still has a record at each of its offsets. */
    public static boolean hasAllRecords(ByteBuffer batch) {
        return RecordBatch.count(batch) == RecordBatch.lastOffsetDelta(batch) + 1;
    }

    /** Digests a batch that has all its records. This decompresses it. */
    public static RecordDigest of(ByteBuffer batch) {
        return of(batch, 0);
    }

    /** Compares a batch with the digested one. A retry may append the same number of headers to each record. */
    public Match match(ByteBuffer batch) {
        RecordDigest sent = of(batch);
        int added = sent.headerCount - headerCount;
        if (sent.valuesCrc != valuesCrc || added <= 0) {
            return sent.equals(this) ? Match.RETRY : Match.OTHER;
        }
        return of(batch, added / RecordBatch.count(batch)).equals(this) ? Match.RETRY : Match.UNKNOWN;
    }

    private static RecordDigest of(ByteBuffer batch, int ignoredLastHeaders) {
        MessageDigest all = sha256();
        CRC32C values = new CRC32C();
        all.update(ByteBuffer.allocate(Long.BYTES + Short.BYTES + Integer.BYTES)
                .putLong(RecordBatch.producerId(batch))
                .putShort(RecordBatch.producerEpoch(batch))
                .putInt(RecordBatch.baseSequence(batch))
                .flip());
        int headerCount = 0;
        for (RecordView record : BatchRecords.of(batch)) {
            int headers = Math.max(0, record.headerCount() - ignoredLastHeaders);
            headerCount += headers;
            add(record.key(), all, values);
            add(record.value(), all, values);
            add(firstHeaders(record, headers), all, null);
        }
        return new RecordDigest(ByteBuffer.wrap(all.digest()).getLong(), (int) values.getValue(), headerCount);
    }

    private static void add(@Nullable ByteBuffer field, MessageDigest all, @Nullable CRC32C values) {
        ByteBuffer length = ByteBuffer.allocate(Integer.BYTES).putInt(0, field == null ? -1 : field.remaining());
        ByteBuffer bytes = field == null ? ByteBuffer.allocate(0) : field;
        if (values != null) {
            values.update(length.duplicate());
            values.update(bytes.duplicate());
        }
        all.update(length);
        all.update(bytes);
    }

    private static ByteBuffer firstHeaders(RecordView record, int count) {
        ByteBuffer headers = record.encodedHeaders();
        // Each header is a key and a value, each behind its length as a zigzag varint.
        for (int field = 0; field < 2 * count; field++) {
            int zigZag = 0;
            byte part = -1;
            for (int shift = 0; part < 0; shift += 7) {
                part = headers.get();
                zigZag |= (part & 0x7F) << shift;
            }
            headers.position(headers.position() + Math.max(0, (zigZag >>> 1) ^ -(zigZag & 1)));
        }
        return headers.flip();
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException required) {
            throw new IllegalStateException("every Java platform has SHA-256", required);
        }
    }
}
