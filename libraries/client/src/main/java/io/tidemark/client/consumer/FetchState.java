// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import com.google.protobuf.ByteString;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.metadata.Backoff;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.metadata.OffsetReset;
import io.tidemark.client.metadata.TopicView;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The read state of one partition: the application's position, the fetch position ahead of it, and the records buffered
 * between them. Consumer thread only.
 */
final class FetchState {
    /** The application consumes one chunk while the next is in flight or buffered. */
    private static final int CHUNKS_MAX = 2;

    private static final long NO_POSITION = -1;
    private static final long NOT_FAILING = Long.MAX_VALUE;
    private static final int RETRY_MIN_MS = 25;

    final TopicPartition partition;

    /** The topic id in the group's assignment; null for a manually assigned partition. */
    private final @Nullable ByteString assignedTopicId;

    private final Deque<RecordChunk> chunks = new ArrayDeque<>();
    private long position = NO_POSITION;
    private long fetchOffset = NO_POSITION;
    private long endOffset;
    private long seekCount;
    private long pausedUntilMs = Long.MIN_VALUE;
    private long failingSinceMs = NOT_FAILING;
    private int fetchEpoch = -1;
    private int lastFetchedEpoch = -1;
    private @Nullable OffsetReset reset;
    private @Nullable ByteString topicId;
    private @Nullable ByteString refusedTopicId;
    private long refusedUntilMs;
    private @Nullable TidemarkException failure;
    private boolean isInFlight;
    private boolean isHeld;
    private @Nullable NearReplica near;
    private long nearUntilMs;
    private long nearShunnedUntilMs = Long.MIN_VALUE;

    /**
     * A replica in the consumer's rack that the leader named.
     *
     * @param leaderEpoch the leader's epoch; another leader names its own
     */
    private record NearReplica(NodeAddress address, int leaderEpoch) {}

    FetchState(TopicPartition partition, OffsetReset initialReset, @Nullable ByteString assignedTopicId) {
        this.assignedTopicId = assignedTopicId;
        this.partition = partition;
        this.reset = initialReset;
    }

    boolean isAssignedByGroup() {
        return assignedTopicId != null;
    }

    /**
     * Whether the metadata disagrees with the group's assignment. That is not an error: either the metadata is stale, or the
     * topic was deleted and the coordinator is about to revoke the partition.
     */
    boolean awaitsMetadata(@Nullable TopicView topic) {
        return assignedTopicId != null
                && (topic == null
                        || !topic.topicId().equals(assignedTopicId)
                        || partition.partition() >= topic.partitionCount());
    }

    void seek(long offset) {
        restart(null);
        position = offset;
        fetchOffset = offset;
    }

    /** Continues at the offset that {@code to} selects, once that is looked up. */
    void seekTo(OffsetReset to) {
        restart(to);
    }

    private void restart(@Nullable OffsetReset nextReset) {
        chunks.clear();
        position = NO_POSITION;
        fetchOffset = NO_POSITION;
        lastFetchedEpoch = -1;
        seekCount++;
        endBackoff();
        reset = nextReset;
        topicId = null;
        failure = null;
        near = null;
    }

    /** Forgets the records that were fetched but not returned. */
    void dropBuffered() {
        chunks.clear();
        fetchOffset = position;
        seekCount++;
    }

    /** Pauses or resumes the partition. Buffered records are returned after it is resumed. */
    void hold(boolean held) {
        isHeld = held;
        if (held) {
            List<RecordChunk> kept = chunks.stream().map(RecordChunk::apart).toList();
            chunks.clear();
            chunks.addAll(kept);
        }
    }

    boolean isHeld() {
        return isHeld;
    }

    /**
     * Reads from the replica that this epoch's leader has named, until {@code untilMs}. The leader is then asked again,
     * because that replica may lag.
     */
    void readNear(NodeAddress address, int leaderEpoch, long untilMs) {
        near = new NearReplica(address, leaderEpoch);
        nearUntilMs = untilMs;
    }

    /** The replica to read from instead of the leader of this epoch; null for the leader itself. */
    @Nullable
    NodeAddress nearAddress(int leaderEpoch, long nowMs) {
        NearReplica replica = near;
        if (replica != null && (replica.leaderEpoch != leaderEpoch || nowMs >= nearUntilMs)) {
            near = null;
            return null;
        }
        return replica == null ? null : replica.address;
    }

    /** Stops using the nearby replica, and reads from the leader until {@code untilMs}. */
    void shunNear(long untilMs) {
        near = null;
        nearShunnedUntilMs = untilMs;
    }

