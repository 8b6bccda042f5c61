// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.ProduceRequests;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.kafka.api.ClientConnection;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.kafka.api.KafkaEndpoints;
import io.tidemark.kafka.api.TransactionCalls;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.SiteMoves;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.rate.ExponentialBackoff;
import io.tidemark.record.BatchFault;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.Acks;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.InitProducerIdResponse;
import io.tidemark.v1.LeaderHint;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ProduceResponse;
import io.tidemark.v1.TopicState;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/** Produce, and InitProducerId without a transactional id. Thread-safe. */
final class ProduceApi {
    private static final int TIMEOUT_MAX_MS = 300_000;
    private static final int OPENING_WAIT_MS = 5_000;
    private static final ExponentialBackoff BACKOFF = new ExponentialBackoff(1, 64);
    /** Validation decompresses, so a small request can be much work. After this long, other connections get the thread. */
    private static final long TURN_MS = 20;

    /** Further errors of a response have only a code, so that a response cannot be much larger than its request. */
    private static final int MESSAGES_MAX = 64;

    /** From this version, a transactional write adds its partition to the transaction (KIP-890). */
    private static final int ADDS_PARTITION_VERSION = 12;

    private static final int RECORD_ERRORS_MAX = 1_000;

    /** A broker without ids soon returns a retriable error, since another broker may have some. */
    private static final long ID_WAIT_MS = 500;

    private static final InitProducerIdResponse NO_ID = InitProducerIdResponse.newBuilder()
            .setError(ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE)
            .build();

    private final int brokerId;
    private final DataPath path;
    private final Clock clock;
    private final ProduceRequests writes;
    private final KafkaEndpoints endpoints;

    ProduceApi(BrokerContext broker, KafkaEndpoints endpoints) {
        this.brokerId = broker.identity().brokerId();
        this.path = broker.dataPath();
        this.clock = broker.clock();
        this.writes = new ProduceRequests(path, broker.topicSettings(), broker.producerIds(), clock);
        this.endpoints = endpoints;
    }

    CompletableFuture<ProduceResponseData> produce(KafkaCall call, ProduceRequestData request) {
        Acks acks =
                switch (request.acks()) {
                    case 0 -> Acks.ACKS_NONE;
                    case 1 -> Acks.ACKS_LEADER;
                    default -> Acks.ACKS_ALL;
                };
        if (acks == Acks.ACKS_NONE) {
            call.omitResponse();
        }
        return new Submission(call, acks, Math.max(1, Math.min(TIMEOUT_MAX_MS, request.timeoutMs()))).start(request);
    }

    /** As in Kafka, a producer without a transactional id gets a new id even if it presents its old one. */
    CompletableFuture<InitProducerIdResponseData> initProducerId(KafkaCall call, InitProducerIdRequestData request) {
        if ((request.producerId() == -1) != (request.producerEpoch() == -1)) {
            throw path.authorizer().check(call.context(), Permission.CLUSTER_IDEMPOTENT_WRITE, Authorizer.CLUSTER)
                            == null
                    ? Errors.INVALID_REQUEST.exception("give both a producer id and its epoch, or neither")
                    : Errors.CLUSTER_AUTHORIZATION_FAILED.exception();
        }
        CompletableFuture<InitProducerIdResponse> allocated = new CompletableFuture<>();
        writes.initProducerId(call.context(), allocated::complete);
        if (!allocated.isDone()) {
            Future<?> unused = Calls.after(call, ID_WAIT_MS).thenRun(() -> allocated.complete(NO_ID));
        }
        return allocated.thenApply(id -> switch (id.getError()) {
            case ERROR_CODE_UNSPECIFIED ->
                new InitProducerIdResponseData()
                        .setProducerId(id.getProducerId())
                        .setProducerEpoch((short) id.getProducerEpoch());
            case ERROR_CODE_NOT_AUTHORIZED -> throw Errors.CLUSTER_AUTHORIZATION_FAILED.exception();
            default -> throw Errors.COORDINATOR_LOAD_IN_PROGRESS.exception();
        });
    }

