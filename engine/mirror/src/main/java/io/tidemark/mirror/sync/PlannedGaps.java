// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorPartitionRecord;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorPlan;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.MirrorProblemKind;
import io.tidemark.v1.PlannedOffsetGap;
import io.tidemark.v1.TopicState;
import io.tidemark.warning.MirrorWarnings;
import io.tidemark.warning.Names;
import io.tidemark.warning.StreamsState;
import io.tidemark.warning.WarningCode;
import io.tidemark.wire.OffsetGaps;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds to a plan the offset gaps of a link's topics, and what they do not repair. */
final class PlannedGaps {
    private PlannedGaps() {}

    static void explainFailover(
            ClusterImage image,
            MirrorDescription mirror,
            List<String> uncopied,
            List<String> groups,
            MirrorPlan.Builder plan) {
        List<String> topics = mirror.getTopicsList();
        for (String name : topics) {
            TopicImage topic = image.topic(name);
            if (topic != null && size(image, topic) > 0) {
                plan.addOffsetGapsBuilder().setTopic(name).setSize(size(image, topic));
            }
        }
        if (plan.getOffsetGapsCount() > 0) {
            plan.addSteps("Leave an offset gap in "
                    + Names.first(plan.getOffsetGapsList().stream()
                            .map(PlannedOffsetGap::getTopic)
                            .toList())
                    + ", so that no new record takes the offset of a lost one.");
        }
        // Our gap passes only a few restores on the source, and their number and sizes are unknown.
        Set<String> replaced = mirror.getReport().getProblemsList().stream()
                .filter(problem -> problem.getKind() == MirrorProblemKind.MIRROR_PROBLEM_KIND_SOURCE_RECREATED)
                .map(MirrorProblem::getSubject)
                .collect(Collectors.toSet());
        // A partition that Streams creates again has no gap.
        List<String> missing =
                uncopied.stream().filter(StreamsState::isChangelog).toList();
        warn(
                image,
                Stream.concat(topics.stream(), missing.stream()).distinct().toList(),
                topic -> size(image, topic) > 0 && !replaced.contains(topic.name()) && !missing.contains(topic.name()),
                groups,
                plan);
        List<String> overrun = mirror.getPartitionsList().stream()
                .filter(copy -> isOverrun(image, copy))
                .map(copy -> copy.getTopic() + "-" + copy.getPartition())
                .toList();
        if (!overrun.isEmpty()) {
            MirrorWarnings.add(plan, StreamsState.gapTooSmall("The source", overrun));
        }
    }

    /** The quorum adds the gap to the source's end in the copier's row, which can be older than the copier's status. */
    private static boolean isOverrun(ClusterImage image, MirrorPartitionStatus copy) {
        TopicImage topic = image.topic(copy.getTopic());
        long size = topic == null ? 0 : size(image, topic);
        if (topic == null || size == 0) {
            return false;
        }
        MirrorPartitionRecord row =
                image.rows(MirrorLinks.PARTITIONS).get(new PartitionKey(topic.topicId(), copy.getPartition()));
        long knownEnd = Math.max(copy.getEndOffset(), row == null ? 0 : row.getSourceEndOffset());
        long span = OffsetGaps.failoverSpan(image.clusterId(), size);
        return copy.getSourceEndOffset()
                >= OffsetGaps.nextResumeOffset(topic.status().getGapsList(), copy.getPartition(), knownEnd, span);
    }

    /** A broker cannot tell a lost position from the same offset of a new record, once it has served that record to the client. */
    static void warnOfReuse(ClusterImage image, List<String> topics, MirrorPlan.Builder plan) {
        List<String> reused = topics.stream()
                .filter(name -> {
                    TopicImage topic = image.topic(name);
                    return topic != null
                            && topic.state() == TopicState.TOPIC_STATE_MIRROR
                            && size(image, topic) == 0
                            && !StreamsState.isChangelog(name);
                })
                .toList();
        if (!reused.isEmpty()) {
            MirrorWarnings.add(
                    plan,
                    WarningCode.OFFSETS_REUSED.of(
                            reused,
                            "New records take the offsets of lost ones in " + Names.brief(reused)
                                    + ". A consumer that commits without leader epochs, or stores offsets itself, can skip them."
                                    + " To rule that out, first run `tidemark config set " + OffsetGaps.CONFIG
                                    + "=1000000000` here."
                                    + " Otherwise stop it, and lower what it has stored to the fork offset."));
        }
    }

    static void explainFailback(ClusterImage image, List<String> topics, List<String> groups, MirrorPlan.Builder plan) {
        warn(image, topics, topic -> OffsetGaps.ofLastFork(topic.status()).isPresent(), groups, plan);
    }

    /** A topic that a switchover has begun to promote has lost nothing. */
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
        MirrorWarnings.add(plan, StreamsState.warnings(topics, groups));
    }
}
