// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.consumer;

import com.google.protobuf.ByteString;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.metadata.LeaderView;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.metadata.OffsetReset;
import io.tidemark.client.metadata.TopicView;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.LeaderHint;
import io.tidemark.v1.LogFork;
import io.tidemark.wire.ErrorMessages;
import io.tidemark.wire.FieldBytes;
import io.tidemark.wire.LogForks;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which broker to fetch a partition from, and how to handle the response. No I/O or clock. Consumer thread
 * only.
 */
final class FetchDecisions {
    /** How long the leader serves after a near replica could not. */
    static final int SHUN_NEAR_MS = 5_000;

    /** How long to read from a nearby replica before asking the leader again which replica to use. */
    private static final int READ_NEAR_MS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(FetchDecisions.class);
    private static final int OTHER_ID_WAIT_MS = 1_000;
    /** Keeps an application that ignores denials from flooding the audit log. */
    private static final int DENIED_MS = 500;

    private final Leaders leaders;
    private final OffsetReset reset;
    private final boolean readsCommitted;

    /** The cached topics and partition leaders. */
    interface Leaders {
        /** A topic; null when it is not known. */
        @Nullable
        TopicView topic(String name);

        /** The leader of a partition; null when the partition is not known. */
        @Nullable
        LeaderView leader(TopicPartition partition);

        /** The promotions of a topic's log, oldest first. */
        default List<LogFork> forks(String topic) {
            return List.of();
        }

        /** Whether brokers agree that there is no such topic. */
        boolean isGone(String topic);

        /** Requests a refresh, because the topic's metadata may be stale. */
        void requestUpdate(String topic);

        /** A broker named the leader. */
        void onHint(TopicPartition partition, LeaderHint hint);
    }

    FetchDecisions(Leaders leaders, OffsetReset reset, boolean readsCommitted) {
        this.readsCommitted = readsCommitted;
        this.leaders = leaders;
        this.reset = reset;
    }

    /** The broker to fetch from; null if none is available now. */
    @Nullable
    LeaderView leaderOf(FetchState state, long nowMs) {
        TopicPartition partition = state.partition;
        TopicView topic = leaders.topic(partition.topic());
        if (state.awaitsMetadata(topic)) {
            leaders.requestUpdate(partition.topic());
            return null;
        }
        if (topic == null) {
            onMissingTopic(state);
            return null;
        }
        if (partition.partition() >= topic.partitionCount()) {
            leaders.requestUpdate(partition.topic());
            state.fail(missing(partition + " does not exist: the topic has " + topic.partitionCount() + " partitions"));
            return null;
        }
        ByteString readId = state.topicId();
        if (readId == null && state.isRefused(topic.topicId(), nowMs)) {
            leaders.requestUpdate(partition.topic());
            return null;
        }
        if (readId == null) {
            state.onTopicId(topic.topicId());
        } else if (!readId.equals(topic.topicId())) {
            onOtherTopic(state, readId);
            return null;
        }
        LeaderView leader = leaders.leader(partition);
        if (leader == null || leader.address() == null) {
            leaders.requestUpdate(partition.topic());
        } else {
            state.onLeaderEpoch(leader.leaderEpoch());
        }
        return leader;
    }

    /** A promoted copy continues the topic that was being read, but only up to its fork. */
    private void onOtherTopic(FetchState state, ByteString readId) {
        TopicPartition partition = state.partition;
        List<LogFork> forks = leaders.forks(partition.topic());
        int promotedEpoch = forks.stream()
                .filter(fork -> fork.getSourceTopicId().equals(readId))
                .mapToInt(LogFork::getLeaderEpoch)
                .max()
                .orElse(-1);
        int readEpoch = state.lastFetchedEpoch() < 0
                ? promotedEpoch - 1
                : Math.min(state.lastFetchedEpoch(), promotedEpoch - 1);
        long sharedEnd = LogForks.sharedEnd(forks, partition.partition(), readEpoch);
        // A standby lists its source's promotions. One that was followed by a failback is older than the reader's
        // position.
        boolean isOutdated = forks.stream()
                .anyMatch(fork -> fork.getLeaderEpoch() > promotedEpoch && fork.getLeaderEpoch() <= state.fetchEpoch());
        if (promotedEpoch < 0 || isOutdated || sharedEnd == LogForks.NONE) {
            state.fail(otherTopic(partition));
        } else if (sharedEnd == LogForks.PENDING) {
            leaders.requestUpdate(partition.topic());
        } else if (state.position() <= sharedEnd) {
            continueAt(state, state.position());
        } else if (reset == OffsetReset.NONE) {
            state.dropBuffered();
            state.fail(new TidemarkException(
                    ErrorCode.ERROR_CODE_OFFSET_OUT_OF_RANGE,
                    "a failover has replaced the records of " + partition + " from offset " + sharedEnd
                            + " on, and the position is " + state.position() + ": seek, or set auto.offset.reset",
                    Outcome.NOT_WRITTEN));
        } else {
            LOG.warn(
                    "A failover has replaced the records of {} from offset {} on; continuing there instead of at {}",
                    partition,
                    sharedEnd,
                    state.position());
            continueAt(state, sharedEnd);
        }
    }

