// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.share;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_RECORD_STATE;

import io.tidemark.engine.group.share.SharePartition;
import io.tidemark.engine.group.share.ShareSettings;
import io.tidemark.engine.group.share.ShareTotals;
import io.tidemark.engine.request.FetchRequests;
import io.tidemark.engine.request.Refusal;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One share group in one partition that this broker leads: its {@link SharePartition}, and the requests that wait for it. One fetch
 * reads at a time, because two would read the same records.
 */
final class HostedShare {
    /** With the smallest window and the stored state's usual size. */
    static final int BASE_BYTES = 4_096;

    private static final Logger LOG = LoggerFactory.getLogger(HostedShare.class);
    private static final long WARNING_INTERVAL_MS = 60_000;

    /** A group that has not been used for so long is forgotten, once it has nothing in flight. Waiting dead letters count as use. */
    private static final long IDLE_MS = 60_000;

    private static final long SHRINK_MS = 1_000;

    /** How long the requests of a state that could not be opened get the same error. */
    private static final long FAILURE_MS = 250;

    final ShareId id;

    /** Tells this instance from earlier and later ones with the same id. */
    final long serial;

    final StateKeeper keeper;
    final LogWatch log;
    final ReadSize readSize = new ReadSize();

    /** The fetches that wait for records, in order of arrival. */
    final Set<ShareFetchCall> awaitingRecords = new LinkedHashSet<>();

    final Set<ShareFetchCall> awaitingCommit = new LinkedHashSet<>();

    /** Orders the broker's share-partitions by their last delivery; 0 before the first. */
    long turn;

    private final ShareParts parts;
    private final String user;
    private final TopicStatus status;
    private final DeadLetters deadLetters;
    private final ShareTotals reported = new ShareTotals();
    private long nextWarningMs = Long.MIN_VALUE;
    private ShareSettings settings;
    private boolean isReading;
    private long chargedBytes = BASE_BYTES;
    private long usedMs;
    private long shrinkMs;
    private @Nullable Refusal closed;
    private long forgetMs;

    /** The caller has charged {@link #BASE_BYTES} to the user. */
    HostedShare(ShareParts parts, PeerCalls peers, FetchRequests reads, ShareId id, String user, TopicImage topic) {
        this.parts = parts;
        this.id = id;
        this.user = user;
        this.serial = peers.nextSequence();
        this.status = topic.status();
        this.settings = parts.settingsOf(id.groupId());
        int leaderEpoch = topic.partitions().get(id.key().partition()).leaderEpoch();
        this.keeper = new StateKeeper(parts, peers, id, user, leaderEpoch, this::onStored);
        this.log = new LogWatch(parts, reads, id.key(), this::wakeReaders);
        this.deadLetters = new DeadLetters(parts, peers, reads, id, user, this::onChanged);
        this.usedMs = parts.nowMs();
    }

    ShareSettings settings() {
        return settings;
    }

    /** Why it has ended; null while it runs. */
    @Nullable
    Refusal closed() {
        return closed;
    }

    /** Null while it is loading, and once it has ended. */
    @Nullable
    SharePartition partition() {
        return closed == null ? keeper.partition() : null;
    }

    void touch() {
        usedMs = parts.nowMs();
    }

    /** Whether a new instance may take its place. */
    boolean isGone() {
        return closed != null && parts.nowMs() >= forgetMs;
    }

    /** Returns the version that a new session must wait for. */
    long requestCheck() {
        long version = keeper.requestCheck();
        keeper.proceed();
        return version;
    }

    /** Where a fetch should read now, or {@link SharePartition#NONE}. */
    long readableOffset() {
        return isReading ? SharePartition.NONE : nextOffset();
    }

    /** False if a read is certain to find nothing. */
    boolean mayHaveRecords() {
        return nextOffset() != SharePartition.NONE;
    }

    private long nextOffset() {
        SharePartition partition = partition();
        long offset = partition == null || !keeper.isReady()
                ? SharePartition.NONE
                : partition.nextOffset(settings, windowMax(partition));
        return log.isEmptyAt(offset) ? SharePartition.NONE : offset;
    }

    int windowMax(SharePartition partition) {
        return keeper.isStalled()
                ? 0
                : partition.windowMax(bytes -> parts.memory().admits(user, bytes));
    }

    void beginRead() {
        isReading = true;
    }

    void endRead() {
        isReading = false;
        onChanged();
    }

    void releaseAll(String memberId) {
        SharePartition partition = partition();
        if (partition != null) {
            partition.releaseAll(memberId, settings);
            onChanged();
        }
    }

    /** Does what follows from a change of the partition. */
    void onChanged() {
        if (closed != null) {
            return;
        }
        SharePartition partition = partition();
        if (partition != null) {
            deadLetters.proceed(partition, keeper.committedRanges(), settings.deadLetters());
            charge(BASE_BYTES + keeper.sizeBytes());
        }
        keeper.proceed();
        wakeReaders();
    }

