// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.v1.OffsetGap;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.TopicDescription;
import io.tidemark.warning.StreamsState;
import io.tidemark.wire.OffsetGaps;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/** Decides which offsets a restored topic skips. Only a topic that gets its own name back has readers with positions in it. */
final class GapPlanner {
    private final Catalog catalog;
    private final TargetState target;
    private final Map<String, List<TopicHistory>> backedUp = new HashMap<>();
    private final Map<String, TopicDescription> present = new HashMap<>();

    GapPlanner(Catalog catalog, TargetState target) {
        this.catalog = catalog;
        this.target = target;
        target.topics().forEach(topic -> present.put(topic.getName(), topic));
        catalog.topics().forEach(topic -> topic.versions().stream()
                .map(version -> version.settings().name())
                .distinct()
                .forEach(name ->
                        backedUp.computeIfAbsent(name, key -> new ArrayList<>()).add(topic)));
    }

    TopicPlan withGaps(TopicPlan topic) {
        String name = topic.destination().name();
        if (!name.equals(topic.sourceName())) {
            return topic;
        }
        long size = OffsetGaps.size(name, config(topic, OffsetGaps.CONFIG, OffsetGaps.AUTO));
        List<TopicHistory> namesakes = backedUp.getOrDefault(name, List.of());
        List<OffsetGap> gaps = new ArrayList<>();
        namesakes.stream()
                .filter(history -> history.id().equals(topic.sourceId()))
                .flatMap(history -> gapsOf(history).stream())
                // Without a new gap, the offsets above the restored end are to be used again.
                .filter(gap -> size > 0 || isRestored(gap, topic))
                .forEach(gap ->
                        gaps.add(gap.toBuilder().setSequence(gaps.size() + 1).build()));
        if (size > 0) {
            gaps.add(newGap(topic, namesakes, size).setSequence(gaps.size() + 1).build());
        }
        return new TopicPlan(
                topic.sourceId(),
                topic.sourceName(),
                topic.destination(),
                topic.replicationFactor(),
                topic.configs(),
                topic.partitions(),
                topic.readOnly(),
                OffsetGaps.merged(List.of(), gaps),
                size);
    }

    /** What the gaps of these topics, or the lack of them, do not repair. */
    List<PlanWarning> warnings(List<TopicPlan> topics, Collection<String> groups) {
        return StreamsState.warnings(
                topics.stream()
                        .map(topic -> new StreamsState.Topic(
                                topic.destination().name(),
                                config(topic, "cleanup.policy", "").contains("compact"),
                                topic.gapSize() > 0))
                        .toList(),
                groups);
    }

    /** It ends above everything that a topic of this name is known to have reached, including earlier restores. */
    private OffsetGap.Builder newGap(TopicPlan topic, List<TopicHistory> namesakes, long size) {
        List<OffsetGap> known =
                new ArrayList<>(present.getOrDefault(topic.sourceName(), TopicDescription.getDefaultInstance())
                        .getStatus()
                        .getGapsList());
        Map<Integer, Long> ends = new HashMap<>();
        for (TopicHistory history : namesakes) {
            known.addAll(gapsOf(history));
            catalog.timelines(history)
                    .forEach(timeline -> ends.merge(timeline.partition(), timeline.endOffset(), Math::max));
        }
        OffsetGap.Builder gap = OffsetGap.newBuilder().setSize(size);
        for (int number = 0; number < topic.partitions().size(); number++) {
            long end = topic.partitions().get(number).endOffset();
            gap.addCommonEnds(end)
                    .addStartOffsets(end)
                    .addResumeOffsets(OffsetGaps.nextResumeOffset(
                            known, number, Math.max(end, ends.getOrDefault(number, 0L)), size));
        }
        return gap;
    }

    private static boolean isRestored(OffsetGap gap, TopicPlan topic) {
        return IntStream.range(0, topic.partitions().size())
                .allMatch(number -> OffsetGaps.resumeOffset(gap, number)
                        <= topic.partitions().get(number).endOffset());
    }

    private static List<OffsetGap> gapsOf(TopicHistory topic) {
        return Objects.requireNonNullElse(
                        topic.latest().settings().offsetGaps(), List.<TopicSettings.SkippedRanges>of())
                .stream()
                .map(stored -> OffsetGap.newBuilder()
                        .setSize(stored.size())
                        .addAllCommonEnds(stored.commonEnds())
                        .addAllStartOffsets(stored.startOffsets())
                        .addAllResumeOffsets(stored.resumeOffsets())
                        .build())
                .toList();
    }

    private String config(TopicPlan topic, String name, String builtIn) {
        return topic.configs().getOrDefault(name, target.defaults().getOrDefault(name, builtIn));
    }
}
