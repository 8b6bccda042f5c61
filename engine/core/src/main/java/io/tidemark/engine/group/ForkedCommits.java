// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.LogFork;
import io.tidemark.wire.LogForks;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lowers a commit of a position in records that a failover has lost. Its leader epoch shows that, but a mirror does not copy the
 * epoch and not every reader checks it, so they would skip the records that have taken those offsets.
 */
final class ForkedCommits {
    /** How long such a commit may be repeated. An application that makes up its epochs is not held at the fork for longer. */
    static final long REPEATS_MS = 60_000;

    private ForkedCommits() {}

    /** The offset to store for a commit outside a transaction. */
    static CommittedOffset lowered(PartitionKey key, CommittedOffset sent, Group group, GroupTopics topics) {
        List<LogFork> promotions = topics.promotions().get(key.topicId());
        if (promotions == null || sent.leaderEpoch() < 0 || sent.share() != null) {
            return loweredIfMarked(key, sent, group, topics);
        }
        CommittedOffset stored = group.offsets().get(key);
        long fork = LogForks.sharedEnd(promotions, key.partition(), sent.leaderEpoch());
        return fork != LogForks.PENDING && sent.offset() > fork && hasYetToPass(stored, sent.leaderEpoch(), fork)
                ? atFork(sent, stored, fork)
                : sent;
    }

    /**
     * Whether a mark keeps the group below the offset that was sent. A member is not told, because it merely repeats records. Anyone else
     * may be an operator, and a transaction would commit output without its input.
     */
    static boolean isHeldBack(PartitionKey key, CommittedOffset sent, Group group, GroupTopics topics) {
        return loweredIfMarked(key, sent, group, topics).offset() != sent.offset();
    }

    /**
     * The offset to store for a commit that may have a {@link LogForks#isMark mark}. A marked one never takes its group past the last
     * fork, and an unread one does not advance it beyond that either.
     */
    static CommittedOffset loweredIfMarked(PartitionKey key, CommittedOffset sent, Group group, GroupTopics topics) {
        if (!LogForks.isMark(sent.leaderEpoch())) {
            return sent;
        }
        CommittedOffset stored = group.offsets().get(key);
        List<LogFork> promotions = topics.promotions().getOrDefault(key.topicId(), List.of());
        int lastEpoch =
                promotions.isEmpty() ? 0 : promotions.get(promotions.size() - 1).getLeaderEpoch() - 1;
        long fork = LogForks.sharedEnd(promotions, key.partition(), lastEpoch);
        long offset = sent.offset();
        int leaderEpoch = -1;
        if (fork == LogForks.PENDING && stored != null) {
            return stored;
        } else if (fork == LogForks.PENDING) {
            // The next reader finds the fork by this epoch.
            leaderEpoch = lastEpoch;
        } else if (stored == null || stored.offset() <= fork) {
            offset = Math.min(offset, fork);
        } else if (sent.leaderEpoch() == LogForks.UNREAD_EPOCH) {
            offset = Math.min(offset, stored.offset());
        }
        return new CommittedOffset(
                offset, leaderEpoch, sent.metadata(), sent.commitTimestampMs(), sent.expireTimestampMs());
    }

    /** Epoch 0 may be a field that was left unset, so it counts only if the group's last commit is from before the switch too. */
    private static boolean hasYetToPass(@Nullable CommittedOffset stored, int leaderEpoch, long fork) {
        if (stored == null) {
            return leaderEpoch > 0;
        }
        return stored.offset() <= fork && (leaderEpoch > 0 || stored.isMirrored() || stored.leaderEpoch() == 0);
    }

    /** A repetition keeps the time of the first commit, which limits the repetitions. */
    private static CommittedOffset atFork(CommittedOffset sent, @Nullable CommittedOffset stored, long fork) {
        long firstMs = stored != null && stored.offset() == fork && stored.leaderEpoch() == sent.leaderEpoch()
                ? stored.commitTimestampMs()
                : sent.commitTimestampMs();
        return sent.commitTimestampMs() - firstMs >= REPEATS_MS
                ? sent
                : new CommittedOffset(fork, sent.leaderEpoch(), sent.metadata(), firstMs, sent.expireTimestampMs());
    }
}
