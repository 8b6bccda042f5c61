// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.replication.ProduceInput;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.runtime.HostInput;
import io.tidemark.engine.runtime.PartitionShard;
import io.tidemark.engine.runtime.ProducerIds;
import io.tidemark.engine.runtime.TopicSettings;
import io.tidemark.metadata.image.BrokerListeners;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.BatchFault;
import io.tidemark.record.BatchPolicy;
import io.tidemark.record.RecordBatch;
import io.tidemark.security.FairShare;
import io.tidemark.v1.Acks;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.InitProducerIdResponse;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ProduceResponse;
import io.tidemark.wire.FieldBytes;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Writes: validates a batch on the caller's thread, charges it to the produce budget and hands it to its shard. Thread-safe. */
public final class ProduceRequests {
    static final int DEFAULT_TIMEOUT_MS = 30_000;
    static final int TIMEOUT_LIMIT_MS = 300_000;

    /** An estimate of the heap that a pending write needs besides its batch. */
    public static final int WRITE_OVERHEAD_BYTES = 512;

    private static final String PRODUCER_MEMORY = "memory for producer ids";
    private static final long WINDOW_LIMIT_BYTES = 16L << 20;

    private final DataPath path;
    private final TopicAccess topics;
    private final ByteRateQuota quota;
    private final TopicSettings settings;
    private final BatchDecoder decoder;
    private final ProducerIds producerIds;
    private final Clock clock;
    private final TrafficCounting traffic;

    /** The clock supplies the timestamp of records that have none, and log append times. */
    public ProduceRequests(DataPath path, TopicSettings settings, ProducerIds producerIds, Clock clock) {
        this.path = path;
        this.quota = path.quotas().produce();
        this.topics = path.topics();
        this.settings = settings;
        this.decoder = new BatchDecoder(clock::wallMs, path.memory().limits().decompressedBytes());
        this.producerIds = producerIds;
        this.clock = clock;
        this.traffic = new TrafficCounting(path);
    }

    /** The unacknowledged bytes at which a listener stops reading a pipelined producer, which keeps it within its share. */
    public long windowBytes() {
        return Math.min(WINDOW_LIMIT_BYTES, path.memory().produce().capacityBytes() / 3);
    }

    /**
     * Writes one batch for gRPC. A caller that is over its quota gets a delayed response, which slows down a producer that waits
     * for it. A caller that gets further ahead than one delay is refused. No batch waits in memory for the quota. The leader sets
     * offset and epoch in place, so the request must not share its batch.
     *
     * @param delaying called before a response is delayed, when the batch is no longer held
     * @param answer called once, on any thread
     */
    public void produce(
            RequestContext context, ProduceRequest request, Runnable delaying, Consumer<ProduceResponse> answer) {
        if (!quota.mayDelay(context)) {
            write(context, resolve(context, request), request, leaderEpoch -> false, answer);
            return;
        }
        long arrivalMs = quota.nowMs();
        Consumer<ProduceResponse> paced = response -> {
            delaying.run();
            long dueMs = arrivalMs + Math.min(response.getThrottleTimeMs(), ByteRateQuota.DELAY_MAX_MS);
            quota.runAt(
                    context,
                    dueMs,
                    (long) WRITE_OVERHEAD_BYTES + response.getSerializedSize(),
                    () -> answer.accept(response));
        };
        int throttleMs = quota.throttleMs(context);
        if (throttleMs > ByteRateQuota.DELAY_MAX_MS) {
            paced.accept(ProduceCall.refused(
                            ErrorCode.ERROR_CODE_OVERLOADED,
                            "the produce quota of " + context.principal()
                                    + " is exceeded; retry with back-off, or raise it with 'tidemark quota'")
                    .toBuilder()
                    .setThrottleTimeMs(throttleMs)
                    .build());
        } else {
            write(context, resolve(context, request), request, leaderEpoch -> false, paced);
        }
    }

    /** Whether a write was refused because its caller is too far over its quota, which is not a fault of the broker. */
    public static boolean isQuotaRefusal(ProduceResponse response) {
        return response.getThrottleTimeMs() > ByteRateQuota.DELAY_MAX_MS
                && response.getError() == ErrorCode.ERROR_CODE_OVERLOADED;
    }

    /**
     * Writes and charges one batch for Kafka's protocol, whose listener waits out {@link ByteRateQuota#throttleMs} before it reads
     * a request. A producer without state may resume at any sequence.
     *
     * @param waitingBroker this broker, if the caller can wait while it leads the partition and is still opening the log.
     *     Refusing the first batches and accepting the next would reorder the records of a producer without idempotence.
     * @param mayResume given the leader epoch, whether no earlier batch of the producer can still be unwritten. It runs on
     *     the shard, after every batch that was submitted earlier has been appended or refused, and must not block.
     * @return false if the caller has to submit the batch again; {@code answer} is not called then
     */
    public boolean produceForKafka(
            RequestContext context,
            ProduceRequest request,
            OptionalInt waitingBroker,
            IntPredicate mayResume,
            Consumer<ProduceResponse> answer) {
        TopicAccess.Resolved target = resolve(context, request);
        TopicImage topic = target.topic();
        PartitionKey key = target.key();
        if (topic != null
                && key != null
                && waitingBroker.isPresent()
                && path.directory().isOpening(key)
                && topic.partitions().get(key.partition()).leader() == waitingBroker.getAsInt()) {
            return false;
        }
        write(context, target, request, mayResume, answer);
        return true;
    }

