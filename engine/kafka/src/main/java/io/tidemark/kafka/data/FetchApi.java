// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import com.google.protobuf.ByteString;
import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.broker.KafkaSettings;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.FetchRequests;
import io.tidemark.engine.request.LentResponse;
import io.tidemark.engine.request.PartitionRef;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.Responder;
import io.tidemark.engine.request.TopicAccess;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.kafka.api.KafkaEndpoints;
import io.tidemark.kafka.api.KafkaIds;
import io.tidemark.kafka.api.LentRecords;
import io.tidemark.kafka.api.StoredBatches;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FormerIds;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.record.Batches;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchPartition;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.Isolation;
import io.tidemark.v1.LeaderHint;
import io.tidemark.v1.TopicState;
import io.tidemark.wire.OffsetGaps;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fetch, without sessions; {@link SessionFetchApi} adds those. Clients get the stored batches and skip the aborted ones themselves. Thread-safe. */
final class FetchApi {
    private static final Logger LOG = LoggerFactory.getLogger(FetchApi.class);
    static final int WAIT_MAX_MS = 60_000;

    /** A response is one send buffer, and a larger one would not come from the buffer pool. */
    private static final int RESPONSE_MAX_BYTES = 8 << 20;

    /** The replica id with which kafka-replica-verification reads every replica. */
    private static final int DEBUGGING_REPLICA_ID = -2;

    private static final long PAUSE_MS = 100;
    private static final long LEASE_POLL_MS = 50;
    private static final long LEASE_WAIT_MAX_MS = 20_000;

    private final DataPath path;
    private final FetchRequests fetches;
    private final TopicAccess topics;
    private final KafkaEndpoints endpoints;
    private final Clock clock;
    private final int brokerId;
    private final long leaseMs;
    private final int responseMaxBytes;
    private final OffsetsTopicFetches offsetsTopic;
    private final FormerIds formerIds = new FormerIds();
    private final AtomicLong refusals = new AtomicLong();

    FetchApi(BrokerContext broker, KafkaSettings settings, KafkaEndpoints endpoints) {
        this.path = broker.dataPath();
        this.fetches = new FetchRequests(path);
        this.topics = new TopicAccess(path.image(), path.authorizer());
        this.endpoints = endpoints;
        this.clock = broker.clock();
        this.brokerId = broker.identity().brokerId();
        this.leaseMs = settings.leaseMs();
        this.responseMaxBytes = Math.min(RESPONSE_MAX_BYTES, KafkaSettings.fetchMaxBytes(broker.config()));
        this.offsetsTopic = new OffsetsTopicFetches(broker, fetches);
    }

    /** @param cancel returns the memory, for a caller that will not use the response; only for the connection's thread */
    record Reading(CompletableFuture<FetchResponseData> response, Runnable cancel) {}

    /** Reads the partitions that the request lists. */
    Reading read(KafkaCall call, FetchRequestData request) {
        Reads reads = new Reads(call, inspects(request));
        StoreReads stores = StoreReads.of(call);
        FetchRequest fetch = toEngine(call, request);
        if (stores != null && fetch.getPartitionsList().stream().anyMatch(this::isInGap)) {
            // Only the leader's connection knows of a rebuild that began there.
            fetch = fetch.toBuilder().clearRack().build();
        }
        return new Reading(
                reads.start(fetch).thenApply(response -> toKafka(call, request, response, stores)), reads::cancel);
    }

    /** Whether the request asks for this broker's replicas, even those that are followers. */
    static boolean inspects(FetchRequestData request) {
        return request.replicaId() == DEBUGGING_REPLICA_ID
                || request.replicaState().replicaId() == DEBUGGING_REPLICA_ID;
    }

    FetchSession.Watcher watcher(KafkaCall call) {
        RequestContext caller = call.context();
        KafkaEndpoints reachable = endpoints.of(call);
        return (topic, topicId, wanted, rack, ended) -> fetches.watch(
                caller,
                toEngine(Calls.boundedName(topic), localId(topicId, wanted), wanted),
                usableRack(reachable, rack),
                // Only readers at the high watermark are watched, and they need to learn of every move of it.
                Isolation.ISOLATION_READ_UNCOMMITTED,
                ended);
    }

    /** The engine fetches behind one request, usually one. Each replaces the one before, on the connection's thread. */
    private final class Reads {
        private final KafkaCall call;
        private final boolean inspects;
        private final long arrivalMs = clock.monotonicMs();
        private FetchRequests.Fetch current = () -> {};
        private boolean cancelled;

        Reads(KafkaCall call, boolean inspects) {
            this.call = call;
            this.inspects = inspects;
        }

