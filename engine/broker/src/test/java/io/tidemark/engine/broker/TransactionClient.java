// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_CONCURRENT_TRANSACTIONS;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_COORDINATOR_LOADING;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_COORDINATOR_NOT_AVAILABLE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_LEADER_NOT_AVAILABLE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_NOT_COORDINATOR;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_NOT_ENOUGH_REPLICAS;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_NOT_ENOUGH_REPLICAS_AFTER_APPEND;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_NOT_LEADER_OR_FOLLOWER;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.engine.runtime.coordinator.TransactionTopic;
import io.tidemark.engine.transaction.Participants;
import io.tidemark.engine.transaction.TransactionRequest;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.AbortTransactionRequest;
import io.tidemark.v1.AbortTransactionResponse;
import io.tidemark.v1.Acks;
import io.tidemark.v1.CommitOffsetsRequest;
import io.tidemark.v1.CommitOffsetsResponse;
import io.tidemark.v1.CommitTransactionOffsetsRequest;
import io.tidemark.v1.EndTransactionRequest;
import io.tidemark.v1.EndTransactionResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FindCoordinatorResponse;
import io.tidemark.v1.FindTransactionCoordinatorRequest;
import io.tidemark.v1.InitTransactionsRequest;
import io.tidemark.v1.InitTransactionsResponse;
import io.tidemark.v1.OffsetToCommit;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ProduceResponse;
import io.tidemark.v1.ProduceServiceGrpc;
import io.tidemark.v1.ProducerEpoch;
import io.tidemark.v1.TransactionResult;
import io.tidemark.v1.TransactionServiceGrpc;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;

/** One transactional producer over plain gRPC. Each call is repeated at the current leader until it has a final result. */
final class TransactionClient {
    private static final Set<ErrorCode> RETRIABLE = Set.of(
            ERROR_CODE_NOT_COORDINATOR,
            ERROR_CODE_COORDINATOR_LOADING,
            ERROR_CODE_COORDINATOR_NOT_AVAILABLE,
            ERROR_CODE_CONCURRENT_TRANSACTIONS,
            ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION,
            ERROR_CODE_NOT_LEADER_OR_FOLLOWER,
            ERROR_CODE_LEADER_NOT_AVAILABLE,
            ERROR_CODE_NOT_ENOUGH_REPLICAS,
            ERROR_CODE_NOT_ENOUGH_REPLICAS_AFTER_APPEND,
            ERROR_CODE_REQUEST_TIMED_OUT);

    private final LocalBrokers brokers;
    private final ClusterClient client;
    private final String id;
    private final Map<String, Integer> sequences = new HashMap<>();
    private ProducerEpoch producer;

    TransactionClient(LocalBrokers brokers, ClusterClient client, String id) {
        this.brokers = brokers;
        this.client = client;
        this.id = id;
        var find = FindTransactionCoordinatorRequest.newBuilder()
                .setTransactionalId(id)
                .build();
        ask(() -> 1, node -> stub(node).findTransactionCoordinator(find), FindCoordinatorResponse::getError);
        var init = InitTransactionsRequest.newBuilder()
                .setTransactionalId(id)
                .setTransactionTimeoutMs(600_000)
                .build();
        InitTransactionsResponse started =
                ask(this::coordinator, node -> stub(node).initTransactions(init), InitTransactionsResponse::getError);
        assertThat(started.getError()).isEqualTo(ERROR_CODE_UNSPECIFIED);
        producer = started.getProducer();
    }

    ProducerEpoch producer() {
        return producer;
    }

    int coordinator() {
        ClusterImage image = brokers.quorum().image();
        PartitionKey key = TransactionTopic.partitionOf(image, id);
        return key == null ? -1 : Objects.requireNonNull(image.partition(key)).leader();
    }

    /** Writes to partition 0. */
    void write(String topic, String value) {
        write(topic, value, false);
    }

    /** Adds partition 0 and writes to it, in protocol version 1. */
    void addAndWrite(String topic, String value) {
        add(topic);
        write(topic, value, true);
    }

    void add(String topic) {
        UUID topicId =
                Objects.requireNonNull(brokers.quorum().image().topic(topic)).topicId();
        succeed(new TransactionRequest.Add(
                id, producer, List.of(Participants.of(new PartitionKey(topicId, 0))), "connection"));
    }

    void endKeepingEpoch(boolean commit) {
        succeed(new TransactionRequest.End(id, producer, commit, "connection", true));
    }

    void succeed(TransactionRequest request) {
        TransactionResult result =
                ask(this::coordinator, node -> submit(brokers, node, request).join(), TransactionResult::getError);
        assertThat(result.getError()).as(result.getErrorMessage()).isEqualTo(ERROR_CODE_UNSPECIFIED);
    }

