// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.v1.TopicState.TOPIC_STATE_MIRROR;
import static io.tidemark.v1.TopicState.TOPIC_STATE_RESTORING;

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
        if (size > 0) {
            List<Long> unknown = Collections.nCopies(topic.partitions().size(), -1L);
            OffsetGap gap = OffsetGap.newBuilder()
                    .setSequence(OffsetGaps.nextSequence(status.getGapsList()))
                    .setSize(size)
                    .setLeaderEpoch(leaderEpoch)
                    .addAllCommonEnds(unknown)
                    .addAllStartOffsets(unknown)
                    .addAllResumeOffsets(unknown)
                    .build();
            adopt(cluster, List.of(gap), status);
        }
    }

    /** Adds the offsets of promoted partitions to the gap that was announced. */
    static void onForks(ClusterDraft cluster, TopicImage topic, List<PartitionFork> forks, TopicStatus.Builder status) {
        OffsetGap announced = OffsetGaps.ofLastFork(topic.status()).orElse(null);
        if (announced == null) {
            return;
        }
        List<OffsetGap> gaps = topic.status().getGapsList();
        OffsetGap.Builder gap = status.getGapsBuilder(gaps.lastIndexOf(announced));
        long span = OffsetGaps.failoverSpan(cluster.before().clusterId(), gap.getSize());
        for (PartitionFork fork : forks) {
            int number = fork.getPartition();
            if (number < gap.getResumeOffsetsCount()) {
                MirrorPartitionRecord copier =
                        cluster.rows(MirrorLinks.PARTITIONS).get(new PartitionKey(topic.topicId(), number));
                long oldEnd = Math.max(fork.getOffset(), copier == null ? 0 : copier.getSourceEndOffset());
                gap.setCommonEnds(number, fork.hasVoidOffset() ? fork.getVoidOffset() : fork.getOffset())
                        .setStartOffsets(number, fork.getOffset())
                        .setResumeOffsets(number, OffsetGaps.nextResumeOffset(gaps, number, oldEnd, span));
            }
        }
    }

    static boolean isSupported(ClusterDraft cluster) {
        return cluster.before().featureLevel() >= FeatureLevel.OFFSET_GAPS;
    }
}
