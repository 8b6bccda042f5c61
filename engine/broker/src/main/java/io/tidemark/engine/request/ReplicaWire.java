// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.FetchInput;
import io.tidemark.engine.replication.FetchReply;
import io.tidemark.engine.replication.ProducerStates;
import io.tidemark.engine.replication.ProducerTransaction;
import io.tidemark.engine.replication.ReplicaLife;
import io.tidemark.engine.runtime.PartitionFetch;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.RememberedBatch;
import io.tidemark.v1.RememberedProducer;
import io.tidemark.v1.ReplicaFetchPartition;
import io.tidemark.v1.ReplicaFetchedPartition;
import io.tidemark.wire.FieldBytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Converts replica fetch requests and responses to and from their wire format. */
public final class ReplicaWire {
    private ReplicaWire() {}

    /** A follower's fetch as it is sent. */
    public static ReplicaFetchPartition toWire(PartitionFetch wanted, int maxBytes) {
        Effect.SendFetch fetch = wanted.fetch();
        ReplicaFetchPartition.Builder partition = ReplicaFetchPartition.newBuilder()
                .setTopicId(WireIds.toWire(wanted.key().topicId()))
                .setPartition(wanted.key().partition())
                .setCurrentLeaderEpoch(fetch.leaderEpoch())
                .setFetchOffset(fetch.fetchOffset())
                .setFlushedOffset(fetch.flushedOffset())
                .setLogStartOffset(fetch.logStartOffset())
                .setHighWatermark(fetch.highWatermark())
                .setWantsProducers(fetch.wantsProducers())
                .setHasReaders(fetch.hasReaders())
                .setArrivalFloorMs(fetch.arrivalFloorMs())
                .setMaxBytes(maxBytes)
                .setFetchId(fetch.fetchId());
        fetch.lastFetchedEpoch().ifPresent(partition::setLastFetchedEpoch);
        return partition.build();
    }

    static FetchInput toInput(long token, ReplicaFetchPartition wanted, ReplicaLife replica, long deadlineMs) {
        return new FetchInput.Follower(
                token,
                replica,
                wanted.getCurrentLeaderEpoch(),
                wanted.getFetchOffset(),
                wanted.getFlushedOffset(),
                wanted.hasLastFetchedEpoch() ? OptionalInt.of(wanted.getLastFetchedEpoch()) : OptionalInt.empty(),
                wanted.getLogStartOffset(),
                wanted.getHighWatermark(),
                wanted.getWantsProducers(),
                wanted.getHasReaders(),
                wanted.getMaxBytes(),
                deadlineMs,
                wanted.getArrivalFloorMs());
    }

    /** Null when the topic id has not 16 bytes. */
    public static @Nullable PartitionKey keyOf(ReplicaFetchPartition wanted) {
        UUID topicId = WireIds.fromWire(wanted.getTopicId());
        return topicId == null ? null : new PartitionKey(topicId, wanted.getPartition());
    }

    /** Null when the topic id has not 16 bytes. */
    public static @Nullable PartitionKey keyOf(ReplicaFetchedPartition answer) {
        UUID topicId = WireIds.fromWire(answer.getTopicId());
        return topicId == null ? null : new PartitionKey(topicId, answer.getPartition());
    }

    /** A leader's response as the follower's core takes it; the batches are not copied. */
    public static FetchReply toReply(ReplicaFetchedPartition answer) {
        return toReply(answer, FieldBytes.inPlace(answer.getBatches()));
    }

    /** As {@link #toReply(ReplicaFetchedPartition)}, with batches that travelled beside the message. */
    public static FetchReply toReply(ReplicaFetchedPartition answer, ByteBuffer batches) {
        FetchReply.Diverging diverging = answer.hasDivergingEpoch()
                ? new FetchReply.Diverging(
                        answer.getDivergingEpoch().getLeaderEpoch(),
                        answer.getDivergingEpoch().getEndOffset())
                : null;
        return new FetchReply(
                answer.getFetchId(),
                ErrorCodes.fromWire(answer.getError()),
                answer.getLeaderEpoch(),
                answer.getHighWatermark(),
                answer.getLogStartOffset(),
                answer.getLogEndOffset(),
                diverging,
                fromWire(answer.getProducersList()),
                batches,
                answer.getArrivalStampsList(),
                answer.getArrivalFloorMs(),
                answer.getDigests().asReadOnlyByteBuffer());
    }

    static RememberedProducer toWire(ProducerStates.Snapshot producer) {
        RememberedProducer.Builder known = RememberedProducer.newBuilder()
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.producerEpoch());
        for (ProducerStates.Batch batch : producer.batches()) {
            known.addBatches(RememberedBatch.newBuilder()
                    .setFirstSequence(batch.firstSequence())
                    .setLastSequence(batch.lastSequence())
                    .setBaseOffset(batch.baseOffset()));
        }
        if (producer.lastArrivalMs() >= 0) {
            known.setLastArrivalMs(producer.lastArrivalMs());
        }
        if (producer.lastTimestampMs() >= 0) {
            known.setLastTimestampMs(producer.lastTimestampMs());
        }
        ProducerTransaction transaction = producer.transaction();
        if (transaction.isOpen()) {
            known.setOpenOffset(transaction.openOffset());
        }
        if (transaction.markerNumber() >= 0) {
            known.setMarkerNumber(transaction.markerNumber()).setMarkerOffset(transaction.markerOffset());
        }
        return known.build();
    }

    private static List<ProducerStates.Snapshot> fromWire(List<RememberedProducer> producers) {
        List<ProducerStates.Snapshot> snapshots = new ArrayList<>(producers.size());
        for (RememberedProducer producer : producers) {
            List<ProducerStates.Batch> batches = producer.getBatchesList().stream()
                    .map(batch -> new ProducerStates.Batch(
                            batch.getFirstSequence(), batch.getLastSequence(), batch.getBaseOffset()))
                    .toList();
            snapshots.add(new ProducerStates.Snapshot(
                    producer.getProducerId(),
                    (short) producer.getProducerEpoch(),
                    batches,
                    producer.hasLastArrivalMs() ? producer.getLastArrivalMs() : -1,
                    producer.hasLastTimestampMs() ? producer.getLastTimestampMs() : -1,
                    new ProducerTransaction(
                            producer.hasOpenOffset() ? producer.getOpenOffset() : -1,
                            producer.hasMarkerNumber() ? producer.getMarkerNumber() : -1,
                            producer.hasMarkerNumber() ? producer.getMarkerOffset() : -1)));
        }
        return List.copyOf(snapshots);
    }
}