    /** The engine keeps, and charges, the whole array of a batch. So only a batch that fills most of its frame stays there. */
    private static ByteString detach(ByteBuffer batch) {
        return batch.hasArray() && batch.remaining() > batch.array().length / 4 * 3
                ? UnsafeByteOperations.unsafeWrap(
                        batch.array(), batch.arrayOffset() + batch.position(), batch.remaining())
                : ByteString.copyFrom(batch.duplicate());
    }

    private @Nullable UUID topicId(String name) {
        return path.image().get().topicIds().get(name);
    }

    /** Those of another cluster count for a promoted topic. */
    private boolean hasOtherBrokers(String name) {
        ClusterImage image = path.image().get();
        TopicImage topic = image.topic(name);
        return image.brokers().size() > 1 || (topic != null && topic.status().getForksCount() > 0);
    }

    /**
     * Whether a switchover that clients follow is draining a topic of Kafka Streams. Streams stops at a policy violation, but after a
     * stale epoch it aborts its transaction and starts again from its group's offsets.
     */
    private boolean interruptsStreams(KafkaCall call, String name) {
        ClusterImage image = path.image().get();
        TopicImage topic = image.topic(name);
        return call.context().clientId().contains("-StreamThread-")
                && topic != null
                && topic.state() == TopicState.TOPIC_STATE_READ_ONLY
                && SiteMoves.awaitsSwitch(image, topic);
    }

    private static boolean isTransactional(ByteBuffer batch) {
        return batch.remaining() >= RecordBatch.HEADER_BYTES && RecordBatch.isTransactional(batch.slice());
    }

    private record Write(TopicPartition partition, ByteBuffer batch, PartitionProduceResponse result) {}

    /**
     * One Produce request. Kafka has no error for overload, so a batch that finds no room is submitted again until the
     * request's timeout. The connection starts nothing else meanwhile, which keeps the order.
     */
    private final class Submission {
        private final KafkaCall call;
        private final Acks acks;
        private final int timeoutMs;
        private final long startMs = clock.monotonicMs();
        private final RefusedSequences refused;
        private final boolean isLibrdkafka;
        private final Deque<Write> unsent = new ArrayDeque<>();
        private final ProduceResponseData response = new ProduceResponseData();
        private final CompletableFuture<ProduceResponseData> done = new CompletableFuture<>();
        private final AtomicInteger missing = new AtomicInteger(1);

        /**
         * Whether a batch that overtakes one at another broker could reorder acknowledged records. Clients that do not name their
         * software fail the overtaken batch, or never send to two leaders at once. They must not get a needless retry, in which
         * KafkaJS moves records to other partitions.
         */
        private final boolean mayReorder;

        private String transactionalId = "";
        private boolean hasValidAcks;
        private int errors;
        private int recordErrorsLeft = RECORD_ERRORS_MAX;
        private volatile Errors lastError = Errors.NONE;

        Submission(KafkaCall call, Acks acks, int timeoutMs) {
            this.call = call;
            this.acks = acks;
            this.timeoutMs = timeoutMs;
            this.mayReorder = ClientConnection.of(call).namesSoftware();
            this.isLibrdkafka = ClientConnection.of(call).isLibrdkafka();
            this.refused = call.connectionState(
                    RefusedSequences.class,
                    () -> new RefusedSequences(
                            path.memory()
                                    .open()
                                    .lease(
                                            call.context().peer(),
                                            path.authorizer().shareOf(call.context())),
                            clock::monotonicMs,
                            ProduceApi.this::topicId));
        }

        CompletableFuture<ProduceResponseData> start(ProduceRequestData request) {
            hasValidAcks = Math.abs(request.acks()) <= 1;
            for (var topic : request.topicData()) {
                String name = Calls.boundedName(topic.name());
                TopicProduceResponse results = new TopicProduceResponse().setName(topic.name());
                response.responses().add(results);
                for (var partition : topic.partitionData()) {
                    PartitionProduceResponse result = new PartitionProduceResponse().setIndex(partition.index());
                    results.partitionResponses().add(result);
                    ByteBuffer batch = partition.records() instanceof MemoryRecords records
                            ? records.buffer()
                            : ByteBuffer.allocate(0);
                    unsent.add(new Write(new TopicPartition(name, partition.index()), batch, result));
                }
            }
            if (unsent.stream().anyMatch(write -> isTransactional(write.batch()))) {
                transactionalId = TransactionCalls.requireWrite(call, path.authorizer(), request.transactionalId());
            }
            missing.addAndGet(unsent.size());
            submitAll(BACKOFF.firstMs());
            return done;
        }

