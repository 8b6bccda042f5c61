// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import io.tidemark.backup.restore.plan.TargetState;
import io.tidemark.backup.restore.plan.TopicPlan;
import io.tidemark.client.TopicPartition;
import io.tidemark.text.internal.StreamsState;
import io.tidemark.v1.OffsetGap;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.TopicDescription;
import io.tidemark.wire.internal.OffsetGaps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Completes the planned offset gaps with what only the restore itself learns. */
final class RestoredGaps {
    private final Map<String, Integer> presentPartitions;
    private final Map<UUID, List<PartitionCopy>> copies = new HashMap<>();
    private Map<TopicPartition, Long> replacedEnds = Map.of();

    RestoredGaps(TargetState target) {
        this.presentPartitions = target.topics().stream()
                .collect(Collectors.toMap(TopicDescription::getName, TopicDescription::getPartitionsCount));
    }

    void onOpened(TopicPlan topic, List<PartitionCopy> partitions) {
        copies.put(topic.sourceId(), partitions);
    }

    /** The topics that are replaced take writes until the end, so this comes as late as possible. */
    void readReplacedEnds(List<TopicPlan> topics, RestoreTarget target) {
        replacedEnds = readEnds(topics, target, topic -> topic.destination().name());
    }

    /** The errors of gaps that may not reach beyond the replaced topics, whose ends are final once they are renamed. */
    List<PlanWarning> check(List<TopicPlan> topics, RestoreTarget target) {
        Map<TopicPartition, Long> ends = readEnds(topics, target, RestoredGaps::renamed);
        Set<String> unread = new TreeSet<>();
        List<String> overrun = new ArrayList<>();
        for (TopicPlan topic : topics) {
            String name = topic.destination().name();
            List<OffsetGap> gaps = of(topic);
            for (int number = 0; number < replacedCount(topic); number++) {
                Long end = ends.get(new TopicPartition(renamed(topic), number));
                if (end == null) {
                    unread.add(name);
                } else if (end >= OffsetGaps.resumeOffset(gaps, number)) {
                    overrun.add(name + "-" + number);
                }
            }
        }
        List<PlanWarning> errors = new ArrayList<>();
        if (!unread.isEmpty()) {
            errors.add(StreamsState.gapUnverified(unread));
        }
        if (!overrun.isEmpty()) {
            errors.add(StreamsState.gapTooSmall("The replaced topic", overrun));
        }
        return errors;
    }

    private Map<TopicPartition, Long> readEnds(
            List<TopicPlan> topics, RestoreTarget target, Function<TopicPlan, String> name) {
        List<TopicPartition> partitions = topics.stream()
                .flatMap(topic -> IntStream.range(0, replacedCount(topic))
                        .mapToObj(number -> new TopicPartition(name.apply(topic), number)))
                .toList();
        return partitions.isEmpty() ? Map.of() : target.logEnds(partitions);
    }

    /** How many partitions get a gap and replace another. */
    private int replacedCount(TopicPlan topic) {
        return topic.gapSize() == 0 || topic.destination().replaced() == null
                ? 0
                : Math.min(
                        topic.partitions().size(),
                        presentPartitions.getOrDefault(topic.destination().name(), 0));
    }

    private static String renamed(TopicPlan topic) {
        return Objects.requireNonNull(topic.destination().replaced()).newName();
    }

    /** The gaps of a topic whose records have been verified. */
    List<OffsetGap> of(TopicPlan topic) {
        List<OffsetGap> gaps = new ArrayList<>(topic.offsetGaps());
        if (topic.gapSize() > 0) {
            OffsetGap.Builder gap = gaps.remove(gaps.size() - 1).toBuilder();
            for (PartitionCopy copy : Objects.requireNonNull(copies.get(topic.sourceId()))) {
                int number = copy.partition.partition();
                long replacedEnd = replacedEnds.getOrDefault(
                        new TopicPartition(topic.destination().name(), number), 0L);
                gap.setCommonEnds(number, copy.commonEnd())
                        .setResumeOffsets(
                                number,
                                Math.max(
                                        gap.getResumeOffsets(number),
                                        OffsetGaps.nextResumeOffset(List.of(), number, replacedEnd, topic.gapSize())));
            }
            gaps.add(gap.build());
        }
        return OffsetGaps.merged(List.of(), gaps);
    }
}
