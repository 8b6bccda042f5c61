// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.clients;

import com.google.protobuf.UnsafeByteOperations;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.WireIds;
import io.tidemark.engine.request.transaction.TransactionRequests;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.engine.runtime.coordinator.TransactionTopic;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.RecordBatch;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimCoordinators;
import io.tidemark.simulator.simulation.cluster.SimWrite;
import io.tidemark.v1.AbortTransactionRequest;
import io.tidemark.v1.AbortTransactionResponse;
import io.tidemark.v1.Acks;
import io.tidemark.v1.AddToTransactionRequest;
import io.tidemark.v1.AddToTransactionResponse;
import io.tidemark.v1.CommitOffsetsRequest;
import io.tidemark.v1.CommitOffsetsResponse;
import io.tidemark.v1.EndTransactionRequest;
import io.tidemark.v1.EndTransactionResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchOffsetsRequest;
import io.tidemark.v1.FetchOffsetsResponse;
import io.tidemark.v1.InitTransactionsRequest;
import io.tidemark.v1.InitTransactionsResponse;
import io.tidemark.v1.OffsetToCommit;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ProduceResponse;
import io.tidemark.v1.ProducerEpoch;
import io.tidemark.v1.TopicPartitions;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The requests of one transactional id, which is also the name of its group. */
record TransactionApi(SimClient client, String id, boolean isVersion2) {
    private static final int WRITE_TIMEOUT_MS = 2_000;

    Calls.Request<InitTransactionsResponse> init(int timeoutMs, @Nullable ProducerEpoch previous) {
        InitTransactionsRequest.Builder builder =
                InitTransactionsRequest.newBuilder().setTransactionalId(id).setTransactionTimeoutMs(timeoutMs);
        InitTransactionsRequest request = (previous == null ? builder : builder.setProducer(previous)).build();
        return toCoordinator(
                (requests, context) -> requests.init(context, request), InitTransactionsResponse::getError);
    }

    /** Version 1 only. */
    Calls.Request<AddToTransactionResponse> add(
            ProducerEpoch producer, List<PartitionKey> partitions, boolean addsGroup) {
        AddToTransactionRequest.Builder builder =
                AddToTransactionRequest.newBuilder().setTransactionalId(id).setProducer(producer);
        partitions.forEach(key -> builder.addPartitions(named(key)));
        AddToTransactionRequest request = (addsGroup ? builder.setGroupId(id) : builder).build();
        return toCoordinator((requests, context) -> requests.add(context, request), AddToTransactionResponse::getError);
    }

    Calls.Request<EndTransactionResponse> end(ProducerEpoch producer, boolean commits) {
        EndTransactionRequest request = EndTransactionRequest.newBuilder()
                .setTransactionalId(id)
                .setProducer(producer)
                .setCommit(commits)
                .build();
        return toCoordinator(
                (requests, context) ->
                        isVersion2 ? requests.end(context, request) : requests.endKeepingEpoch(context, request, true),
                EndTransactionResponse::getError);
    }

    /** An operator's abort, which any broker serves. */
    Calls.Service<AbortTransactionResponse> abort() {
        AbortTransactionRequest request =
                AbortTransactionRequest.newBuilder().setTransactionalId(id).build();
        return (broker, context, respond) ->
                broker.coordinators().reply(broker.coordinators().transactions().abort(context, request), respond);
    }

    /** Writes a batch as it is: transactional if it has the flag. */
    Calls.Service<ProduceResponse> write(PartitionKey key, ByteBuffer batch) {
        ProduceRequest.Builder request = ProduceRequest.newBuilder()
                .setTopicId(WireIds.toWire(key.topicId()))
                .setPartition(key.partition())
                .setAcks(Acks.ACKS_ALL)
                .setTimeoutMs(WRITE_TIMEOUT_MS);
        if (RecordBatch.isTransactional(batch)) {
            request.setTransactionalId(id).setPartitionAdded(!isVersion2);
        }
        // The leader writes into the bytes that it is given.
        return (broker, context, respond) -> broker.requests()
                .produce()
                .produce(
                        context,
                        request.setBatch(UnsafeByteOperations.unsafeWrap(SimWrite.copy(batch)))
                                .build(),
                        () -> {},
                        response -> respond.accept(excused(broker, key, response)));
    }