    private TopicAccess.Resolved resolve(RequestContext context, ProduceRequest request) {
        String transactionalId = request.getTransactionalId();
        Refusal denied = transactionalId.isEmpty()
                ? null
                : path.authorizer().check(context, Permission.TRANSACTIONAL_ID_WRITE, transactionalId);
        if (denied != null) {
            return new TopicAccess.Resolved(null, null, denied.error(), denied.message());
        }
        return topics.resolve(
                context,
                Permission.TOPIC_WRITE,
                new PartitionRef(request.getTopic(), request.getTopicId(), request.getPartition()));
    }

    private void write(
            RequestContext context,
            TopicAccess.Resolved target,
            ProduceRequest request,
            IntPredicate mayResume,
            Consumer<ProduceResponse> uncounted) {
        Consumer<ProduceResponse> answer = traffic.write(target, uncounted);
        TopicImage topic = target.topic();
        PartitionKey key = target.key();
        if (topic == null || key == null) {
            answer.accept(ProduceCall.refused(target.error(), target.message()));
            return;
        }
        if (request.getTimeoutMs() < 0 || request.getTimeoutMs() > TIMEOUT_LIMIT_MS) {
            answer.accept(ProduceCall.refused(
                    ErrorCode.ERROR_CODE_INVALID_REQUEST, "timeout_ms must be 0 to " + TIMEOUT_LIMIT_MS));
            return;
        }
        BatchDecoder.Decoded decoded = decode(context, topic, request);
        ByteBuffer batch = decoded.batch();
        if (batch == null) {
            answer.accept(ProduceCall.refused(decoded.error(), decoded.message()));
            return;
        }
        Refusal misused = transactionFault(request, batch);
        if (misused != null) {
            answer.accept(ProduceCall.refused(misused.error(), misused.message()));
            return;
        }
        MemoryPool.Lease lease = path.lease(path.memory().produce(), context);
        if (!lease.tryHold(retainedBytes(batch)
                + WRITE_OVERHEAD_BYTES
                + 2L * request.getTransactionalId().length())) {
            Refusal refusal = path.overloaded(
                    lease,
                    DataPath.PRODUCE_MEMORY,
                    "the memory for unacknowledged writes is used up; retry with back-off");
            answer.accept(ProduceCall.refused(refusal.error(), refusal.message()));
            return;
        }
        path.metrics().produced(batch.remaining());
        Consumer<ProduceResponse> charged =
                charge(context, batch.remaining(), traffic.batch(topic.topicId(), batch, answer));
        ProduceCall call = new ProduceCall(key, batch, topics.seenBy(context), path.metrics(), lease, charged);
        if (!submit(context, topic, key, request, mayResume, call)) {
            call.release();
            overloaded(charged, DataPath.SHARD_FULL);
        }
    }

    private BatchDecoder.Decoded decode(RequestContext context, TopicImage topic, ProduceRequest request) {
        ByteBuffer sent = FieldBytes.inPlace(request.getBatch());
        boolean isKafka = context.listener().equals(BrokerListeners.KAFKA);
        int maxBytes = settings.maxMessageBytes(topic);
        boolean needsKeys = settings.compaction(topic) != null;
        BatchPolicy policy = settings.batchPolicy(topic, isKafka);
        return isKafka && sent.hasRemaining()
                ? decoder.decodeFromKafka(sent, maxBytes, needsKeys, policy)
                : decoder.decode(request, sent, maxBytes, needsKeys, policy);
    }

    private @Nullable Refusal transactionFault(ProduceRequest request, ByteBuffer batch) {
        boolean hasId = !request.getTransactionalId().isEmpty();
        if (hasId != RecordBatch.isTransactional(batch)) {
            return Refusal.invalid(
                    hasId
                            ? "a write with a transactional id needs a batch with the transactional flag"
                            : "a transactional batch needs a transactional id");
        }
        if (request.getTransactionalId().length() > ControlLimits.TRANSACTIONAL_ID_MAX_CHARS) {
            return Refusal.invalid(
                    "transactional_id can have " + ControlLimits.TRANSACTIONAL_ID_MAX_CHARS + " characters");
        }
        if (hasId && acksOf(request.getAcks()) >= 0) {
            return Refusal.invalid("a transactional batch needs acks=all");
        }
        return null;
    }

