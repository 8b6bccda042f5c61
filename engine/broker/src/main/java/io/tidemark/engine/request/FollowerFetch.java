// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import com.google.protobuf.ByteString;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.PinnedBatches;
import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.FetchReply;
import io.tidemark.engine.replication.ProducerStates;
import io.tidemark.engine.replication.ReplicaLife;
import io.tidemark.engine.runtime.PartitionShard;
import io.tidemark.engine.runtime.ReadOptions;
import io.tidemark.engine.runtime.ReadReply;
import io.tidemark.engine.runtime.Rejection;
import io.tidemark.engine.runtime.ServedRead;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.DivergingEpoch;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ReplicaFetchPartition;
import io.tidemark.v1.ReplicaFetchedPartition;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A follower's fetch of one partition. It reaches the leader at once, because it also acknowledges what the follower holds.
 * If there is no budget for the response, it queues and is submitted again. Its mutable state belongs to the shard.
 */
final class FollowerFetch implements ReadReply {
    /** A read of at most this size that reaches the log end comes from a follower that keeps up. */
    private static final int TAIL_BYTES = 256 << 10;

    /** An estimate of the heap that one producer's state takes in a response. */
    private static final int PRODUCER_BYTES = 320;

    private final PartitionKey key;
    private final ReplicaFetchPartition wanted;
    private final ReplicaLife replica;
    private final PartitionShard shard;
    private final ReplicaSession session;
    private final Budget budget;
    private MemoryPool.@Nullable Lease lease;
    /** For the response that follows; they are read again if it has to queue. */
    private boolean probing;

    private boolean cancelled;

    /** A follower is two owners of the pool, so that its in-sync partitions do not queue behind those that catch up. */
    record Budget(MemoryPool pool, String tailOwner, String backlogOwner) {}

    FollowerFetch(
            PartitionKey key,
            ReplicaFetchPartition wanted,
            ReplicaLife replica,
            PartitionShard shard,
            ReplicaSession session,
            Budget budget) {
        this.key = key;
        this.wanted = wanted;
        this.replica = replica;
        this.shard = shard;
        this.session = session;
        this.budget = budget;
    }

    PartitionKey key() {
        return key;
    }

    void start(int maxWaitMs) {
        submit(maxBytes(), maxWaitMs);
    }

    void cancel() {
        shard.handBack(() -> {
            cancelled = true;
            if (lease != null) {
                lease.release();
            }
        });
        shard.deliver(key, (host, nowMs) -> host.cancel(this));
    }

    private int maxBytes() {
        return (int) Math.min(wanted.getMaxBytes(), budget.pool.shareBytes());
    }

    private void submit(int maxBytes, int maxWaitMs) {
        shard.deliver(key, this, (host, nowMs) -> {
            if (cancelled) {
                return;
            }
            // A backlog would have to queue, so do not load and verify all of it twice.
            probing = lease == null && maxBytes > TAIL_BYTES && budget.pool.hasQueue(budget.backlogOwner);
            int boundBytes = probing ? TAIL_BYTES : maxBytes;
            ReplicaFetchPartition bounded = boundBytes == wanted.getMaxBytes()
                    ? wanted
                    : wanted.toBuilder().setMaxBytes(boundBytes).build();
            host.fetch(this, token -> ReplicaWire.toInput(token, bounded, replica, nowMs + maxWaitMs), nowMs);
        });
    }

    @Override
    public ReadOptions options() {
        return ReadOptions.FOLLOWER;
    }