        CompletableFuture<Fetched> start(FetchRequest request) {
            CompletableFuture<Fetched> first = read(request);
            call.onEnd(() -> current.close());
            return first.thenCompose(response -> {
                if (response.message().getPartitionsList().stream().anyMatch(FetchApi.this::isBeyondLogEnd)) {
                    return readWithFreshLease(request);
                }
                if (needsPause(response)) {
                    return Calls.after(call, PAUSE_MS).thenApply(paused -> response);
                }
                return call.version() < 12
                        ? crossGaps(new GapCrossing(), request, response, arrivalMs + request.getMaxWaitMs())
                        : CompletableFuture.completedFuture(response);
            });
        }

        void cancel() {
            cancelled = true;
            current.close();
        }

        private CompletableFuture<Fetched> read(FetchRequest request) {
            CompletableFuture<Fetched> response = new CompletableFuture<>();
            if (cancelled) {
                return response;
            }
            current.close();
            if (!inspects && offsetsTopic.translates(request)) {
                current = offsetsTopic.fetch(
                        call.context(),
                        request,
                        message -> response.complete(new Fetched(message, null)),
                        refusal -> response.complete(new Fetched(refuseAll(call, request, refusal), null)));
                return response;
            }
            Responder<LentResponse<FetchResponse>> out = new Responder<>() {
                @Override
                public void respond(LentResponse<FetchResponse> lent) {
                    response.complete(new Fetched(lent.message(), lent));
                }

                @Override
                public void fail(String reason, Refusal refusal) {
                    response.complete(new Fetched(refuseAll(call, request, refusal), null));
                }
            };
            current = inspects
                    ? fetches.inspect(call.context(), request, brokerId, out)
                    : fetches.borrow(call.context(), request, out);
            return response;
        }

        private CompletableFuture<Fetched> crossGaps(
                GapCrossing gaps, FetchRequest request, Fetched response, long deadlineMs) {
            FetchRequest next = gaps.next(request, response, (int) Math.max(0, deadlineMs - clock.monotonicMs()));
            if (next == null) {
                return CompletableFuture.completedFuture(gaps.finish(response));
            }
            return Calls.after(call, 0)
                    .thenCompose(resumed -> read(next))
                    .thenCompose(later -> crossGaps(gaps, next, later, deadlineMs));
        }

        /**
         * A client that sends no leader epoch may have its offset from a newer leader, and must not reset it then. A lease that
         * was requested after the fetch arrived proves that the image knows every such leader, so its epochs can stand in (R60).
         */
        private CompletableFuture<Fetched> readWithFreshLease(FetchRequest request) {
            return Calls.after(call, LEASE_POLL_MS).thenCompose(later -> {
                current.close();
                current = () -> {};
                // A broker uses nine tenths of a lease, counted from when it sent the heartbeat.
                if (path.directory().leaseEndMs() > arrivalMs + leaseMs - leaseMs / 10) {
                    return read(withLeaderEpochs(request));
                }
                return clock.monotonicMs() < arrivalMs + Math.min(leaseMs, LEASE_WAIT_MAX_MS)
                        ? readWithFreshLease(request)
                        : read(request);
            });
        }

        private FetchRequest withLeaderEpochs(FetchRequest request) {
            FetchRequest.Builder again = request.toBuilder().setMaxWaitMs(0);
            for (FetchPartition.Builder partition : again.getPartitionsBuilderList()) {
                PartitionRef wanted =
                        new PartitionRef(partition.getTopic(), partition.getTopicId(), partition.getPartition());
                PartitionKey key = topics.resolve(call.context(), Permission.TOPIC_READ, wanted)
                        .key();
                if (key != null && !partition.hasCurrentLeaderEpoch()) {
                    partition.setCurrentLeaderEpoch(topics.leaderOf(key).getLeaderEpoch());
                }
            }
            return again.build();
        }
    }

    private FetchResponse refuseAll(KafkaCall call, FetchRequest request, Refusal refusal) {
        // A Fetch response has no field for a message.
        if (Long.bitCount(refusals.incrementAndGet()) == 1) {
            LOG.warn("Refused a Kafka fetch from {}: {}", call.context().peer(), refusal.message());
        }
        FetchedPartition refused = FetchedPartition.newBuilder()
                .setError(refusal.error())
                .setHighWatermark(-1)
                .setLogStartOffset(-1)
                .build();
        return FetchResponse.newBuilder()
                .addAllPartitions(Collections.nCopies(request.getPartitionsCount(), refused))
                .build();
    }

