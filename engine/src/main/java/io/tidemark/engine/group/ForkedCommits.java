// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.wire.internal.LogForks;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Lowers a commit of a position in records that a failover has lost. Its leader epoch shows that, but a mirror does not copy the
 * epoch and not every reader checks it, so they would skip the records that have taken those offsets.
 */
final class ForkedCommits {
    /**
     * How long such a commit may be repeated. Some libraries commit epoch 0 with every offset, so later commits are stored as they
     * are. For the same reason, only a group that has yet to pass the fork is held there. Without an earlier commit, only an epoch
     * above 0 shows that.
     */
    static final long REPEATS_MS = 60_000;

    private ForkedCommits() {}

    /** The request with its offsets lowered, if it is a commit outside a transaction. */
    static GroupRequest lowered(GroupRequest request, Group group, GroupTopics topics) {
        if (topics.promotions().isEmpty()) {
            return request;
        } else if (request instanceof KafkaGroupRequest.CommitOffsets commit) {
            return new KafkaGroupRequest.CommitOffsets(
                    commit.groupId(),
                    commit.caller(),
                    lowered(commit.offsets(), group, topics),
                    commit.knowsMemberEpochs());
        } else if (request instanceof GroupRequest.Commit commit) {
            return new GroupRequest.Commit(
                    commit.groupId(),
                    commit.memberId(),
                    commit.committerId(),
                    commit.memberEpoch(),
                    commit.sequence(),
                    commit.coordinatorEpoch(),
                    lowered(commit.offsets(), group, topics),
                    commit.replacesUpTo(),
                    commit.leaderEpochs());
        }
        return request;
    }

    private static SortedMap<PartitionKey, CommittedOffset> lowered(
            SortedMap<PartitionKey, CommittedOffset> offsets, Group group, GroupTopics topics) {
        SortedMap<PartitionKey, CommittedOffset> result = new TreeMap<>(offsets);
        result.replaceAll((key, sent) -> {
            CommittedOffset stored = group.offsets().get(key);
            long fork = LogForks.sharedEnd(
                    topics.promotions().getOrDefault(key.topicId(), List.of()), key.partition(), sent.leaderEpoch());
            boolean isPastFork = sent.leaderEpoch() >= 0 && fork != LogForks.PENDING && sent.offset() > fork;
            boolean hasYetToPass = stored == null ? sent.leaderEpoch() > 0 : stored.offset() <= fork;
            return isPastFork && sent.share() == null && hasYetToPass ? atFork(sent, stored, fork) : sent;
        });
        return result;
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