    @Override
    public void served(ServedRead read) {
        Effect.ServeFetch limits = read.limits();
        LogSlice slice = read.slice();
        try (slice) {
            ByteString sent = ByteString.copyFrom(read.digests().duplicate());
            int sizeBytes = slice.sizeBytes();
            boolean reachesEnd = slice.endOffset() >= limits.upperOffset();
            String owner = reachesEnd && sizeBytes <= TAIL_BYTES ? budget.tailOwner : budget.backlogOwner;
            if (probing && sizeBytes > 0 && !reachesEnd) {
                queue(owner, Math.max(sizeBytes, maxBytes()));
            } else if (holdOrQueue(owner, sizeBytes)) {
                ReplicaFetchedPartition.Builder answer = answer(wanted).setDigests(sent);
                slice.forEachStamp(answer::addArrivalStamps);
                answer.setLeaderEpoch(limits.leaderEpoch())
                        .setArrivalFloorMs(limits.arrivalFloorMs())
                        .setHighWatermark(limits.highWatermark())
                        .setLogStartOffset(limits.logStartOffset())
                        .setLogEndOffset(limits.logEndOffset());
                PinnedBatches pinned = session.lends() ? slice.pin() : null;
                if (pinned == null) {
                    answer.setBatches(SliceBytes.of(slice));
                }
                session.answer(this, shard, new ReplicaSession.Answer(answer.build(), pinned, lease));
            }
        }
    }

    private MemoryPool.Lease leaseOf(String owner) {
        if (lease == null) {
            lease = budget.pool.lease(owner);
        }
        return lease;
    }

    private boolean holdOrQueue(String owner, int bytes) {
        if (bytes == 0 || leaseOf(owner).tryHold(bytes)) {
            return true;
        }
        queue(owner, bytes);
        return false;
    }

    private void queue(String owner, int bytes) {
        if (!cancelled) {
            leaseOf(owner).await(bytes, () -> submit(Math.min(bytes, maxBytes()), 0));
        }
    }

    @Override
    public void diverging(Effect.AnswerDiverging diverging) {
        send(answer(wanted)
                .setLeaderEpoch(diverging.leaderEpoch())
                .setDivergingEpoch(DivergingEpoch.newBuilder()
                        .setLeaderEpoch(diverging.divergingEpoch())
                        .setEndOffset(diverging.divergingEndOffset())));
    }

    @Override
    public void outOfRange(
            Effect.AnswerOutOfRange outside, List<ProducerStates.Snapshot> producers, ByteBuffer digests) {
        ByteString sent = ByteString.copyFrom(digests.duplicate());
        if (!holdOrQueue(budget.backlogOwner, producers.size() * PRODUCER_BYTES + sent.size())) {
            return;
        }
        ReplicaFetchedPartition.Builder answer = answer(wanted)
                .setDigests(sent)
                .setLeaderEpoch(outside.leaderEpoch())
                .setLogStartOffset(outside.logStartOffset())
                .setLogEndOffset(outside.logEndOffset());
        if (outside.parts()) {
            answer.setDivergingEpoch(DivergingEpoch.newBuilder()
                    .setLeaderEpoch(FetchReply.Diverging.UNKNOWN)
                    .setEndOffset(outside.restartOffset()));
        } else {
            answer.setError(ErrorCode.ERROR_CODE_OFFSET_OUT_OF_RANGE);
        }
        producers.forEach(producer -> answer.addProducers(ReplicaWire.toWire(producer)));
        send(answer);
    }

    @Override
    public void rejected(Rejection rejection) {
        send(answer(wanted)
                .setError(ErrorCodes.of(rejection.error()))
                .setLeaderEpoch(rejection.leaderEpoch())
                .setLogStartOffset(rejection.logStartOffset())
                .setLogEndOffset(rejection.logEndOffset()));
    }

    private void send(ReplicaFetchedPartition.Builder answer) {
        session.answer(this, shard, new ReplicaSession.Answer(answer.build(), null, lease));
    }

    /** The response to a fetch that never reached its partition. */
    static ReplicaFetchedPartition refused(ReplicaFetchPartition wanted, ErrorCode error) {
        return answer(wanted).setError(error).setLeaderEpoch(-1).build();
    }

    private static ReplicaFetchedPartition.Builder answer(ReplicaFetchPartition wanted) {
        return ReplicaFetchedPartition.newBuilder()
                .setTopicId(wanted.getTopicId())
                .setPartition(wanted.getPartition())
                .setFetchId(wanted.getFetchId());
    }
}
