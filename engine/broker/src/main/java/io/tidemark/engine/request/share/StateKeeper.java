// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.share;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_GROUP_MAX_SIZE_REACHED;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_GROUP_NOT_FOUND;

import io.tidemark.engine.group.share.LogHistory;
import io.tidemark.engine.group.share.SharePartition;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.WireIds;
import io.tidemark.engine.runtime.PartitionHost;
import io.tidemark.engine.transaction.Results;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.OpenedShareState;
import io.tidemark.v1.ShareEpochStart;
import io.tidemark.v1.ShareRange;
import io.tidemark.v1.ShareState;
import io.tidemark.v1.ShareStateCall;
import io.tidemark.v1.SkippedOffsets;
import io.tidemark.v1.TransactionCall;
import io.tidemark.v1.TransactionResult;
import io.tidemark.wire.OffsetGaps;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Loads one share-partition from its coordinator, and keeps the stored state up to date. One call is in flight at a time, and later
 * changes merge into the next. A failed write is repeated with the newest state.
 */
final class StateKeeper {
    /** No new records are delivered while the state has not been stored for so long. */
    private static final long STALL_MS = 5_000;

    private static final long CALL_MS = 5_000;
    private static final long PAUSE_MAX_MS = 200;

    /** A range of the committed state, and its successor in the write in flight. */
    private static final int RANGE_BYTES = 96;

    /** {@link HostedShare#BASE_BYTES} covers so many ranges. */
    private static final int BASE_RANGES = 16;

    private final ShareParts parts;
    private final PeerCalls peers;
    private final ShareId id;
    private final String user;
    private final Attempts attempts;
    private final FirstStart firstStart;
    private int leaderEpoch;
    private int coordinator = PartitionImage.NO_LEADER;

    private @Nullable OpenedShareState committed;
    private @Nullable SharePartition partition;
    private boolean needsLog = true;
    private @Nullable Refusal failure;

    private long checks;
    private long committedVersion = -1;
    private long unstoredSinceMs = Long.MAX_VALUE;

    /** {@code onProgress} runs after each step. */
    StateKeeper(ShareParts parts, PeerCalls peers, ShareId id, String user, int leaderEpoch, Runnable onProgress) {
        this.parts = parts;
        this.peers = peers;
        this.id = id;
        this.user = user;
        this.leaderEpoch = leaderEpoch;
        this.attempts = new Attempts(parts, CALL_MS, PAUSE_MAX_MS, onProgress);
        this.firstStart = new FirstStart(parts, peers, id, attempts);
    }

    int leaderEpoch() {
        return leaderEpoch;
    }

    /** Null until it is loaded. */
    @Nullable
    SharePartition partition() {
        return partition;
    }

    /** Whether the partition is loaded, and knows the log's current epochs. */
    boolean isReady() {
        return !needsLog;
    }

    /** Why this leader must give up the state; null while it may continue. */
    @Nullable
    Refusal failure() {
        return failure;
    }

    /** The ranges that were committed last. */
    List<ShareRange> committedRanges() {
        return committed == null || committedVersion < 0
                ? List.of()
                : committed.getState().getRangesList();
    }

    /** The heap of the window and the ranges, beyond {@link HostedShare#BASE_BYTES}. */
    long sizeBytes() {
        return (partition == null ? 0 : partition.sizeBytes())
                + (long) RANGE_BYTES * Math.max(0, committedRanges().size() - BASE_RANGES);
    }

    /** Covers every change and check so far. */
    long version() {
        return checks + (partition == null ? 0 : partition.version());
    }

    boolean isCommitted(long version) {
        return committedVersion >= version;
    }

    /** Returns a version that is committed only by a call which starts after this one. */
    long requestCheck() {
        checks++;
        return version();
    }

    boolean isStalled() {
        return unstoredSinceMs <= parts.nowMs() - STALL_MS;
    }

    /** The leader epoch rose by one on this broker, so nobody else has had the state. */
    void onNextEpoch() {
        leaderEpoch++;
        needsLog = true;
    }

    /** Does not wait for a coordinator that has been replaced. */
    void followCoordinator() {
        if (peers.coordinatorOf(id.groupId()) != coordinator) {
            coordinator = peers.coordinatorOf(id.groupId());
            attempts.abandon();
        }
    }

    void stop() {
        attempts.abandon();
    }

    /** Starts the next step, if one is due. */
    void proceed() {
        if (failure != null || !attempts.mayStart() || firstStart.proceed(leaderEpoch)) {
            return;
        }
        if (committed == null) {
            open();
        } else if (needsLog) {
            readLog(committed);
        } else if (partition != null && !isCommitted(version())) {
            write(partition, committed.getState().getStateId());
        }
    }

