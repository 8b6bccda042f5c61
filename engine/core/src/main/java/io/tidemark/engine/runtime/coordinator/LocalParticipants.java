// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_COORDINATOR_NOT_AVAILABLE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_REQUEST;

import io.tidemark.engine.group.GroupReply;
import io.tidemark.engine.group.GroupRequest;
import io.tidemark.engine.group.PendingOffsets;
import io.tidemark.engine.runtime.LedPartitions;
import io.tidemark.engine.transaction.Participants;
import io.tidemark.engine.transaction.Results;
import io.tidemark.engine.transaction.TransactionCoordinator;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.ProducerEpoch;
import io.tidemark.v1.TransactionMarker;
import io.tidemark.v1.TransactionParticipant;
import io.tidemark.v1.TransactionResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The partitions and groups that this broker leads, as participants of transactions. Thread-safe. */
record LocalParticipants(LedPartitions partitions, GroupHost groups, Supplier<ClusterImage> image) {
    /** Responds when the marker is committed. */
    void write(TransactionMarker marker, Consumer<TransactionResult> done) {
        ProducerEpoch producer = marker.getProducer();
        PartitionKey key = Participants.partition(marker.getParticipant());
        if (producer.getProducerId() < 0
                || producer.getEpoch() < 0
                || producer.getEpoch() > Short.MAX_VALUE
                || marker.getNumber() < 0
                || marker.getCommitTimeMs() < 0
                || !isParticipant(image.get(), marker.getParticipant())) {
            done.accept(Results.failed(
                    ERROR_CODE_INVALID_REQUEST, "the marker is malformed, or its partition is unknown here"));
        } else if (key == null) {
            GroupRequest end = new GroupRequest.EndTransaction(
                    marker.getParticipant().getGroupId(),
                    producer.getProducerId(),
                    marker.getNumber(),
                    marker.getCommit(),
                    marker.getCommitTimeMs());
            groups.request(
                    end,
                    reply -> done.accept(
                            reply instanceof GroupReply.Failed failed
                                    ? Results.failed(
                                            ERROR_CODE_COORDINATOR_NOT_AVAILABLE,
                                            failed.error().name())
                                    : Results.DONE));
        } else {
            partitions.writeMarker(
                    key, marker, TransactionCoordinator.WAIT_MS, error -> done.accept(Results.failed(error, "")));
        }
    }

    /** Whether it is a group, or a partition of a user's topic in the image. */
    static boolean isParticipant(ClusterImage image, TransactionParticipant participant) {
        PartitionKey key = Participants.partition(participant);
        TopicImage topic = key == null || image.partition(key) == null
                ? null
                : image.topics().get(key.topicId());
        return participant.hasGroupId()
                || (topic != null
                        && !topic.isDeleted()
                        && !topic.name().equals(OffsetsTopic.NAME)
                        && !topic.name().equals(TransactionTopic.NAME));
    }

    /** For each open transaction, a marker that would abort it, and has no effect once its real marker has arrived. */
    CompletionStage<List<TransactionMarker>> open() {
        return partitions.open().thenCombine(groups.committed(), (byPartition, coordinators) -> {
            List<TransactionMarker> open = new ArrayList<>();
            byPartition.forEach((key, transactions) -> transactions.forEach(each -> open.add(abort(
                    Participants.of(key), each.producerId(), each.producerEpoch(), each.lastMarkerNumber() + 1))));
            coordinators.forEach(all -> all.byId()
                    .forEach((groupId, group) -> group.pending().values().forEach(pending -> {
                        PendingOffsets.Transaction each = pending.transaction();
                        open.add(abort(
                                Participants.ofGroup(groupId), each.producerId(), each.producerEpoch(), each.number()));
                    })));
            return open;
        });
    }

    private static TransactionMarker abort(
            TransactionParticipant participant, long producerId, int epoch, long number) {
        return TransactionMarker.newBuilder()
                .setParticipant(participant)
                .setProducer(
                        ProducerEpoch.newBuilder().setProducerId(producerId).setEpoch(epoch))
                .setNumber(number)
                .build();
    }
}
