// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.producer;

import io.grpc.Status;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.metadata.CallFault;
import io.tidemark.client.metadata.Connections;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.metadata.ThreadInbox;
import io.tidemark.client.producer.PartitionLane.LaneContext;
import io.tidemark.client.producer.ProduceStream.Attempt;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ProduceResponse;
import io.tidemark.v1.ProduceStreamResponse;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The producer's one thread: owns every lane and stream, and runs the events that other threads post. Idle partitions
 * cost nothing.
 */
final class Sender implements Runnable, ProduceStream.Listener, ProducerIdSource.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(Sender.class);

    /** A slower response makes the client check whether the leader has changed. */
    private static final int SLOW_ANSWER_MS = 250;
    /** Grace beyond the broker's own time limit. */
    private static final int ANSWER_GRACE_MS = 500;

    /** A former leader that works rejects its open requests at once; one that is silent for this long hangs. */
    private static final int FORMER_LEADER_WAIT_MS = 2_000;

    private static final int IDLE_WAIT_MS = 60_000;

    private final ThreadInbox inbox;
    private final LaneContext context;
    private final ProducerLimits limits;
    private final boolean followsRedirects;
    private final ProduceStreams streams;
    private final ProducerIdSource producerIds;
    private final ConcurrentLinkedQueue<PartitionQueue> awakened = new ConcurrentLinkedQueue<>();
    private final AtomicInteger flushes = new AtomicInteger();
    private final Map<TopicPartition, PartitionLane> lanes = new LinkedHashMap<>();
    private final Set<PartitionLane> busy = new LinkedHashSet<>();

    private final CompletableFuture<Long> firstProducerId = new CompletableFuture<>();

    private @Nullable BatchIdentity sharedIdentity;
    private String clusterId = "";
    private long nextSlowCheckMs;
    private volatile boolean isStopping;
    private volatile boolean isIdAwaited;
    private volatile @Nullable BatchIdentity transaction;

    Sender(
            ThreadInbox inbox,
            LaneContext context,
            ProducerLimits limits,
            Connections connections,
            boolean followsRedirects) {
        this.followsRedirects = followsRedirects;
        this.inbox = inbox;
        this.context = context;
        this.limits = limits;
        this.streams = new ProduceStreams(connections, this);
        this.producerIds = new ProducerIdSource(context.metadata(), connections, inbox);
    }

    /** A queue has opened or closed a batch. Any thread. */
    void onRecords(PartitionQueue queue) {
        awakened.add(queue);
        inbox.wake();
    }

    /** From now on nothing waits for more records, until {@link #endFlush}. Any thread. */
    void beginFlush() {
        flushes.incrementAndGet();
        inbox.wake();
    }

    void endFlush() {
        flushes.decrementAndGet();
    }

    /** Sets the identity of the open transaction, before its first record is queued. Null fails its batches. Any thread. */
    void setTransaction(@Nullable BatchIdentity identity) {
        transaction = identity;
        if (identity == null) {
            inbox.wake();
        }
    }

    /** Requests the producer id, although nothing may be queued. Any thread. */
    CompletableFuture<Long> firstProducerId() {
        isIdAwaited = true;
        inbox.wake();
        return firstProducerId.copy();
    }

    /** Asks the thread to stop; incomplete batches fail. Any thread. */
    void stop() {
        isStopping = true;
        inbox.wake();
    }

    @Override
    public void run() {
        inbox.own();
        String end = "the producer was closed";
        try {
            while (!isStopping) {
                long nowMs = MonotonicClock.nowMs();
                inbox.await(Math.min(IDLE_WAIT_MS, nextWakeMs(nowMs) - nowMs));
                pass();
            }
        } catch (RuntimeException | Error e) {
            LOG.error("The producer's sender thread failed; failing all pending writes", e);
            end = "the producer's sender thread failed: " + e;
        } finally {
            shutDown(end);
        }
    }

    private boolean isDiscarding() {
        return transaction == null && context.terms().isTransactional();
    }

    private void pass() {
        inbox.runEvents();
        followCluster();
        for (PartitionQueue queue = awakened.poll(); queue != null; queue = awakened.poll()) {
            busy.add(lane(queue));
        }
        long nowMs = MonotonicClock.nowMs();
        boolean isHurried = flushes.get() > 0 || context.memory().isShort() || isDiscarding();
        boolean wantsProducerId = isIdAwaited && !firstProducerId.isDone();
        Iterator<PartitionLane> each = busy.iterator();
        while (each.hasNext()) {
            PartitionLane lane = each.next();
            lane.takeBatches(nowMs, isHurried);
            if (context.terms().isTransactional()) {
                followTransaction(lane);
            }
            lane.advance(streams, nowMs);
            wantsProducerId |= lane.core().wantsProducerId();
            if (lane.isIdle()) {
                each.remove();
            }
        }
        streams.flush();
        if (wantsProducerId && !context.terms().isTransactional()) {
            producerIds.ask(nowMs, this);
        }
        if (busy.isEmpty() && nowMs >= nextSlowCheckMs) {
            context.arrays().trim();
        }
        checkSlowAnswers(nowMs);
    }

    /** Reads the transaction after the lane has taken its batches, so that it is never older than they are. */
    private void followTransaction(PartitionLane lane) {
        BatchIdentity identity = transaction;
        if (identity != null) {
            lane.core().onTransaction(identity);
            return;
        }
        lane.failAll(ErrorCode.ERROR_CODE_INVALID_TRANSACTION_STATE, "the transaction was aborted");
        if (!lane.isIdle()) {
            // The next pass takes the batch that is still growing.
            inbox.wake();
        }
    }

    /** A producer id is unique only in the cluster that issued it. */
    private void followCluster() {
        String current = context.metadata().clusterId();
        if (!clusterId.isEmpty() && !clusterId.equals(current)) {
            sharedIdentity = null;
            lanes.values().forEach(PartitionLane::onOtherCluster);
        }
        clusterId = current;
    }

    private PartitionLane lane(PartitionQueue queue) {
        return lanes.computeIfAbsent(queue.partition, partition -> {
            ProducerPartition core = new ProducerPartition(limits);
            if (sharedIdentity != null) {
                core.onProducerId(sharedIdentity.producerId(), sharedIdentity.producerEpoch());
            }
            return new PartitionLane(queue, core, context);
        });
    }

    private long nextWakeMs(long nowMs) {
        long wakeMs = busy.isEmpty() ? Long.MAX_VALUE : nextSlowCheckMs;
        for (PartitionLane lane : busy) {
            wakeMs = Math.min(wakeMs, lane.nextWakeMs(nowMs));
        }
        wakeMs = Math.min(wakeMs, producerIds.nextAskMs(nowMs));
        return wakeMs == Long.MAX_VALUE ? nowMs + IDLE_WAIT_MS : wakeMs;
    }

    private void checkSlowAnswers(long nowMs) {
        if (nowMs < nextSlowCheckMs) {
            return;
        }
        nextSlowCheckMs = nowMs + SLOW_ANSWER_MS;
        for (ProduceStream stream : streams.all()) {
            long oldestMs = Long.MAX_VALUE;
            boolean stillLeads = false;
            for (Attempt attempt : stream.openAttempts()) {
                oldestMs = Math.min(oldestMs, attempt.sentMs());
                stillLeads |= attempt.lane().isLedBy(stream.brokerId);
                if (nowMs - attempt.sentMs() >= SLOW_ANSWER_MS) {
                    context.metadata().requestUpdate(attempt.lane().partition().topic());
                }
            }
            if (oldestMs <= nowMs - SLOW_ANSWER_MS && !stream.isWritable()) {
                // Partitions queued behind a full stream have no attempt of their own that could be slow.
                busy.stream().filter(lane -> lane.isLedBy(stream.brokerId)).forEach(lane -> context.metadata()
                        .requestUpdate(lane.partition().topic()));
            }
            if (!stillLeads && oldestMs < nowMs - FORMER_LEADER_WAIT_MS) {
                stream.cancel("no response, and the broker is no longer the leader");
            } else if (oldestMs < nowMs - context.terms().timeoutMs() - ANSWER_GRACE_MS) {
                stream.cancel("no response within request.timeout.ms");
            }
        }
    }

    @Override
    public void onReady(ProduceStream stream) {
        inbox.add(() -> streams.onOpen(stream));
    }

    @Override
    public void onReply(ProduceStream stream, ProduceStreamResponse response) {
        inbox.add(() -> {
            stream.allowWrites(response.getWritesMax());
            onReply(stream.take(response.getSequence()), response.getProduce());
            response.getMoreList().forEach(next -> onReply(stream.take(next.getSequence()), next.getProduce()));
        });
    }

    private void onReply(@Nullable Attempt attempt, ProduceResponse response) {
        if (attempt == null) {
            return;
        }
        context.metrics().responses.increment();
        context.metrics().responseTimeMs.add(MonotonicClock.nowMs() - attempt.sentMs());
        if (response.hasCurrentLeader()) {
            context.metadata().onHint(attempt.lane().partition(), response.getCurrentLeader());
        }
        ProduceResponse result = followsRedirects && response.getMoving()
                ? response.toBuilder()
                        .setError(ErrorCode.ERROR_CODE_LEADER_NOT_AVAILABLE)
                        .build()
                : response;
        attempt.lane().onReply(attempt.attemptId(), WriteReply.of(result), MonotonicClock.nowMs());
    }

    @Override
    public void onLost(ProduceStream stream, Status status) {
        inbox.add(() -> {
            long nowMs = MonotonicClock.nowMs();
            CallFault fault = CallFault.of(status);
            String problem = "broker " + stream.brokerId + " at " + stream.address + ": " + fault.message();
            LOG.debug("Lost the produce stream to {}", problem);
            streams.onLost(stream, status, nowMs);
            lanes.values().forEach(lane -> lane.onStreamLost(stream, problem, nowMs));
            if (fault.isAccessFailure()) {
                busy.stream()
                        .filter(lane -> lane.isLedBy(stream.brokerId))
                        .forEach(lane -> lane.failAll(fault.code(), problem));
            }
        });
    }

    @Override
    public void onProducerId(long producerId, short producerEpoch) {
        sharedIdentity = new BatchIdentity(producerId, producerEpoch, 0);
        firstProducerId.complete(producerId);
        LOG.info("Writing as producer {} epoch {}", producerId, producerEpoch);
        lanes.values().forEach(lane -> lane.core().onProducerId(producerId, producerEpoch));
    }

    @Override
    public void onNoProducerId(ErrorCode error, String problem) {
        if (error == ErrorCode.ERROR_CODE_NOT_AUTHORIZED) {
            firstProducerId.completeExceptionally(new TidemarkException(
                    error, problem + "; a producer needs Write on its topic", Outcome.NOT_WRITTEN));
        }
        lanes.values().forEach(lane -> {
            if (lane.core().wantsProducerId()) {
                lane.core().onProblem(problem);
                if (error == ErrorCode.ERROR_CODE_NOT_AUTHORIZED) {
                    lane.failAll(error, problem + "; a producer needs Write on its topic");
                }
            }
        });
    }

    private void shutDown(String reason) {
        isStopping = true;
        for (PartitionQueue queue = awakened.poll(); queue != null; queue = awakened.poll()) {
            lane(queue);
        }
        for (ProduceStream stream : streams.all()) {
            stream.cancel(reason);
        }
        lanes.values().forEach(lane -> lane.failAll(ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT, reason));
    }

    boolean isStopped() {
        return isStopping;
    }

    /** Fails batches that never reached the thread. */
    void failUnsent(List<ProducerBatch> left) {
        for (ProducerBatch batch : new ArrayList<>(left)) {
            context.memory().release(batch.reservedBytes());
            context.metrics().failedRecords.add(batch.recordCount());
            TidemarkException failure = new TidemarkException(
                    ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT, "the producer was closed", Outcome.NOT_WRITTEN);
            context.incomplete().onFailure(failure);
            batch.fail(failure);
            context.incomplete().remove(batch);
        }
    }
}
