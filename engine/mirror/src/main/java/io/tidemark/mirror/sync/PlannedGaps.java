// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Failovers;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorPartitionRecord;
import io.tidemark.v1.MirrorPartitionState;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorPlan;
import io.tidemark.v1.MirrorProblemKind;
import io.tidemark.v1.TopicState;
import io.tidemark.warning.MirrorWarnings;
import io.tidemark.warning.Names;
import io.tidemark.warning.StreamsState;
import io.tidemark.wire.OffsetGaps;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Adds to a plan the offset gaps of a link's topics, and what they do not repair. */
final class PlannedGaps {
    private PlannedGaps() {}

    static void explainFailover(
            ClusterImage image,
            MirrorDescription mirror,
            List<String> uncopied,
            List<String> groups,
            long wallMs,
            MirrorPlan.Builder plan) {
        requireSizes(image, mirror);
        List<String> topics = mirror.getTopicsList();
        List<String> skipping = new ArrayList<>();
        List<String> reusing = new ArrayList<>();
        for (TopicImage topic : copies(image, mirror)) {
            long size = size(image, topic);
            (size == 0 ? reusing : skipping).add(topic.name());
            if (size != 0) {
                plan.addOffsetGapsBuilder()
                        .setTopic(topic.name())
                        .setSize(size > 0 ? size : Failovers.unseenOffsets(image, topic, wallMs));
            }
        }
        if (!skipping.isEmpty()) {
            plan.addSteps("Leave an offset gap in " + Names.first(skipping)
                    + ", so that no new record takes the offset of a lost one.");
        }
        if (!reusing.isEmpty()) {
            plan.addSteps("Give new records the offsets of lost ones in " + Names.first(reusing) + ", as "
                    + OffsetGaps.CONFIG + "=0 asks.");
        }
        // A partition that Streams creates again has no gap.
        List<String> missing =
                uncopied.stream().filter(StreamsState::isChangelog).toList();
        warn(
                image,
                Stream.concat(topics.stream(), missing.stream()).distinct().toList(),
                topic ->
                        size(image, topic) != 0 && !isReplaced(mirror, topic.name()) && !missing.contains(topic.name()),
                groups,
                plan);
        List<String> overrun = mirror.getPartitionsList().stream()
                .filter(copy -> isOverrun(image, copy))
                .map(copy -> copy.getTopic() + "-" + copy.getPartition())
                .toList();
        if (!overrun.isEmpty()) {
            MirrorWarnings.add(plan, StreamsState.gapTooSmall("The source", overrun, List.of()));
        }
    }

    /** The remedy needs neither the source nor every node, unlike a rise of the level, and that would come without the source's traffic. */
    private static void requireSizes(ClusterImage image, MirrorDescription mirror) {
        List<String> unsized = copies(image, mirror).stream()
                .filter(topic -> size(image, topic) == OffsetGaps.BY_TRAFFIC)
                .map(TopicImage::name)
                .toList();
        Links.require(
                unsized.isEmpty() || image.featureLevel() >= FeatureLevel.SAFE_DEFAULTS,
                "until its upgrade is complete, this cluster cannot size the offset gap of " + Names.brief(unsized)
                        + ", so readers could skip new records; run `tidemark config set " + OffsetGaps.CONFIG
                        + "=100000` on it, or more if a partition can have lost more records, and repeat the failover");
    }

    /** The quorum adds a fixed size to the source's end in the copier's row, which can be older than the copier's status. */
    private static boolean isOverrun(ClusterImage image, MirrorPartitionStatus copy) {
        TopicImage topic = image.topic(copy.getTopic());
        long size = topic == null ? 0 : size(image, topic);
        if (topic == null || size <= 0) {
            return false;
        }
        MirrorPartitionRecord row =
                image.rows(MirrorLinks.PARTITIONS).get(new PartitionKey(topic.topicId(), copy.getPartition()));
        long knownEnd = Math.max(copy.getEndOffset(), row == null ? 0 : row.getSourceEndOffset());
        long span = OffsetGaps.failoverSpan(image.clusterId(), size);
        return copy.getSourceEndOffset()
                >= OffsetGaps.nextResumeOffset(topic.status().getGapsList(), copy.getPartition(), knownEnd, span);
    }

    /** Whether a gap depends on the source's final ends, and the source has shown no sign of an outage. */
    static boolean mayBeExact(ClusterImage image, MirrorDescription mirror) {
        return Links.controlsSource(mirror.getLink())
                && mirror.getReport().getError().isEmpty()
                && mirror.getPartitionsList().stream()
                        .anyMatch(copy -> copy.getState() != MirrorPartitionState.MIRROR_PARTITION_STATE_RETRYING
                                || isReplaced(mirror, copy.getTopic()))
                && copies(image, mirror).stream().anyMatch(topic -> size(image, topic) == OffsetGaps.BY_TRAFFIC);
    }

    static void explainFailback(ClusterImage image, List<String> topics, List<String> groups, MirrorPlan.Builder plan) {
        warn(image, topics, topic -> OffsetGaps.ofLastFork(topic.status()).isPresent(), groups, plan);
    }

    /** A gap passes only a few restores on a silent source, and their number and sizes are unknown. */
    private static boolean isReplaced(MirrorDescription mirror, String topic) {
        return mirror.getReport().getProblemsList().stream()
                .anyMatch(problem -> problem.getKind() == MirrorProblemKind.MIRROR_PROBLEM_KIND_SOURCE_RECREATED
                        && problem.getSubject().equals(topic));
    }

    /** A topic that a switchover has begun to promote has lost nothing. */
    private static List<TopicImage> copies(ClusterImage image, MirrorDescription mirror) {
        return mirror.getTopicsList().stream()
                .flatMap(name -> Stream.ofNullable(image.topic(name)))
                .filter(topic -> topic.state() == TopicState.TOPIC_STATE_MIRROR)
                .toList();
    }

    private static long size(ClusterImage image, TopicImage topic) {
        return topic.state() == TopicState.TOPIC_STATE_MIRROR
                ? TopicConfigs.of(image, topic.topicId()).offsetGap(topic.name())
                : 0;
    }

    private static void warn(
            ClusterImage image,
            List<String> names,
            Predicate<TopicImage> hasGap,
            List<String> groups,
            MirrorPlan.Builder plan) {
        List<StreamsState.Topic> topics = names.stream()
                .map(name -> {
                    TopicImage topic = image.topic(name);
                    return topic == null
                            ? new StreamsState.Topic(name, false, false)
                            : new StreamsState.Topic(
                                    name,
                                    TopicConfigs.of(image, topic.topicId())
                                            .get(TopicConfigs.CLEANUP_POLICY)
                                            .contains("compact"),
                                    hasGap.test(topic));
                })
                .toList();
        MirrorWarnings.add(plan, StreamsState.warnings(topics, groups, /* isRestore= */ false));
    }
}
