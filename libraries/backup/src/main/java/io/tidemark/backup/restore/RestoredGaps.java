// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.restore.plan.Destination;
import io.tidemark.backup.restore.plan.TargetState;
import io.tidemark.backup.restore.plan.TopicNames;
import io.tidemark.backup.restore.plan.TopicPlan;
import io.tidemark.client.TopicPartition;
import io.tidemark.v1.OffsetGap;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.TopicDescription;
import io.tidemark.warning.StreamsState;
import io.tidemark.wire.OffsetGaps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;

/** Completes the planned offset gaps with what only the restore itself learns. */
final class RestoredGaps {
    private final String defaultConfig;
    private final List<TopicDescription> setAside;
    private final Map<String, TopicDescription> byName = new HashMap<>();
    private final Map<UUID, List<PartitionCopy>> copies = new HashMap<>();
    private final Map<TopicPartition, Long> replacedEnds = new HashMap<>();

    /** A partition that had the name of a restored one, and where it is now. */
    private record Predecessor(TopicPlan topic, TopicPartition location) {
        TopicPartition restored() {
            return new TopicPartition(topic.destination().name(), location.partition());
        }
    }

    RestoredGaps(TargetState target) {
        target.topics().forEach(topic -> byName.put(topic.getName(), topic));
        this.defaultConfig = target.defaults().getOrDefault(OffsetGaps.CONFIG, OffsetGaps.AUTO);
        this.setAside = target.topics().stream()
                .filter(topic -> topic.getName().endsWith(asideName("", topic)))
                .toList();
    }

    void onOpened(TopicPlan topic, List<PartitionCopy> partitions) {
        copies.put(topic.sourceId(), partitions);
    }

    /** The topics that are replaced take writes until the end, so this comes as late as possible. */
    void readReplacedEnds(List<TopicPlan> topics, RestoreTarget target) {
        List<Predecessor> predecessors = predecessors(topics, false);
        Map<TopicPartition, Long> ends = readEnds(predecessors, target);
        predecessors.forEach(
                each -> replacedEnds.merge(each.restored(), ends.getOrDefault(each.location(), 0L), Math::max));
    }

    /** The errors of gaps that may not reach beyond the replaced topics, whose ends are final once they are renamed. */
    List<PlanWarning> check(List<TopicPlan> topics, RestoreTarget target) {
        List<Predecessor> predecessors = predecessors(topics, true);
        Map<TopicPartition, Long> ends = readEnds(predecessors, target);
        Map<UUID, List<OffsetGap>> recorded = new HashMap<>();
        Set<String> unread = new TreeSet<>();
        Set<String> overrun = new LinkedHashSet<>();
        for (Predecessor each : predecessors) {
            TopicPartition restored = each.restored();
            List<OffsetGap> gaps = recorded.computeIfAbsent(each.topic().sourceId(), id -> recorded(each.topic()));
            long resumeOffset = OffsetGaps.resumeOffset(gaps, restored.partition());
            Long end = ends.get(each.location());
            if (end == null) {
                unread.add(restored.topic());
            } else if (end >= resumeOffset) {
                overrun.add(restored.topic() + "-" + restored.partition());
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

    private static Map<TopicPartition, Long> readEnds(List<Predecessor> partitions, RestoreTarget target) {
        return partitions.isEmpty()
                ? Map.of()
                : target.logEnds(partitions.stream().map(Predecessor::location).toList());
    }

    /** Includes the topics that earlier restores replaced, since those may have been interrupted before their check. */
    private List<Predecessor> predecessors(List<TopicPlan> topics, boolean isPublished) {
        List<Predecessor> all = new ArrayList<>();
        for (TopicPlan topic : topics) {
            if (!hasGap(topic)) {
                continue;
            }
            String name = topic.destination().name();
            Map<String, TopicDescription> located = new TreeMap<>();
            setAside.stream()
                    .filter(old -> old.getName().equals(asideName(name, old)))
                    .forEach(old -> located.put(old.getName(), old));
            Destination.Replaced replaced = topic.destination().replaced();
            if (replaced != null) {
                located.put(isPublished ? replaced.newName() : name, Objects.requireNonNull(byName.get(name)));
            }
            located.forEach((location, old) -> IntStream.range(
                            0, Math.min(topic.partitions().size(), old.getPartitionsCount()))
                    .forEach(number -> all.add(new Predecessor(topic, new TopicPartition(location, number)))));
        }
        return all;
    }

    /** An earlier attempt may have taken the config from the topic that it replaced. */
    private boolean hasGap(TopicPlan topic) {
        if (topic.destination().action() != Destination.Action.DONE) {
            return topic.gapSize() > 0;
        }
        String name = topic.destination().name();
        String config = Objects.requireNonNull(byName.get(name)).getConfigsOrDefault(OffsetGaps.CONFIG, defaultConfig);
        return OffsetGaps.size(name, config) > 0 && !recorded(topic).isEmpty();
    }

    private static String asideName(String name, TopicDescription topic) {
        return TopicNames.replaced(name, TopicIds.of(topic.getTopicId()));
    }

    /** The gaps that this restore or an earlier attempt has given a topic. */
    private List<OffsetGap> recorded(TopicPlan topic) {
        return topic.destination().action() == Destination.Action.DONE
                ? Objects.requireNonNull(byName.get(topic.destination().name()))
                        .getStatus()
                        .getGapsList()
                : of(topic);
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
