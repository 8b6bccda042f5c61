// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import io.tidemark.backup.restore.plan.TargetState;
import io.tidemark.backup.restore.plan.TopicPlan;
import io.tidemark.client.TopicPartition;
import io.tidemark.v1.OffsetGap;
import io.tidemark.v1.TopicDescription;
import io.tidemark.wire.internal.OffsetGaps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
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
        List<TopicPartition> partitions = topics.stream()
                .filter(topic -> topic.gapSize() > 0)
                .map(topic -> topic.destination().name())
                .flatMap(name -> IntStream.range(0, presentPartitions.getOrDefault(name, 0))
                        .mapToObj(number -> new TopicPartition(name, number)))
                .toList();
        if (!partitions.isEmpty() && target instanceof ClusterTarget cluster) {
            replacedEnds = cluster.logEnds(partitions);
        }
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
