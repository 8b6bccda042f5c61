// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * One connection's refused idempotent batches, the lowest per partition. As in Kafka, a producer of which the leader has no
 * state may resume at any sequence. Unlike in Kafka, a batch must not overtake an unwritten earlier one that way. Thread-safe.
 */
final class RefusedSequences implements KafkaCall.ConnectionState {
    private static final int ENTRY_BYTES = 400;
    private static final int ENTRIES_MAX = 4_096;

    /** By then the client has resent a refused batch, possibly to another leader, or has given it up. */
    private static final long RELEVANT_MS = 300_000;

    private final Map<TopicPartition, Refused> refused = new LinkedHashMap<>();
    private final MemoryPool.Lease lease;
    private final LongSupplier clockMs;
    private final Function<String, @Nullable UUID> topicIds;
    private boolean closed;
    private boolean hasEvicted;

    /** The topic id is null if the topic did not exist. A batch that {@code awaitsRetry} was refused only to be repeated. */
    private record Refused(Sequence batch, @Nullable UUID topicId, long atMs, boolean awaitsRetry) {}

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

    RefusedSequences(MemoryPool.Lease lease, LongSupplier clockMs, Function<String, @Nullable UUID> topicIds) {
        this.topicIds = topicIds;
        this.lease = lease;
        this.clockMs = clockMs;
    }

    /**
     * Whether the batch may be the first of its producer in the partition. If earlier batches may have been refused where this
     * connection cannot see it, the batch must be refused once: clients retry in order, so a repeated batch is their oldest.
     *
     * @param hadOtherLeader whether another broker may have led the partition
     */
    synchronized boolean mayResume(TopicPartition partition, Sequence batch, boolean hadOtherLeader) {
        Sequence lowest = lowestRefused(partition);
        if (closed || batch.follows(lowest)) {
            return false;
        }
        return batch.equals(lowest) || !(hadOtherLeader || hasEvicted);
    }

    /** Whether the refused batch was meant for an earlier topic of this name, where another leader may have written it since. */
    private boolean isFromDeletedTopic(TopicPartition partition) {
        Refused lowest = refused.get(partition);
        UUID current = topicIds.apply(partition.topic());
        return lowest != null && lowest.topicId() != null && current != null && !current.equals(lowest.topicId());
    }

    private @Nullable Sequence lowestRefused(TopicPartition partition) {
        Refused lowest = refused.get(partition);
        return lowest == null || clockMs.getAsLong() - lowest.atMs() > RELEVANT_MS ? null : lowest.batch();
    }

    /** Records a batch's outcome and returns the error to report. Several clients treat UNKNOWN_PRODUCER_ID as fatal. */
    synchronized Errors onOutcome(TopicPartition partition, Sequence batch, Errors error) {
        if (error == Errors.NONE) {
            if (refused.remove(partition) != null) {
                lease.shrinkTo((long) refused.size() * ENTRY_BYTES);
            }
        } else if (batch.follows(lowestRefused(partition)) && !isFromDeletedTopic(partition)) {
            // That error makes librdkafka abort its transaction, so it is kept for a batch that may never come again.
            if (error == Errors.UNKNOWN_PRODUCER_ID
                    && !Objects.requireNonNull(refused.get(partition)).awaitsRetry()) {
                return Errors.OUT_OF_ORDER_SEQUENCE_NUMBER;
            }
        } else if (!closed) {
            refused.put(
                    partition,
                    new Refused(
                            batch,
                            topicIds.apply(partition.topic()),
                            clockMs.getAsLong(),
                            error == Errors.UNKNOWN_PRODUCER_ID));
            if (refused.size() > ENTRIES_MAX || !lease.tryHold((long) refused.size() * ENTRY_BYTES)) {
                refused.remove(refused.keySet().iterator().next());
                hasEvicted = true;
            }
        }
        return error == Errors.UNKNOWN_PRODUCER_ID ? Errors.NOT_LEADER_OR_FOLLOWER : error;
    }

    @Override
    public synchronized void close() {
        closed = true;
        refused.clear();
        lease.release();
    }
}