    static CompletableFuture<TransactionResult> submit(LocalBrokers brokers, int node, TransactionRequest request) {
        CompletableFuture<TransactionResult> result = new CompletableFuture<>();
        brokers.role(node).transactions().host().request("", request, result::complete);
        return result;
    }

    private void write(String topic, String value, boolean isAdded) {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        builder.producer(
                producer.getProducerId(), (short) producer.getEpoch(), sequences.merge(topic, 1, Integer::sum) - 1);
        builder.append(1_000, (byte[]) null, ByteString.copyFromUtf8(value).toByteArray(), List.of());
        ByteBuffer batch = builder.build(0, 0);
        RecordBatch.setTransactional(batch, true);
        ProduceRequest request = ProduceRequest.newBuilder()
                .setTopic(topic)
                .setTransactionalId(id)
                .setPartitionAdded(isAdded)
                .setAcks(Acks.ACKS_ALL)
                .setTimeoutMs(10_000)
                .setBatch(ByteString.copyFrom(batch))
                .build();
        ProduceResponse response = ask(
                () -> leaderOf(topic),
                node -> ProduceServiceGrpc.newBlockingStub(client.channel(node))
                        .withDeadlineAfter(20, TimeUnit.SECONDS)
                        .produce(request),
                ProduceResponse::getError);
        assertThat(response.getError()).as(response.getErrorMessage()).isEqualTo(ERROR_CODE_UNSPECIFIED);
    }

    /** The offsets topic must exist and have one partition. */
    void commitOffset(String groupId, String topic, long offset) {
        var request = CommitTransactionOffsetsRequest.newBuilder()
                .setTransactionalId(id)
                .setProducer(producer)
                .setCommit(CommitOffsetsRequest.newBuilder()
                        .setGroupId(groupId)
                        .addOffsets(OffsetToCommit.newBuilder().setTopic(topic).setOffset(offset)))
                .build();
        CommitOffsetsResponse response = ask(
                () -> leaderOf(OffsetsTopic.NAME),
                node -> stub(node).commitTransactionOffsets(request),
                CommitOffsetsResponse::getError);
        assertThat(response.getError()).as(response.getErrorMessage()).isEqualTo(ERROR_CODE_UNSPECIFIED);
    }

    /** Sends an offset to one node in the name of a member that has not joined there. */
    ErrorCode commitOffsetAsMember(int node, String groupId, String topic) {
        var request = CommitTransactionOffsetsRequest.newBuilder()
                .setTransactionalId(id)
                .setProducer(producer)
                .setCommit(CommitOffsetsRequest.newBuilder()
                        .setGroupId(groupId)
                        .setMemberId("newcomer")
                        .setMemberEpoch(1)
                        .addOffsets(OffsetToCommit.newBuilder().setTopic(topic)))
                .build();
        return stub(node).commitTransactionOffsets(request).getError();
    }

    ErrorCode end(boolean commit) {
        var request = EndTransactionRequest.newBuilder()
                .setTransactionalId(id)
                .setProducer(producer)
                .setCommit(commit)
                .build();
        EndTransactionResponse response =
                ask(this::coordinator, node -> stub(node).endTransaction(request), EndTransactionResponse::getError);
        if (response.getError() == ERROR_CODE_UNSPECIFIED) {
            producer = response.getProducer();
            sequences.clear();
        }
        return response.getError();
    }

    /** Aborts through a broker that is not the coordinator, naming only the producer. */
    ErrorCode abortAsOperator() {
        var request = AbortTransactionRequest.newBuilder().setProducer(producer).build();
        return ask(
                        () -> coordinator() % 3 + 1,
                        node -> stub(node).abortTransaction(request),
                        AbortTransactionResponse::getError)
                .getError();
    }

    int leaderOf(String topic) {
        TopicImage image = brokers.quorum().image().topic(topic);
        return image == null ? -1 : image.partitions().get(0).leader();
    }

    private TransactionServiceGrpc.TransactionServiceBlockingStub stub(int node) {
        return TransactionServiceGrpc.newBlockingStub(client.channel(node)).withDeadlineAfter(20, TimeUnit.SECONDS);
    }

    private static <R> R ask(IntSupplier where, IntFunction<R> call, Function<R, ErrorCode> errorOf) {
        List<R> result = new ArrayList<>();
        ClusterClient.await("a final result", () -> {
            int node = where.getAsInt();
            R response = node < 0 ? null : call.apply(node);
            return response != null && !RETRIABLE.contains(errorOf.apply(response)) && result.add(response);
        });
        return result.get(0);
    }
}