        private void submitAll(long backOffMs) {
            long delayMs = backOffMs;
            long turnEndMs = clock.monotonicMs() + TURN_MS;
            while (!unsent.isEmpty()) {
                if (clock.monotonicMs() > turnEndMs || !submit(unsent.element())) {
                    long nextMs = BACKOFF.nextMs(delayMs);
                    watch(Calls.after(call, delayMs).thenRun(() -> submitAll(nextMs)));
                    return;
                }
                unsent.remove();
                delayMs = BACKOFF.firstMs();
            }
            call.overlap();
            countDown();
        }

        private void watch(CompletableFuture<?> step) {
            Future<?> unused = step.whenComplete((result, failure) -> {
                if (failure != null) {
                    done.completeExceptionally(failure);
                }
            });
        }

        /** Returns false if the batch has to be submitted again. The engine reports overload before it returns. */
        private boolean submit(Write write) {
            long leftMs = timeoutMs - (clock.monotonicMs() - startMs);
            // The callback must not keep the frame alive, so it refers to the parts of the write.
            TopicPartition partition = write.partition();
            PartitionProduceResponse result = write.result();
            RefusedSequences.Sequence sequence = RefusedSequences.Sequence.of(write.batch());
            // In place of a refused batch the engine gets none, so that it still reports a denied or missing partition
            // first.
            ApiError refusal = BatchErrors.refusal(write.batch(), call.version(), hasValidAcks);
            CompletableFuture<ProduceResponse> outcome = new CompletableFuture<>();
            ProduceRequest request = toEngine(write, leftMs, refusal == null);
            // In transaction version 2 each transaction starts at sequence 0, and an open one is never forgotten.
            boolean startsAtZero = !request.getTransactionalId().isEmpty() && !request.getPartitionAdded();
            IntPredicate mayResume = leaderEpoch -> sequence != null
                    && !startsAtZero
                    && refused.mayResume(
                            partition, sequence, mayReorder && leaderEpoch > 0 && hasOtherBrokers(partition.topic()));
            OptionalInt waiting =
                    leftMs > Math.max(0, timeoutMs - OPENING_WAIT_MS) ? OptionalInt.of(brokerId) : OptionalInt.empty();
            if (!writes.produceForKafka(call.context(), request, waiting, mayResume, outcome::complete)) {
                return false;
            }
            if (leftMs > 0 && outcome.isDone() && outcome.join().getError() == ErrorCode.ERROR_CODE_OVERLOADED) {
                return false;
            }
            ApiError malformed =
                    outcome.isDone() ? malformed(write, outcome.join().getError(), refusal) : null;
            boolean isTransactional = !request.getTransactionalId().isEmpty();
            watch(outcome.thenAccept(answer -> {
                Errors error = malformed != null
                        ? malformed.error()
                        : isTransactional
                                ? DataErrors.transactional(
                                        answer.getError(), call.version(), partition.topic(), startsAtZero)
                                : DataErrors.plain(answer.getError(), call.version(), partition.topic(), isLibrdkafka);
                // Clients retry this error in order, with fresh metadata.
                error = answer.getMoving() ? Errors.NOT_LEADER_OR_FOLLOWER : error;
                if (isTransactional && error == Errors.POLICY_VIOLATION && interruptsStreams(call, partition.topic())) {
                    error = Errors.INVALID_PRODUCER_EPOCH;
                }
                onOutcome(
                        sequence == null || startsAtZero ? error : refused.onOutcome(partition, sequence, error),
                        answer,
                        result,
                        malformed);
            }));
            return true;
        }