    boolean shunsNear(long nowMs) {
        return nowMs < nearShunnedUntilMs;
    }

    @Nullable
    OffsetReset reset() {
        return reset;
    }

    boolean hasPosition() {
        return position != NO_POSITION;
    }

    long position() {
        return position;
    }

    long fetchOffset() {
        return fetchOffset;
    }

    /** The position is valid in the log of this leader epoch. That stands in for the epoch of a batch until one is fetched. */
    void onPositionConfirmed(int leaderEpoch) {
        lastFetchedEpoch = lastFetchedEpoch < 0 ? leaderEpoch : lastFetchedEpoch;
    }

    /** Leader epoch of the last batch that was fetched since the last seek, or in which the position was confirmed; otherwise -1. */
    int lastFetchedEpoch() {
        return lastFetchedEpoch;
    }

    /** Distinguishes fetches sent before a seek from those sent after it. */
    long seekCount() {
        return seekCount;
    }

    /** The id of the topic being read; null before the first fetch after a seek. */
    @Nullable
    ByteString topicId() {
        return topicId;
    }

    void onTopicId(ByteString id) {
        topicId = id;
    }

    /**
     * A broker has reported that the topic's id has changed. Metadata that was requested earlier may still have the old
     * id.
     */
    void onTopicIdRefused(long untilMs) {
        refusedTopicId = topicId;
        refusedUntilMs = untilMs;
    }

    /**
     * Whether a broker has recently rejected this topic id. The rejection expires, because that broker's metadata may
     * be stale.
     */
    boolean isRefused(ByteString id, long nowMs) {
        return nowMs < refusedUntilMs && id.equals(refusedTopicId);
    }

    void onEndOffset(long offset) {
        endOffset = offset;
    }

    /** Offsets between the position and the partition's end at the last fetch. */
    long lag() {
        return hasPosition() ? Math.max(0, endOffset - position) : 0;
    }

    boolean isFull() {
        return chunks.size() >= CHUNKS_MAX;
    }

    boolean isFetchable(long nowMs) {
        return hasPosition() && !isHeld && failure == null && !isInFlight && !isFull() && nowMs >= pausedUntilMs;
    }

    void onFetchSent() {
        isInFlight = true;
    }

    void onFetchDone() {
        isInFlight = false;
    }

    void pause(long untilMs) {
        pausedUntilMs = untilMs;
    }

    /** Pauses after a failed fetch, for longer the longer fetches have been failing. */
    void backOff(long nowMs) {
        failingSinceMs = Math.min(failingSinceMs, nowMs);
        pause(nowMs + Backoff.proportionalMs(RETRY_MIN_MS, nowMs - failingSinceMs));
    }

    void endBackoff() {
        failingSinceMs = NOT_FAILING;
        pausedUntilMs = Long.MIN_VALUE;
    }

    /** The epoch of the last leader that was chosen to fetch from; -1 before the first. */
    int fetchEpoch() {
        return fetchEpoch;
    }

    /** Failures under one leader must not delay the first fetch from the next. */
    void onLeaderEpoch(int epoch) {
        if (epoch != fetchEpoch) {
            fetchEpoch = epoch;
            endBackoff();
        }
    }

    /** A poll throws the failure once the records before it have been returned. */
    void fail(TidemarkException cause) {
        failure = cause;
    }

    void onChunk(RecordChunk chunk) {
        chunks.addLast(isHeld ? chunk.apart() : chunk);
        fetchOffset = Math.max(fetchOffset, chunk.endOffset());
        lastFetchedEpoch = chunk.lastEpoch();
    }

    /** Moves up to {@code recordsMax} records to {@code target}. */
    void take(int recordsMax, List<ConsumerRecord> target) {
        int left = recordsMax;
        while (left > 0 && !chunks.isEmpty()) {
            RecordChunk chunk = chunks.getFirst();
            ConsumerRecord record;
            try {
                record = chunk.next(position);
            } catch (TidemarkException e) {
                chunks.clear();
                failure = e;
                return;
            }
            if (record == null) {
                chunks.removeFirst();
                position = Math.max(position, chunk.endOffset());
            } else {
                target.add(record);
                position = record.offset() + 1;
                left--;
            }
        }
    }

    /** The failure to throw now. It is returned once, and the fetch is then retried. */
    @Nullable
    TidemarkException takeFailure() {
        TidemarkException cause = chunks.isEmpty() ? failure : null;
        if (cause != null) {
            failure = null;
            fetchOffset = position;
        }
        return cause;
    }
}