    /** Clients repeat a fetch at once, which would be a busy loop during overload or a restore. */
    private static boolean needsPause(Fetched fetched) {
        FetchResponse response = fetched.message();
        return IntStream.range(0, response.getPartitionsCount()).noneMatch(fetched::hasBatches)
                && response.getPartitionsList().stream()
                        .anyMatch(partition -> partition.getError() == ErrorCode.ERROR_CODE_OVERLOADED
                                || partition.getError() == ErrorCode.ERROR_CODE_TOPIC_RESTORING);
    }

    private boolean isBeyondLogEnd(FetchedPartition partition) {
        return partition.getError() == ErrorCode.ERROR_CODE_OFFSET_NOT_AVAILABLE
                && partition.getCurrentLeader().getLeaderId() == brokerId;
    }

    private FetchRequest toEngine(KafkaCall call, FetchRequestData request) {
        // For the engine, a limit of 0 selects a default.
        FetchRequest.Builder fetch = FetchRequest.newBuilder()
                .setMaxWaitMs(request.minBytes() <= 0 ? 0 : Math.max(0, Math.min(WAIT_MAX_MS, request.maxWaitMs())))
                .setMinBytes(Math.max(1, request.minBytes()))
                .setMaxBytes(Math.max(1, Math.min(responseMaxBytes, request.maxBytes())));
        fetch.setRawBatches(true)
                .setIsolation(
                        Calls.readsCommitted(request.isolationLevel())
                                ? Isolation.ISOLATION_READ_COMMITTED
                                : Isolation.ISOLATION_READ_UNCOMMITTED);
        fetch.setRack(usableRack(endpoints.of(call), request.rackId()));
        for (var topic : request.topics()) {
            String name = Calls.boundedName(topic.topic());
            topic.partitions()
                    .forEach(wanted -> fetch.addPartitions(toEngine(name, localId(topic.topicId(), wanted), wanted)));
        }
        return fetch.build();
    }

    /** A promoted topic also serves the ids of its predecessors. Its leader epochs fence a reader that has not checked the fork. */
    private ByteString localId(Uuid topicId, FetchRequestData.FetchPartition wanted) {
        TopicImage successor = topicId.equals(Uuid.ZERO_UUID)
                ? null
                : formerIds.successor(
                        path.image().get(),
                        KafkaIds.fromKafka(topicId),
                        wanted.partition(),
                        wanted.currentLeaderEpoch());
        return KafkaIds.toWire(
                successor == null || successor.state() == TopicState.TOPIC_STATE_MIRROR
                        ? topicId
                        : KafkaIds.toKafka(successor.topicId()));
    }

    /** A client must not be sent to a broker that has no Kafka listener. */
    private String usableRack(KafkaEndpoints reachable, String rack) {
        return topics.brokersIn(rack).stream()
                        .allMatch(id -> reachable.node(path.image().get(), id) != null)
                ? rack
                : "";
    }

    private static FetchPartition toEngine(String topic, ByteString topicId, FetchRequestData.FetchPartition wanted) {
        FetchPartition.Builder partition = FetchPartition.newBuilder()
                .setTopic(topic)
                .setTopicId(topicId)
                .setPartition(wanted.partition())
                .setFetchOffset(wanted.fetchOffset())
                .setMaxBytes(Math.max(1, wanted.partitionMaxBytes()));
        if (wanted.currentLeaderEpoch() >= 0) {
            partition.setCurrentLeaderEpoch(wanted.currentLeaderEpoch());
        }
        return partition.build();
    }