    /** The consumer may miss further switches before it fetches, so it keeps the topic and the epoch that the offset refers to. */
    private void continueAt(FetchState state, long offset) {
        state.seek(offset);
        TopicView topic = leaders.topic(state.partition.topic());
        LeaderView leader = leaders.leader(state.partition);
        if (topic != null && leader != null) {
            state.onTopicId(topic.topicId());
            state.onPositionConfirmed(leader.leaderEpoch());
        }
    }

    private void onMissingTopic(FetchState state) {
        String topic = state.partition.topic();
        if (leaders.isGone(topic)) {
            state.fail(missing("topic " + topic + " does not exist or was deleted"));
        } else {
            leaders.requestUpdate(topic);
        }
    }

    /** Handles a response, unless the position has changed since its request. */
    void onAnswer(FetchPlan.Asked asked, FetchedPartition answer, long nowMs) {
        FetchState state = asked.state();
        if (answer.hasCurrentLeader()) {
            leaders.onHint(state.partition, answer.getCurrentLeader());
        }
        if (state.seekCount() != asked.seekCount()) {
            return;
        }
        FetchVerdict verdict = FetchVerdict.of(answer.getError());
        if (asked.isNear() && verdict != FetchVerdict.GOOD) {
            // Only the leader can declare a position out of range.
            state.shunNear(nowMs + SHUN_NEAR_MS);
            return;
        }
        switch (verdict) {
            case GOOD -> {
                if (answer.hasPreferredReplica()) {
                    onNearReplica(asked, answer.getPreferredReplica(), nowMs);
                } else {
                    state.onPositionConfirmed(asked.leaderEpoch());
                    onData(state, answer);
                }
            }
            case WRONG_NODE -> {
                leaders.requestUpdate(state.partition.topic());
                pauseUnlessLeaderMoved(asked, nowMs);
            }
            case LATER -> state.backOff(nowMs);
            case OUT_OF_RANGE -> onOutOfRange(asked, answer, nowMs);
            case OTHER_TOPIC -> {
                leaders.requestUpdate(state.partition.topic());
                if (state.isAssignedByGroup()) {
                    state.backOff(nowMs);
                } else {
                    state.onTopicIdRefused(nowMs + OTHER_ID_WAIT_MS);
                    state.fail(otherTopic(state.partition));
                }
            }
            case FINAL -> {
                if (answer.getError() == ErrorCode.ERROR_CODE_NOT_AUTHORIZED) {
                    state.pause(nowMs + DENIED_MS);
                }
                state.fail(new TidemarkException(
                        answer.getError(),
                        state.partition + ": " + ErrorMessages.of(answer.getError(), answer.getErrorMessage()),
                        Outcome.NOT_WRITTEN));
            }
        }
    }

    private static void onNearReplica(FetchPlan.Asked asked, LeaderHint replica, long nowMs) {
        if (replica.getHost().isEmpty() || asked.state().shunsNear(nowMs)) {
            asked.state().backOff(nowMs);
        } else {
            asked.state()
                    .readNear(
                            new NodeAddress(replica.getHost(), replica.getPort()),
                            asked.leaderEpoch(),
                            nowMs + READ_NEAR_MS);
        }
    }

    private void onData(FetchState state, FetchedPartition answer) {
        state.endBackoff();
        state.onEndOffset(
                readsCommitted && answer.hasLastStableOffset()
                        ? answer.getLastStableOffset()
                        : answer.getHighWatermark());
        try {
            RecordChunk chunk = RecordChunk.of(state.partition, FieldBytes.pieces(answer.getBatches()));
            if (chunk != null) {
                state.onChunk(chunk);
            }
        } catch (TidemarkException e) {
            state.fail(e);
        }
    }

    private void pauseUnlessLeaderMoved(FetchPlan.Asked asked, long nowMs) {
        LeaderView leader = leaders.leader(asked.state().partition);
        if (leader == null || leader.leaderEpoch() <= asked.leaderEpoch()) {
            asked.state().backOff(nowMs);
        }
    }

    /** Only the leader of the newest known epoch is trusted with this error; any other replica may be lagging. */
    private void onOutOfRange(FetchPlan.Asked asked, FetchedPartition answer, long nowMs) {
        FetchState state = asked.state();
        LeaderView leader = leaders.leader(state.partition);
        if (leader == null || leader.leaderEpoch() != asked.leaderEpoch()) {
            state.backOff(nowMs);
            return;
        }
        String message = "offset " + asked.fetchOffset() + " of " + state.partition + " is outside the log, "
                + (asked.fetchOffset() < answer.getLogStartOffset()
                        ? "which starts at " + answer.getLogStartOffset()
                                + ", so records were deleted before they were read"
                        : "which has not reached it");
        switch (reset) {
            case NONE ->
                state.fail(new TidemarkException(
                        answer.getError(), message + ": seek, or set auto.offset.reset", Outcome.NOT_WRITTEN));
            case EARLIEST, LATEST -> {
                LOG.warn("{}; resetting to {}", message, reset);
                state.seekTo(reset);
            }
        }
    }

    private static TidemarkException missing(String message) {
        return new TidemarkException(ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION, message, Outcome.NOT_WRITTEN);
    }

    private static TidemarkException otherTopic(TopicPartition partition) {
        return new TidemarkException(
                ErrorCode.ERROR_CODE_INCONSISTENT_TOPIC_ID,
                "topic " + partition.topic() + " was deleted and created again: the position in " + partition
                        + " is no longer valid; seek to continue",
                Outcome.NOT_WRITTEN);
    }
}