    /**
     * The first records of a refused batch that its topic does not accept, by index; none if the fault is the batch's own.
     *
     * @param batch writable, between position and limit
     */
    public SortedMap<Integer, BatchFault> recordFaults(
            RequestContext context, String topicName, ByteBuffer batch, int countMax) {
        TopicImage topic = path.image().get().topic(topicName);
        if (topic == null) {
            return Collections.emptySortedMap();
        }
        return settings.batchPolicy(topic, context.listener().equals(BrokerListeners.KAFKA))
                .recordFaults(batch.slice(), clock.wallMs(), settings.compaction(topic) != null, countMax);
    }

    /** Charges before the append, so that concurrent writes see each other, and refunds a batch that was not appended. */
    private Consumer<ProduceResponse> charge(RequestContext context, int bytes, Consumer<ProduceResponse> answer) {
        if (quota.rate(context) == 0) {
            return answer;
        }
        int throttleMs = quota.charge(context, bytes);
        return response -> {
            boolean appended = response.getError() == ErrorCode.ERROR_CODE_UNSPECIFIED || response.getAppended();
            answer.accept(response.toBuilder()
                    .setThrottleTimeMs(appended ? throttleMs : quota.charge(context, -bytes))
                    .build());
        };
    }

    /** A batch on the heap keeps the whole array of its message alive. */
    @SuppressWarnings("ByteBufferBackingArray")
    private static long retainedBytes(ByteBuffer batch) {
        return batch.hasArray() ? batch.array().length : batch.remaining();
    }

    private boolean submit(
            RequestContext context,
            TopicImage topic,
            PartitionKey key,
            ProduceRequest request,
            IntPredicate mayResume,
            ProduceCall call) {
        ByteBuffer batch = call.batch();
        int timeoutMs = request.getTimeoutMs() == 0 ? DEFAULT_TIMEOUT_MS : request.getTimeoutMs();
        int acks = acksOf(request.getAcks());
        OptionalInt leaderEpoch =
                request.hasLeaderEpoch() ? OptionalInt.of(request.getLeaderEpoch()) : OptionalInt.empty();
        PartitionShard shard = path.directory().shardFor(key);
        String user = path.authorizer().shareOf(context);
        ProduceInput.Transaction transaction = request.getTransactionalId().isEmpty()
                ? null
                : new ProduceInput.Transaction(request.getTransactionalId(), !request.getPartitionAdded(), user);
        boolean stamps = settings.usesLogAppendTime(topic);
        // A producer that is known only from copied batches may resume too.
        boolean isPromoted = topic.status().getForksCount() > 0;
        HostInput input = (host, nowMs) -> {
            if (shard.producerQuota().admits(user, host, batch, path.memory().limits(), nowMs)) {
                if (stamps) {
                    call.stamp(clock.wallMs());
                }
                boolean resumes = (isPromoted || host.replica().startsProducer(batch))
                        && mayResume.test(host.replica().leaderEpoch());
                host.produce(
                        call,
                        token -> new ProduceInput(
                                token, batch, acks, leaderEpoch, nowMs + timeoutMs, resumes, transaction),
                        nowMs);
            } else if (user.equals(FairShare.EXEMPT)) {
                call.tooManyProducers("the memory for producer ids is used up");
            } else {
                path.authorizer().refusals().add(PRODUCER_MEMORY, user);
                call.tooManyProducers(ShareRefusals.message(user, PRODUCER_MEMORY));
            }
        };
        return shard.submit(key, call, input);
    }

    private void overloaded(Consumer<ProduceResponse> answer, String message) {
        path.metrics().requestOverloaded();
        answer.accept(ProduceCall.refused(ErrorCode.ERROR_CODE_OVERLOADED, message));
    }

    private static int acksOf(Acks acks) {
        return switch (acks) {
            case ACKS_NONE -> 0;
            case ACKS_LEADER -> 1;
            default -> -1;
        };
    }

    /** Allocates a producer id; {@code answer} is called once, on any thread. */
    public void initProducerId(RequestContext context, Consumer<InitProducerIdResponse> answer) {
        Refusal denied = path.authorizer().check(context, Permission.CLUSTER_IDEMPOTENT_WRITE, Authorizer.CLUSTER);
        if (denied != null) {
            answer.accept(producerId(denied.error(), denied.message(), RecordBatch.NO_PRODUCER_ID));
            return;
        }
        Future<?> unused = producerIds.next().thenAccept(next -> {
            if (next.isOk()) {
                path.authorizer().audit().producerIdGranted(context, next.firstProducerId(), "");
            }
            answer.accept(producerId(next.error(), next.message(), next.firstProducerId()));
        });
    }

    private static InitProducerIdResponse producerId(ErrorCode error, String message, long id) {
        return InitProducerIdResponse.newBuilder()
                .setError(error)
                .setErrorMessage(message)
                .setProducerId(id)
                .build();
    }
}