        /** A transactional batch is replicated before its response whatever its acks, or a commit could lose it. */
        private ProduceRequest toEngine(Write write, long leftMs, boolean withBatch) {
            ProduceRequest.Builder request = ProduceRequest.newBuilder()
                    .setTopic(write.partition().topic())
                    .setPartition(write.partition().partition())
                    .setAcks(acks)
                    .setTimeoutMs((int) Math.max(1, leftMs))
                    .setBatch(withBatch ? detach(write.batch()) : ByteString.EMPTY);
            if (withBatch && isTransactional(write.batch())) {
                request.setTransactionalId(transactionalId)
                        .setPartitionAdded(call.version() < ADDS_PARTITION_VERSION)
                        .setAcks(Acks.ACKS_ALL);
            }
            return request.build();
        }

        /** The error that replaces the engine's, if any. Also lists the records that the topic refuses (KIP-467). */
        private @Nullable ApiError malformed(Write write, ErrorCode code, @Nullable ApiError refusal) {
            String topic = write.partition().topic();
            boolean blamesRecords =
                    code == ErrorCode.ERROR_CODE_INVALID_RECORD || code == ErrorCode.ERROR_CODE_INVALID_TIMESTAMP;
            if (!blamesRecords || recordErrorsLeft == 0) {
                return BatchErrors.of(DataErrors.produce(code, call.version(), topic), write.batch(), refusal);
            }
            SortedMap<Integer, BatchFault> faults =
                    writes.recordFaults(call.context(), topic, write.batch(), recordErrorsLeft);
            recordErrorsLeft -= faults.size();
            faults.forEach((index, fault) -> write.result()
                    .recordErrors()
                    .add(new ProduceResponseData.BatchIndexAndErrorMessage()
                            .setBatchIndex(index)
                            .setBatchIndexErrorMessage(fault.message())));
            return faults.values().stream()
                    .filter(fault -> fault.kind() == BatchFault.Kind.INVALID_TIMESTAMP)
                    .map(fault -> new ApiError(Errors.INVALID_TIMESTAMP, fault.message()))
                    .findFirst()
                    .orElse(null);
        }

        private void onOutcome(
                Errors error, ProduceResponse answer, PartitionProduceResponse result, @Nullable ApiError malformed) {
            result.setErrorCode(error.code())
                    .setBaseOffset(answer.getBaseOffset())
                    .setLogAppendTimeMs(answer.hasLogAppendTimeMs() ? answer.getLogAppendTimeMs() : -1)
                    .setLogStartOffset(answer.getLogStartOffset());
            if (error != Errors.NONE) {
                explain(
                        error,
                        malformed == null
                                ? answer
                                : answer.toBuilder()
                                        .setErrorMessage(malformed.message())
                                        .build(),
                        result);
            }
            countDown();
        }

        private synchronized void explain(Errors error, ProduceResponse answer, PartitionProduceResponse result) {
            lastError = error;
            if (errors++ < MESSAGES_MAX) {
                result.setErrorMessage(answer.getErrorMessage());
            }
            LeaderHint hint = answer.getCurrentLeader();
            boolean hinted =
                    call.version() >= 10 && error == Errors.NOT_LEADER_OR_FOLLOWER && answer.hasCurrentLeader();
            Node leader = hinted ? endpoints.of(call).node(path.image().get(), hint.getLeaderId()) : null;
            if (leader == null) {
                return;
            }
            result.currentLeader().setLeaderId(leader.id()).setLeaderEpoch(hint.getLeaderEpoch());
            if (response.nodeEndpoints().find(leader.id()) == null) {
                response.nodeEndpoints()
                        .add(new ProduceResponseData.NodeEndpoint()
                                .setNodeId(leader.id())
                                .setHost(leader.host())
                                .setPort(leader.port())
                                .setRack(leader.rack()));
            }
        }

        private void countDown() {
            if (missing.decrementAndGet() > 0) {
                return;
            }
            if (acks == Acks.ACKS_NONE && lastError != Errors.NONE) {
                // Only a closed connection makes such a producer refresh its metadata.
                done.completeExceptionally(lastError.exception());
            } else {
                done.complete(response.setThrottleTimeMs(path.quotas().produce().throttleMs(call.context())));
            }
        }
    }
}