    private FetchResponseData toKafka(
            KafkaCall call, FetchRequestData request, Fetched fetched, @Nullable StoreReads stores) {
        short version = call.version();
        boolean readsCommitted = Calls.readsCommitted(request.isolationLevel());
        FetchResponseData response =
                new FetchResponseData().setThrottleTimeMs(fetched.message().getThrottleTimeMs());
        int position = 0;
        for (var topic : request.topics()) {
            FetchableTopicResponse partitions =
                    new FetchableTopicResponse().setTopic(topic.topic()).setTopicId(topic.topicId());
            response.responses().add(partitions);
            for (var wanted : topic.partitions()) {
                LentRecords lent = fetched.lentRecords(position);
                FetchedPartition result = fetched.message().getPartitions(position++);
                Errors error = DataErrors.fetch(result.getError(), version);
                if (error == Errors.UNKNOWN_TOPIC_ID && isVisible(path, call, topic.topicId())) {
                    error = Errors.UNKNOWN_TOPIC_OR_PARTITION;
                }
                boolean epochError = error == Errors.FENCED_LEADER_EPOCH || error == Errors.UNKNOWN_LEADER_EPOCH;
                if (epochError && wanted.currentLeaderEpoch() < 0) {
                    error = Errors.NOT_LEADER_OR_FOLLOWER;
                }
                var reader = new EmptyBatches.Reader(
                        version, readsCommitted, wanted.fetchOffset(), wanted.partitionMaxBytes());
                PartitionData partition = partition(result, error)
                        .setPartitionIndex(wanted.partition())
                        .setRecords(
                                lent != null
                                        ? lent
                                        : new StoredBatches(EmptyBatches.toKafka(result.getBatches(), reader)));
                if (error == Errors.NONE
                        && stores != null
                        && !admits(stores, wanted.fetchOffset(), result, partition)) {
                    partition
                            .setErrorCode(Errors.OFFSET_OUT_OF_RANGE.code())
                            .setRecords(new StoredBatches(ByteString.EMPTY));
                } else if (error == Errors.NONE) {
                    partition.setAbortedTransactions(readsCommitted ? aborted(result) : null);
                }
                if (version >= 16
                        && result.hasCurrentLeader()
                        && (error == Errors.NOT_LEADER_OR_FOLLOWER || error == Errors.FENCED_LEADER_EPOCH)) {
                    addHint(call, result.getCurrentLeader(), partition, response);
                }
                partitions.partitions().add(partition);
            }
        }
        return response;
    }

    private boolean isInGap(FetchPartition wanted) {
        ClusterImage image = path.image().get();
        TopicImage topic = wanted.getTopic().isEmpty()
                ? image.topics().get(Uuids.of(wanted.getTopicId()))
                : image.topic(wanted.getTopic());
        return topic != null
                && OffsetGaps.isStale(topic.status().getGapsList(), wanted.getPartition(), wanted.getFetchOffset());
    }

    private boolean admits(StoreReads stores, long fetchOffset, FetchedPartition result, PartitionData response) {
        TopicImage topic = path.image().get().topics().get(Uuids.of(result.getTopicId()));
        if (topic == null
                || result.hasPreferredReplica()
                || fetchOffset >= OffsetGaps.resumeOffset(topic.status().getGapsList(), result.getPartition())) {
            return true;
        }
        List<ByteBuffer> buffers = response.records() instanceof LentRecords lent
                ? lent.response().batches(lent.position())
                : List.of(((StoredBatches) response.records()).bytes().asReadOnlyByteBuffer());
        long endOffset = buffers.stream()
                .flatMap(buffer -> Batches.split(buffer).stream())
                .mapToLong(RecordBatch::endOffset)
                .reduce(fetchOffset, Math::max);
        return stores.admits(topic, result.getPartition(), fetchOffset, endOffset);
    }

    static boolean isVisible(DataPath path, KafkaCall call, Uuid topicId) {
        TopicImage topic = path.image().get().topics().get(KafkaIds.fromKafka(topicId));
        return topic != null
                && !topic.isDeleted()
                && path.authorizer().allows(call.context(), Permission.TOPIC_DESCRIBE, topic.name());
    }

    private static PartitionData partition(FetchedPartition result, Errors error) {
        return new PartitionData()
                .setErrorCode(error.code())
                .setHighWatermark(result.getHighWatermark())
                .setLastStableOffset(
                        result.hasLastStableOffset() ? result.getLastStableOffset() : result.getHighWatermark())
                .setLogStartOffset(result.getLogStartOffset())
                .setPreferredReadReplica(
                        result.hasPreferredReplica()
                                ? result.getPreferredReplica().getLeaderId()
                                : -1);
    }

    private static List<FetchResponseData.AbortedTransaction> aborted(FetchedPartition result) {
        return result.getAbortedTransactionsList().stream()
                .map(each -> new FetchResponseData.AbortedTransaction()
                        .setProducerId(each.getProducerId())
                        .setFirstOffset(each.getFirstOffset()))
                .toList();
    }

    private void addHint(KafkaCall call, LeaderHint hint, PartitionData partition, FetchResponseData response) {
        Node leader = endpoints.of(call).node(path.image().get(), hint.getLeaderId());
        if (leader == null) {
            return;
        }
        partition.currentLeader().setLeaderId(leader.id()).setLeaderEpoch(hint.getLeaderEpoch());
        if (response.nodeEndpoints().find(leader.id()) == null) {
            response.nodeEndpoints()
                    .add(new FetchResponseData.NodeEndpoint()
                            .setNodeId(leader.id())
                            .setHost(leader.host())
                            .setPort(leader.port())
                            .setRack(leader.rack()));
        }
    }
}