    private void open() {
        ShareStateCall.Builder call = ShareStateCall.newBuilder();
        firstStart.offset().ifPresent(call::setStartOffset);
        long version = version();
        send(call, ShareState.newBuilder(), result -> {
            if (result.hasShareState()) {
                committed = result.getShareState();
                committedVersion = version;
            } else if (result.getError() == ERROR_CODE_GROUP_MAX_SIZE_REACHED) {
                failure = new Refusal(result.getError(), result.getErrorMessage());
            } else if (Results.isOk(result)) {
                firstStart.require();
            }
        });
    }

    private void write(SharePartition source, long stateId) {
        long version = version();
        long startOffset = source.startOffset();
        ShareState.Builder state = source.state().toBuilder().setStateId(stateId);
        OpenedShareState written = OpenedShareState.newBuilder()
                .setStartOffset(startOffset)
                .setState(state)
                .build();
        unstoredSinceMs = Math.min(unstoredSinceMs, parts.nowMs());
        send(ShareStateCall.newBuilder().setStartOffset(startOffset), state, result -> {
            if (Results.isOk(result)) {
                committed = written;
                committedVersion = version;
                unstoredSinceMs = Long.MAX_VALUE;
            }
        });
    }

    private void send(ShareStateCall.Builder call, ShareState.Builder state, Consumer<TransactionResult> next) {
        call.setGroupId(id.groupId())
                .setTopicId(WireIds.toWire(id.key().topicId()))
                .setPartition(id.key().partition())
                .setUser(user)
                .setState(state.setLeaderEpoch(leaderEpoch).setSequence(peers.nextSequence()));
        coordinator = peers.coordinatorOf(id.groupId());
        if (parts.groups().partitionOf(id.groupId()) == null) {
            failure = new Refusal(ERROR_CODE_GROUP_NOT_FOUND, "the cluster has no groups; join the group first");
        }
        peers.send(coordinator, TransactionCall.newBuilder().setShareState(call).build(), attempts.start(result -> {
            switch (result.getError()) {
                case ERROR_CODE_NOT_LEADER_OR_FOLLOWER, ERROR_CODE_INVALID_RECORD_STATE, ERROR_CODE_GROUP_NOT_FOUND ->
                    failure = new Refusal(result.getError(), result.getErrorMessage());
                default -> next.accept(result);
            }
            return Results.isOk(result);
        }));
    }

    /** After the state, so that the log has every record that the state can refer to. */
    private void readLog(OpenedShareState opened) {
        int epoch = leaderEpoch;
        PartitionImage image = parts.image().partition(id.key());
        int lastUnclean = image == null ? -1 : image.lastUncleanLeaderEpoch();
        TopicImage topic = parts.image().topics().get(id.key().topicId());
        List<SkippedOffsets> skipped = topic == null
                ? List.of()
                : OffsetGaps.skipped(topic.status().getGapsList(), id.key().partition(), 0);
        Consumer<Optional<LogHistory>> done = attempts.start(log -> {
            if (log.isPresent() && epoch == leaderEpoch) {
                needsLog = false;
                if (partition == null) {
                    load(opened, log.get());
                } else {
                    partition.onNextEpoch(log.get());
                }
            }
            return !needsLog;
        });
        parts.path()
                .directory()
                .shardFor(id.key())
                .deliver(
                        id.key(),
                        rejection -> done.accept(Optional.empty()),
                        (host, nowMs) -> done.accept(historyOf(host, epoch, lastUnclean, skipped)));
    }

    /** A stored state can need hundreds of times the memory that admitted its share-partition. */
    private void load(OpenedShareState opened, LogHistory log) {
        partition = new SharePartition(opened.getStartOffset(), opened.getState(), log);
        String shortage = parts.shortage(user, sizeBytes());
        if (shortage != null) {
            partition = null;
            committed = null;
            failure = new Refusal(ERROR_CODE_GROUP_MAX_SIZE_REACHED, shortage);
        }
    }

    private static Optional<LogHistory> historyOf(
            PartitionHost host, int leaderEpoch, int lastUncleanEpoch, List<SkippedOffsets> skipped) {
        ReplicaState state = host.state();
        if (state.role() != ReplicaState.Role.LEADER || state.leaderEpoch() != leaderEpoch) {
            return Optional.empty();
        }
        return Optional.of(new LogHistory(
                state.logStartOffset(),
                state.logEndOffset(),
                host.replica().epochs().starts().stream()
                        .map(start -> ShareEpochStart.newBuilder()
                                .setLeaderEpoch(start.leaderEpoch())
                                .setStartOffset(start.startOffset())
                                .build())
                        .toList(),
                lastUncleanEpoch,
                skipped));
    }
}