    /** A deposed leader checks sequences against a log that is out of date. Only the current one's refusal is a finding. */
    private ProduceResponse excused(SimBroker broker, PartitionKey key, ProduceResponse response) {
        ErrorCode error = response.getError();
        if (error != ErrorCode.ERROR_CODE_OUT_OF_ORDER_SEQUENCE && error != ErrorCode.ERROR_CODE_UNKNOWN_PRODUCER_ID) {
            return response;
        }
        PartitionImage current = client.stage().quorum().image().partition(key);
        ReplicaState state = broker.stateOf(key);
        if (current != null && state != null && state.leaderEpoch() == current.leaderEpoch()) {
            return response;
        }
        client.world().reached("deposed leader refuses a sequence");
        return response.toBuilder()
                .setError(ErrorCode.ERROR_CODE_NOT_LEADER_OR_FOLLOWER)
                .build();
    }

    /** Commits an offset of the ledger's partition. */
    Calls.Request<ErrorCode> commitOffset(ProducerEpoch producer, PartitionKey ledger, long offset) {
        CommitOffsetsRequest request = CommitOffsetsRequest.newBuilder()
                .setGroupId(id)
                .addOffsets(OffsetToCommit.newBuilder()
                        .setTopic(TransactionJournal.LEDGER)
                        .setOffset(offset))
                .build();
        Calls.Service<ErrorCode> service = (broker, context, respond) -> {
            SimCoordinators coordinators = broker.coordinators();
            coordinators.reply(
                    isVersion2
                            ? coordinators
                                    .groups()
                                    .commitOffsetsInTransaction(
                                            context, id, producer.getProducerId(), producer.getEpoch(), request)
                                    .thenApply(CommitOffsetsResponse::getError)
                            : coordinators.commitAddedOffset(context, id, producer, ledger, offset),
                    respond);
        };
        return new Calls.Request<>(this::groupPartition, service, error -> error);
    }

    Calls.Request<FetchOffsetsResponse> fetchOffset() {
        FetchOffsetsRequest request = FetchOffsetsRequest.newBuilder()
                .setGroupId(id)
                .addTopics(TopicPartitions.newBuilder()
                        .setTopic(TransactionJournal.LEDGER)
                        .addPartitions(0))
                .build();
        return new Calls.Request<>(
                this::groupPartition,
                (broker, context, respond) -> broker.coordinators()
                        .reply(broker.coordinators().groups().fetchOffsets(context, request), respond),
                response -> response.getOffsetsCount() == 0
                        ? response.getError()
                        : response.getOffsets(0).getError());
    }

    /** Adds a line to the trace of a replay. */
    void say(Supplier<String> line) {
        if (client.world().isVerbose()) {
            client.world().say(id + " " + line.get());
        }
    }

    /** The offset in a successful response; 0 if the group has none. */
    static long offsetOf(FetchOffsetsResponse response) {
        return Math.max(0, response.getOffsets(0).getOffset());
    }

    private <R> Calls.Request<R> toCoordinator(
            BiFunction<TransactionRequests, RequestContext, CompletionStage<R>> operation,
            Function<R, ErrorCode> error) {
        return new Calls.Request<>(
                () -> TransactionTopic.partitionOf(client.view(), id),
                (broker, context, respond) -> broker.coordinators()
                        .reply(operation.apply(broker.coordinators().transactions(), context), respond),
                error);
    }

    private @Nullable PartitionKey groupPartition() {
        TopicImage topic = client.topic(OffsetsTopic.NAME);
        return topic == null
                ? null
                : new PartitionKey(
                        topic.topicId(),
                        OffsetsTopic.partitionOf(id, topic.partitions().size()));
    }

    private static TopicPartitions named(PartitionKey key) {
        return TopicPartitions.newBuilder()
                .setTopicId(WireIds.toWire(key.topicId()))
                .addPartitions(key.partition())
                .build();
    }
}