    private void charge(long bytes) {
        if (bytes != chargedBytes) {
            parts.memory().add(user, bytes - chargedBytes);
            chargedBytes = bytes;
        }
    }

    private void onStored() {
        Refusal failure = keeper.failure();
        if (failure == null) {
            onChanged();
            List.copyOf(awaitingCommit).forEach(ShareFetchCall::proceed);
        } else {
            // After a reset, the new state is opened at once.
            close(failure, failure.error() == ERROR_CODE_INVALID_RECORD_STATE ? 0 : FAILURE_MS);
        }
    }

    /** One record must not make every idle member fetch. If the notified one does not, the next tick notifies another. */
    private void wakeReaders() {
        if (!awaitingRecords.isEmpty() && readableOffset() != SharePartition.NONE) {
            boolean hasNotified = false;
            for (ShareFetchCall call : List.copyOf(awaitingRecords)) {
                if (!isReading && !(hasNotified && call.onlyWaits())) {
                    call.proceed();
                    hasNotified |= call.onlyWaits() && !awaitingRecords.contains(call);
                }
            }
        }
    }

    /** Locks survive a new leader epoch only if the log cannot have changed: no other leader, and no mirror, in between. */
    void follow(ClusterImage image) {
        if (closed != null) {
            return;
        }
        TopicImage topic = image.topics().get(id.key().topicId());
        PartitionImage partition = image.partition(id.key());
        if (topic == null || topic.isDeleted() || partition == null || partition.leader() != parts.brokerId()) {
            close(HostedShares.NOT_LEADER, 0);
            return;
        }
        if (partition.leaderEpoch() != keeper.leaderEpoch()) {
            if (partition.leaderEpoch() != keeper.leaderEpoch() + 1
                    || topic.state() == TopicState.TOPIC_STATE_MIRROR
                    || !topic.status().equals(status)) {
                close(HostedShares.NOT_LEADER, 0);
                return;
            }
            keeper.onNextEpoch();
        }
        ShareSettings next = parts.settingsOf(id.groupId());
        if (next.readsCommitted() != settings.readsCommitted()) {
            log.clear();
        }
        settings = next;
        keeper.followCoordinator();
        onChanged();
    }

    void tick() {
        long nowMs = parts.nowMs();
        SharePartition partition = partition();
        if (partition != null) {
            partition.expireLocks(settings, nowMs);
            if (nowMs >= shrinkMs) {
                shrinkMs = nowMs + SHRINK_MS;
                partition.shrink();
            }
        }
        log.tick();
        onChanged();
        if (closed == null && nowMs - usedMs >= IDLE_MS && awaitingRecords.isEmpty() && isQuiet(partition)) {
            close(HostedShares.NOT_LEADER, 0);
        }
    }

    private boolean isQuiet(@Nullable SharePartition partition) {
        return partition == null || (keeper.isCommitted(keeper.version()) && partition.acquiredCount() == 0);
    }

    /** Drops the locks and what is not stored. The acknowledgements that wait get the reason as their error. */
    void close(Refusal reason, long lingerMs) {
        if (closed == null) {
            closed = reason;
            forgetMs = parts.nowMs() + lingerMs;
            keeper.stop();
            deadLetters.stop();
            log.clear();
            charge(0);
            // Later, because the caller may be walking the table that a waiting fetch adds to.
            parts.thread().execute(() -> Stream.concat(
                            List.copyOf(awaitingCommit).stream(), List.copyOf(awaitingRecords).stream())
                    .forEach(ShareFetchCall::proceed));
        }
    }

    /** Adds what has ended unprocessed since the last call to counts that outlive this instance, and logs it. */
    void reportUnprocessed(ShareTotals all) {
        SharePartition partition = keeper.partition();
        for (ShareTotals.Kind kind : ShareTotals.UNPROCESSED) {
            long count = partition == null ? 0 : partition.totals().get(kind) - reported.get(kind);
            reported.add(kind, count);
            all.add(kind, count);
            if (count > 0 && parts.nowMs() >= nextWarningMs) {
                nextWarningMs = parts.nowMs() + WARNING_INTERVAL_MS;
                LOG.warn(
                        "Share group {} in {}: {} records ended unprocessed ({}); further ones are logged after a minute",
                        id.groupId(),
                        id.key(),
                        count,
                        kind.name().toLowerCase(Locale.ROOT));
            }
        }
    }

    /** Null unless it is loaded. */
    @Nullable
    ShareSample sample() {
        SharePartition partition = partition();
        return partition == null
                ? null
                : new ShareSample(
                        id.groupId(),
                        id.key(),
                        partition.startOffset(),
                        partition.acquiredCount(),
                        partition.deadLetterCount(),
                        partition.totals().copy(),
                        deadLetters.problem());
    }
}
