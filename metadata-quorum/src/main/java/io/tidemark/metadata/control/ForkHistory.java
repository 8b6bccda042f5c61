// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.v1.TopicState.TOPIC_STATE_MIRROR;
import static io.tidemark.v1.TopicState.TOPIC_STATE_PROMOTING;

import io.tidemark.metadata.image.Failovers;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.LogFork;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPartitionRecord;
import io.tidemark.v1.PartitionFork;
import io.tidemark.v1.SourceEpoch;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicStatus;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records a topic's promotions, and gives each a generation of leader epochs of its own. Clients ignore a lower epoch than they have
 * seen, and find a fork by asking where their last epoch ends. So a promotion must begin above every epoch of the source, even after
 * elections that the link has not seen.
 */
final class ForkHistory {
    /** The leader epochs of one generation. A promotion leaves at least half of that above the highest epoch that it knows. */
    static final int GENERATION = 1 << 19;

    private static final int FORKS_MAX = 8;

    /** Leaves room for elections. Later promotions raise the epoch by one, as below the feature level. */
    private static final int EPOCH_MAX = Integer.MAX_VALUE - 8 * GENERATION;

    private ForkHistory() {}

    /** Why the forks that an alteration brings from the source are refused; null if they are not. */
    static @Nullable String problem(TopicImage before, TopicAlteration alteration, boolean byLink) {
        List<LogFork> forks = alteration.getSourceForksList();
        if (!forks.isEmpty() && (!byLink || before.state() != TOPIC_STATE_MIRROR || alteration.hasState())) {
            return "only a link can give its mirror topic the forks of the source";
        }
        return problem(forks);
    }

    private static @Nullable String problem(List<LogFork> forks) {
        int previous = 0;
        for (LogFork fork : forks) {
            if (fork.getLeaderEpoch() <= previous || fork.getLeaderEpoch() > EPOCH_MAX || forks.size() > FORKS_MAX) {
                return "it may have " + FORKS_MAX + " forks, with ascending leader epochs up to " + EPOCH_MAX;
            }
            previous = fork.getLeaderEpoch();
        }
        return null;
    }

    /**
     * A link's new copy has its source's forks and gaps from the start, so that no batch gets an epoch of an earlier generation,
     * and no failover an offset that the source has used.
     */
    static TopicImage onCreation(ClusterDraft cluster, TopicImage topic, TopicStatus source) {
        if (!isSupported(cluster) || topic.state() != TOPIC_STATE_MIRROR) {
            return topic;
        }
        TopicStatus.Builder status = topic.status().toBuilder();
        if (problem(source.getForksList()) == null) {
            status.addAllForks(source.getForksList());
        }
        GapHistory.adopt(cluster, source.getGapsList(), status);
        return StatusRules.fenced(cluster, topic, topic.withStatus(status.build()));
    }

    /** Completes the status that an alteration leads to. */
    static void onAlteration(
            ClusterDraft cluster, TopicImage before, TopicAlteration alteration, TopicStatus.Builder after) {
        if (alteration.getSourceForksCount() > 0) {
            after.clearForks().addAllForks(alteration.getSourceForksList());
        } else if (after.getState() == TOPIC_STATE_PROMOTING && before.state() != TOPIC_STATE_PROMOTING) {
            begin(cluster, before, after);
        } else if (after.getState() != before.status().getState() && after.getState() == TOPIC_STATE_MIRROR) {
            // The link supplies those of the new source, which may be too old to have recorded its own promotion.
            after.clearForks().clearFailedOverMs();
        }
    }

    private static void begin(ClusterDraft cluster, TopicImage topic, TopicStatus.Builder after) {
        long epoch = (highestEpoch(cluster, topic) + GENERATION / 2) / GENERATION * GENERATION + GENERATION;
        if (!isSupported(cluster) || epoch > EPOCH_MAX || after.getOriginsCount() == 0) {
            after.clearForks();
            return;
        }
        if (after.getForksCount() == FORKS_MAX) {
            after.removeForks(0);
        }
        after.addForksBuilder()
                .setLeaderEpoch((int) epoch)
                .setSourceTopicId(after.getOrigins(0).getTopicId())
                .addAllOffsets(Collections.nCopies(topic.partitions().size(), -1L));
        MirrorLink link = MirrorLinks.linkOf(cluster.before(), topic);
        MirrorLink changed = link == null
                ? null
                : cluster.rows(MirrorLinks.TABLE).get(link.getSpec().getName());
        if (cluster.before().featureLevel() >= FeatureLevel.FAILED_OVER_TOPICS
                && changed != null
                && Failovers.hasFailedOver(changed)) {
            after.setFailedOverMs(cluster.timeMs());
            GapHistory.onFailover(cluster, topic, (int) epoch, after);
        }
    }

    private static long highestEpoch(ClusterDraft cluster, TopicImage topic) {
        long highest = lowestEpoch(cluster, topic.status());
        for (int number = 0; number < topic.partitions().size(); number++) {
            highest = Math.max(highest, topic.partitions().get(number).leaderEpoch());
            MirrorPartitionRecord copied =
                    cluster.rows(MirrorLinks.PARTITIONS).get(new PartitionKey(topic.topicId(), number));
            for (SourceEpoch source : copied == null ? List.<SourceEpoch>of() : copied.getSourceEpochsList()) {
                highest = Math.max(highest, source.getEpoch());
            }
        }
        return highest;
    }

    /** Adds a partition's fork offset to the promotion in progress. */
    static void onFork(PartitionFork fork, TopicStatus.Builder status) {
        int last = status.getForksCount() - 1;
        if (last >= 0 && fork.getPartition() < status.getForks(last).getOffsetsCount()) {
            status.getForksBuilder(last).setOffsets(fork.getPartition(), fork.getOffset());
        }
    }

    /** The leader epoch that a copy's partitions must have reached. A mirror stays in its source's generation. */
    static int lowestEpoch(ClusterDraft cluster, TopicStatus status) {
        if (!isSupported(cluster)
                || (status.getState() != TOPIC_STATE_MIRROR && status.getState() != TOPIC_STATE_PROMOTING)) {
            return 0;
        }
        int reversed = status.getSourceForkEpochsList().stream()
                .mapToInt(epoch -> Math.min(epoch, EPOCH_MAX) / GENERATION * GENERATION)
                .max()
                .orElse(0);
        int forks = status.getForksCount();
        return Math.max(reversed, forks == 0 ? 0 : status.getForks(forks - 1).getLeaderEpoch());
    }

    static boolean isSupported(ClusterDraft cluster) {
        return cluster.before().featureLevel() >= FeatureLevel.FOLLOWING_CLIENTS;
    }
}
