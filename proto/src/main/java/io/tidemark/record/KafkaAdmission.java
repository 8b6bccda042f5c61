// SPDX-License-Identifier: Apache-2.0
package io.tidemark.record;

import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Admits the batch of a Kafka client in one pass over its records. Unlike {@link BatchValidator#admit}, it leaves the range of
 * timestamps to the topic, and corrects the fields that Kafka ignores or rewrites.
 */
final class KafkaAdmission {
    private final BatchPolicy policy;
    private final ByteBuffer batch;
    private long largestMs = BatchValidator.TIMESTAMP_MIN_MS;
    private boolean isNumbered = true;
    private boolean startsAtBaseTimestamp = true;

    /** The batch lies between position 0 and the limit. */
    KafkaAdmission(BatchPolicy policy, ByteBuffer batch) {
        this.policy = policy;
        this.batch = batch;
    }

    /** See {@link BatchPolicy#admitFromKafka}. */
    ByteBuffer admit(long nowMs, int maxBytes, int decompressedMaxBytes, boolean needsKeys) {
        BatchFault fault = BatchValidator.kafkaHeaderFault(batch, maxBytes, needsKeys);
        if (fault != null) {
            throw new CorruptBatchException(fault);
        }
        Compression sent = Objects.requireNonNull(Compression.ofId(RecordBatch.codecId(batch)));
        RecordCursor.read(batch, decompressedMaxBytes, cursor -> checkRecords(cursor, nowMs, needsKeys));
        RecordBatch.repairHeader(batch, largestMs);
        Compression stored = Objects.requireNonNullElse(policy.codec(), sent);
        // Kafka encodes the records anew when it changes the codec, and the batch limit applies to that size.
        if (!isNumbered || (stored != sent && !startsAtBaseTimestamp)) {
            return Rewriting.reencode(batch, stored, maxBytes, decompressedMaxBytes);
        }
        return stored == sent ? batch : Rewriting.recompress(batch, sent, stored, maxBytes);
    }

    /** A fault of the batch's structure precedes those of single records. */
    private void checkRecords(RecordCursor cursor, long nowMs, boolean needsKeys) {
        int count = RecordBatch.count(batch);
        long baseTimestampMs = RecordBatch.baseTimestampMs(batch);
        BatchFault first = null;
        for (int index = 0; index < count; index++) {
            cursor.advance();
            policy.checkSize(batch, cursor);
            if (first == null) {
                first = policy.recordFault(batch, cursor, nowMs, needsKeys);
            }
            largestMs = Math.max(largestMs, baseTimestampMs + cursor.timestampDelta);
            isNumbered &= cursor.offsetDelta == index;
            startsAtBaseTimestamp &= index > 0 || cursor.timestampDelta == 0;
        }
        if (!cursor.isExhausted()) {
            throw new CorruptBatchException("bytes follow the last of the batch's " + count + " records");
        } else if (first != null) {
            throw new CorruptBatchException(first);
        }
    }
}
