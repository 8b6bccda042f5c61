// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * One connection's refused idempotent batches, the lowest per partition. If a producer's first batch is refused, the leader
 * does not know the producer of the batches behind it. librdkafka treats UNKNOWN_PRODUCER_ID for those as fatal, whereas every
 * client resends in order after OUT_OF_ORDER_SEQUENCE_NUMBER. Thread-safe.
 */
final class RefusedSequences implements KafkaCall.ConnectionState {
    private static final int ENTRY_BYTES = 400;
    private static final int ENTRIES_MAX = 4_096;

    private final Map<TopicPartition, Sequence> refused = new LinkedHashMap<>();
    private final MemoryPool.Lease lease;
    private boolean closed;

    /** A batch's place in its producer's stream. */
    record Sequence(long producerId, short producerEpoch, int first) {
        /** Null unless the bytes begin with the header of an idempotent batch. */
        static @Nullable Sequence of(ByteBuffer batch) {
            return batch.remaining() < RecordBatch.HEADER_BYTES || RecordBatch.producerId(batch) < 0
                    ? null
                    : new Sequence(
                            RecordBatch.producerId(batch),
                            RecordBatch.producerEpoch(batch),
                            RecordBatch.baseSequence(batch));
        }

        boolean follows(@Nullable Sequence other) {
            return other != null
                    && producerId == other.producerId
                    && producerEpoch == other.producerEpoch
                    && first > other.first;
        }
    }

    RefusedSequences(MemoryPool.Lease lease) {
        this.lease = lease;
    }

    /** Records a batch's outcome and returns the error to report. */
    synchronized Errors onOutcome(TopicPartition partition, Sequence batch, Errors error) {
        if (error == Errors.NONE) {
            if (refused.remove(partition) != null) {
                lease.shrinkTo((long) refused.size() * ENTRY_BYTES);
            }
        } else if (batch.follows(refused.get(partition))) {
            return error == Errors.UNKNOWN_PRODUCER_ID ? Errors.OUT_OF_ORDER_SEQUENCE_NUMBER : error;
        } else if (!closed) {
            refused.put(partition, batch);
            if (refused.size() > ENTRIES_MAX || !lease.tryHold((long) refused.size() * ENTRY_BYTES)) {
                refused.remove(refused.keySet().iterator().next());
            }
        }
        return error;
    }

    @Override
    public synchronized void close() {
        closed = true;
        refused.clear();
        lease.release();
    }
}
