// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.v1.TopicState.TOPIC_STATE_MIRROR;
import static io.tidemark.v1.TopicState.TOPIC_STATE_PROMOTING;
import static io.tidemark.v1.TopicState.TOPIC_STATE_RESTORING;

import io.tidemark.metadata.image.Failovers;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.MirrorPartitionRecord;
import io.tidemark.v1.OffsetGap;
import io.tidemark.v1.PartitionFork;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicStatus;
import io.tidemark.wire.OffsetGaps;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Records the offsets that a topic skips. The quorum computes those of a failover; links and restores bring theirs. */
final class GapHistory {
    private GapHistory() {}

    /** Why the gaps of an alteration are refused; null if they are not. */
    static @Nullable String problem(TopicImage before, TopicAlteration alteration, boolean byLink) {
        if (alteration.getGapsCount() == 0) {
            return null;
        }
        boolean isMirror = (alteration.hasState() ? alteration.getState() : before.state()) == TOPIC_STATE_MIRROR;
        boolean isRepeated = before.status().getGapsList().equals(alteration.getGapsList());
        if (!(byLink && isMirror) && before.state() != TOPIC_STATE_RESTORING && !isRepeated) {
            return "only a link or a restore can give its topic offset gaps";
        }
        return OffsetGaps.isValid(alteration.getGapsList())
                ? null
                : "its offset gaps need ascending sequences, a size up to " + OffsetGaps.SIZE_MAX
                        + ", and a common end and a start for each resume offset, which may be at most "
                        + OffsetGaps.RESUME_MAX;
    }

    /** Takes valid gaps, if the feature level has them. */
    static void adopt(ClusterDraft cluster, List<OffsetGap> gaps, TopicStatus.Builder status) {
        if (isSupported(cluster) && !gaps.isEmpty() && OffsetGaps.isValid(gaps)) {
            List<OffsetGap> merged = OffsetGaps.merged(status.getGapsList(), gaps);
            status.clearGaps().addAllGaps(merged);
        }
    }

    /** Announces the gap of a failover, so that leaders withhold their log ends from its start. */
    static void onFailover(ClusterDraft cluster, TopicImage topic, int leaderEpoch, TopicStatus.Builder status) {
        long size = cluster.configs(topic.configs()).offsetGap(topic.name());
        boolean byTraffic = size == OffsetGaps.BY_TRAFFIC && followsTraffic(cluster);
        if (size > 0 || byTraffic) {
            List<Long> unknown = Collections.nCopies(topic.partitions().size(), -1L);
            OffsetGap.Builder gap = OffsetGap.newBuilder()
                    .setSequence(OffsetGaps.nextSequence(status.getGapsList()))
                    .setSize(byTraffic ? Failovers.unseenOffsets(cluster.before(), topic, cluster.timeMs()) : size)
                    .setFollowsTraffic(byTraffic)
                    .setLeaderEpoch(leaderEpoch)
                    .addAllCommonEnds(unknown)
                    .addAllStartOffsets(unknown)
                    .addAllResumeOffsets(unknown);
            if (followsTraffic(cluster)) {
                gap.setAddedResumeOffset(
                        OffsetGaps.nextAddedResumeOffset(status.getGapsList(), unknown.size(), span(cluster, gap)));
            }
            adopt(cluster, List.of(gap.build()), status);
        }
    }

    /** Takes the final ends of the fenced source, by partition. They include the partitions that the copy lacks. */
    static void onSourceEnds(TopicImage topic, List<Long> ends, TopicStatus.Builder status) {
        OffsetGap.Builder gap =
                ends.isEmpty() || topic.state() != TOPIC_STATE_PROMOTING ? null : announced(topic, status);
        if (gap == null || !gap.getFollowsTraffic() || gap.getSourceEndOffsetsCount() > 0) {
            return;
        }
        long estimate = gap.getAddedResumeOffset();
        gap.addAllSourceEndOffsets(ends).clearAddedResumeOffset();
        List<OffsetGap> earlier = earlier(topic, gap);
        for (int number = gap.getResumeOffsetsCount(); number < ends.size(); number++) {
            long end = ends.get(number);
            gap.addCommonEnds(0)
                    .addStartOffsets(0)
                    .addResumeOffsets(end < 0 ? estimate : OffsetGaps.exactResumeOffset(earlier, number, 0, end));
        }
    }

    /** Adds the offsets of promoted partitions to the gap that was announced. */
    static void onForks(ClusterDraft cluster, TopicImage topic, List<PartitionFork> forks, TopicStatus.Builder status) {
        OffsetGap.Builder gap = announced(topic, status);
        if (gap == null) {
            return;
        }
        List<OffsetGap> earlier = earlier(topic, gap);
        for (PartitionFork fork : forks) {
            int number = fork.getPartition();
            if (number < gap.getResumeOffsetsCount()) {
                MirrorPartitionRecord copier =
                        cluster.rows(MirrorLinks.PARTITIONS).get(new PartitionKey(topic.topicId(), number));
                long finalEnd = number < gap.getSourceEndOffsetsCount() ? gap.getSourceEndOffsets(number) : -1;
                long oldEnd = Math.max(
                        Math.max(fork.getOffset(), finalEnd), copier == null ? 0 : copier.getSourceEndOffset());
                long commonEnd = fork.hasVoidOffset() ? fork.getVoidOffset() : fork.getOffset();
                gap.setCommonEnds(number, commonEnd)
                        .setStartOffsets(number, fork.getOffset())
                        .setResumeOffsets(
                                number,
                                finalEnd >= 0
                                        ? OffsetGaps.exactResumeOffset(earlier, number, commonEnd, oldEnd)
                                        : OffsetGaps.nextResumeOffset(earlier, number, oldEnd, span(cluster, gap)));
            }
        }
        if (!gap.getResumeOffsetsList().contains(-1L)) {
            gap.clearSourceEndOffsets();
        }
    }

    private static OffsetGap.@Nullable Builder announced(TopicImage topic, TopicStatus.Builder status) {
        return OffsetGaps.ofLastFork(topic.status())
                .map(gap -> status.getGapsBuilder(status.getGapsList().lastIndexOf(gap)))
                .orElse(null);
    }

    private static List<OffsetGap> earlier(TopicImage topic, OffsetGap.Builder gap) {
        return topic.status().getGapsList().stream()
                .filter(other -> other.getSequence() != gap.getSequence())
                .toList();
    }

    private static long span(ClusterDraft cluster, OffsetGap.Builder gap) {
        return gap.getFollowsTraffic()
                ? gap.getSize()
                : OffsetGaps.failoverSpan(cluster.before().clusterId(), gap.getSize());
    }

    private static boolean followsTraffic(ClusterDraft cluster) {
        return cluster.before().featureLevel() >= FeatureLevel.SAFE_DEFAULTS;
    }

    static boolean isSupported(ClusterDraft cluster) {
        return cluster.before().featureLevel() >= FeatureLevel.OFFSET_GAPS;
    }
}
