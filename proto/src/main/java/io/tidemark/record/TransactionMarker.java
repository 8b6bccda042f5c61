// SPDX-License-Identifier: Apache-2.0
package io.tidemark.record;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The end of a transaction in one partition. It is stored as Kafka's control batch, with the commit time as its timestamp. The
 * record has one header, {@code txn}: the number and the transaction's first offset in the partition, both int64.
 *
 * @param number rises with each of the producer's transactions; not negative
 * @param commitTimeMs when the outcome was decided, in epoch milliseconds; the same in all markers of a transaction
 */
public record TransactionMarker(
        long producerId, short producerEpoch, long number, boolean isCommit, long commitTimeMs) {
    /** The first offset of a transaction that has no records in the partition. */
    public static final long NO_RECORDS = -1;

    private static final String HEADER = "txn";
    private static final int HEADER_BYTES = 2 * Long.BYTES;
    private static final int KEY_BYTES = 2 * Short.BYTES;
    /** A version and a coordinator epoch, both 0. The number does the epoch's job. */
    private static final int VALUE_BYTES = Short.BYTES + Integer.BYTES;

    /** Refuses negative fields and an invalid time. */
    public TransactionMarker {
        if (producerId < 0 || producerEpoch < 0 || number < 0 || !BatchValidator.isTimestamp(commitTimeMs)) {
            throw new IllegalArgumentException("invalid marker: producer id " + producerId + ", epoch " + producerEpoch
                    + ", number " + number + ", commit time " + commitTimeMs);
        }
    }

    /**
     * The control batch, with base offset and leader epoch 0.
     *
     * @param firstOffset where the transaction begins in the partition, or {@link #NO_RECORDS}
     */
    public ByteBuffer toBatch(long firstOffset) {
        byte[] key = {0, 0, 0, (byte) (isCommit ? 1 : 0)};
        byte[] header = new byte[HEADER_BYTES];
        ByteBuffer.wrap(header).putLong(number).putLong(firstOffset);
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        builder.producer(producerId, producerEpoch, -1);
        builder.append(commitTimeMs, key, new byte[VALUE_BYTES], List.of(new RecordHeader(HEADER, header)));
        ByteBuffer batch = builder.build(0, 0);
        RecordBatch.setMarker(batch);
        return batch;
    }

    /** Reads a stored marker, as {@link ClosedTransaction#of} does. */
    public static TransactionMarker of(ByteBuffer batch) {
        return ClosedTransaction.of(batch).marker();
    }

    static ClosedTransaction parse(ByteBuffer batch) {
        for (RecordView record : BatchRecords.of(batch)) {
            byte[] key = record.keyCopy();
            byte[] header = record.hasHeaders() ? record.headers().get(0).value() : null;
            if (RecordBatch.isControl(batch)
                    && key != null
                    && key.length == KEY_BYTES
                    && header != null
                    && header.length >= HEADER_BYTES) {
                ByteBuffer fields = ByteBuffer.wrap(header);
                TransactionMarker marker = new TransactionMarker(
                        RecordBatch.producerId(batch),
                        RecordBatch.producerEpoch(batch),
                        fields.getLong(),
                        key[KEY_BYTES - 1] == 1,
                        record.timestampMs());
                return new ClosedTransaction(marker, fields.getLong(), record.offset());
            }
        }
        throw new CorruptBatchException(
                "the batch at offset " + RecordBatch.baseOffset(batch) + " is not a transaction marker");
    }
}
