// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.producer;

import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.ConsumerGroupMetadata;
import io.tidemark.client.consumer.CoordinatorCalls;
import io.tidemark.client.consumer.CoordinatorCalls.Question;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.metadata.AnyNodeCalls.Answer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClientKeys;
import io.tidemark.client.metadata.ClusterMetadata;
import io.tidemark.client.metadata.Connections;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.v1.CommitOffsetsRequest;
import io.tidemark.v1.CommitOffsetsResponse;
import io.tidemark.v1.CommitTransactionOffsetsRequest;
import io.tidemark.v1.EndTransactionRequest;
import io.tidemark.v1.EndTransactionResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.InitTransactionsRequest;
import io.tidemark.v1.InitTransactionsResponse;
import io.tidemark.v1.OffsetToCommit;
import io.tidemark.v1.PartitionCommit;
import io.tidemark.v1.ProducerEpoch;
import io.tidemark.v1.TransactionServiceGrpc;
import io.tidemark.wire.ErrorMessages;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One transactional id's blocking requests to the coordinators. Each is retried until its deadline. Not thread-safe. */
final class TransactionCalls {
    /** Bounds the cache of group coordinators. */
    private static final int GROUPS_MAX = 100;

    private final String transactionalId;
    private final int transactionTimeoutMs;
    private final ClusterMetadata metadata;
    private final Connections connections;
    private final CoordinatorCalls coordinator;
    private final Map<String, CoordinatorCalls> groups = new HashMap<>();

    TransactionCalls(ClientConfig config, ClusterMetadata metadata, Connections connections) {
        this.transactionalId = config.get(ClientKeys.TRANSACTIONAL_ID);
        this.transactionTimeoutMs = config.get(ClientKeys.TRANSACTION_TIMEOUT_MS);
        this.metadata = metadata;
        this.connections = connections;
        this.coordinator = CoordinatorCalls.ofTransactionalId(transactionalId, metadata, connections);
    }

    /** Aborts the open transaction and returns the next epoch. With a {@code previous} one, it never fences another producer. */
    ProducerEpoch init(@Nullable ProducerEpoch previous, long deadlineMs) {
        InitTransactionsRequest.Builder request = InitTransactionsRequest.newBuilder()
                .setTransactionalId(transactionalId)
                .setTransactionTimeoutMs(transactionTimeoutMs);
        if (previous != null) {
            request.setProducer(previous);
        }
        String what = "initialize transactional id " + transactionalId;
        InitTransactionsResponse response = coordinator
                .ask(
                        new Question<>(
                                what,
                                TransactionServiceGrpc.getInitTransactionsMethod(),
                                leaderEpoch -> request.build(),
                                InitTransactionsResponse::getError,
                                InitTransactionsResponse::getCoordinator),
                        remainingMs(deadlineMs))
                .value();
        check(what, response.getError(), response.getErrorMessage(), Outcome.NOT_WRITTEN);
        return response.getProducer();
    }

    /** Returns the next epoch. A failure has the outcome {@code UNKNOWN} if an attempt of this call may have been applied. */
    ProducerEpoch end(ProducerEpoch producer, boolean commit, long deadlineMs) {
        EndTransactionRequest request = EndTransactionRequest.newBuilder()
                .setTransactionalId(transactionalId)
                .setProducer(producer)
                .setCommit(commit)
                .build();
        String what = (commit ? "commit" : "abort") + " the transaction of " + transactionalId;
        Answer<EndTransactionResponse> answer = coordinator.ask(
                new Question<>(
                        what,
                        TransactionServiceGrpc.getEndTransactionMethod(),
                        leaderEpoch -> request,
                        EndTransactionResponse::getError,
                        EndTransactionResponse::getCoordinator),
                remainingMs(deadlineMs));
        EndTransactionResponse response = answer.value();
        check(
                what,
                response.getError(),
                response.getErrorMessage(),
                answer.isRepetition() ? Outcome.UNKNOWN : Outcome.NOT_WRITTEN);
        return response.getProducer();
    }

    void commitOffsets(
            ProducerEpoch producer,
            ConsumerGroupMetadata member,
            Map<TopicPartition, OffsetAndMetadata> offsets,
            long deadlineMs) {
        CommitTransactionOffsetsRequest request = CommitTransactionOffsetsRequest.newBuilder()
                .setTransactionalId(transactionalId)
                .setProducer(producer)
                .setCommit(toRequest(member, offsets))
                .build();
        if (groups.size() >= GROUPS_MAX) {
            groups.clear();
        }
        String what = "commit offsets of group " + member.groupId();
        CommitOffsetsResponse response = groups.computeIfAbsent(
                        member.groupId(), id -> new CoordinatorCalls(id, metadata, connections))
                .ask(
                        new Question<>(
                                what,
                                TransactionServiceGrpc.getCommitTransactionOffsetsMethod(),
                                leaderEpoch -> request,
                                CommitOffsetsResponse::getError,
                                CommitOffsetsResponse::getCoordinator),
                        remainingMs(deadlineMs))
                .value();
        check(what, response.getError(), response.getErrorMessage(), Outcome.NOT_WRITTEN);
        for (PartitionCommit each : response.getPartitionsList()) {
            String where = what + " for " + each.getTopic() + "-" + each.getPartition();
            check(where, each.getError(), each.getErrorMessage(), Outcome.NOT_WRITTEN);
        }
    }

    private static CommitOffsetsRequest toRequest(
            ConsumerGroupMetadata member, Map<TopicPartition, OffsetAndMetadata> offsets) {
        CommitOffsetsRequest.Builder request = CommitOffsetsRequest.newBuilder()
                .setGroupId(member.groupId())
                .setMemberId(member.memberId())
                .setMemberEpoch(Math.max(0, member.generationId()));
        offsets.forEach((partition, offset) -> {
            OffsetToCommit.Builder wire = request.addOffsetsBuilder()
                    .setTopic(partition.topic())
                    .setPartition(partition.partition())
                    .setOffset(offset.offset())
                    .setMetadata(offset.metadata());
            offset.leaderEpoch().ifPresent(wire::setLeaderEpoch);
        });
        return request.build();
    }

    private static long remainingMs(long deadlineMs) {
        return Math.max(0, deadlineMs - MonotonicClock.nowMs());
    }

    private static void check(String what, ErrorCode error, String message, Outcome outcome) {
        if (error != ErrorCode.ERROR_CODE_UNSPECIFIED) {
            throw new TidemarkException(error, what + ": " + ErrorMessages.of(error, message), outcome);
        }
    }
}
