// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.v1.OffsetGap;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.TopicDescription;
import io.tidemark.warning.StreamsState;
import io.tidemark.wire.OffsetGaps;
import io.tidemark.wire.PeakTraffic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Decides which offsets a restored topic skips. Only a topic that gets its own name back has readers with positions in it. */
final class GapPlanner {
    private final Catalog catalog;
    private final TargetState target;
    private final Map<String, List<TopicHistory>> backedUp = new HashMap<>();
    private final Map<String, TopicDescription> present = new HashMap<>();

    /** By timeline id, the traffic up to the end of the last chunk that the restore reads. */
    private final Map<Integer, Observed> traffic = new HashMap<>();

    private record Observed(PeakTraffic peak, long endOffset, long untilMs) {}

    /** @param selected has the chunks that the restore reads */
    GapPlanner(Catalog catalog, BackupContents selected, TargetState target) {
        this.catalog = catalog;
        this.target = target;
        selected.packs().forEach(pack -> pack.chunks().forEach(this::observe));
        target.topics().forEach(topic -> present.put(topic.getName(), topic));
        catalog.topics().forEach(topic -> topic.versions().stream()
                .map(version -> version.settings().name())
                .distinct()
                .forEach(name ->
                        backedUp.computeIfAbsent(name, key -> new ArrayList<>()).add(topic)));
    }

    private void observe(Chunk chunk) {
        Observed before = traffic.get(chunk.timelineId());
        PeakTraffic peak = before == null ? new PeakTraffic(0, 0) : before.peak;
        peak.add(chunk.arrival().firstMs(), chunk.arrival().lastMs(), chunk.records());
        traffic.put(
                chunk.timelineId(),
                new Observed(peak, chunk.endOffset(), chunk.arrival().lastMs()));
    }

    TopicPlan withGaps(TopicPlan topic) {
        String name = topic.sourceName();
        long size = name.equals(topic.destination().name())
                ? OffsetGaps.size(name, config(topic, OffsetGaps.CONFIG, OffsetGaps.AUTO))
                : 0;
        List<TopicHistory> namesakes = backedUp.getOrDefault(name, List.of());
        List<OffsetGap> gaps = new ArrayList<>();
        namesakes.stream()
                .filter(history -> history.id().equals(topic.sourceId()))
                .flatMap(history -> gapsOf(history).stream())
                // Without a new gap, the offsets above the restored end are to be used again.
                .filter(gap -> size != 0 || isRestored(gap, topic))
                .forEach(gap ->
                        gaps.add(gap.toBuilder().setSequence(gaps.size() + 1).build()));
        boolean isExact = size == OffsetGaps.BY_TRAFFIC && replacesItsHistory(topic);
        long span = size == OffsetGaps.BY_TRAFFIC ? unseenOffsets(namesakes) : size;
        if (size != 0) {
            gaps.add(newGap(topic, namesakes, span, isExact)
                    .setSequence(gaps.size() + 1)
                    .build());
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
                isExact ? TopicPlan.EXACT_GAP : span);
    }

    /** Whether the topic that has the name now continues the backed-up one, so that its end is the old history's. */
    private boolean replacesItsHistory(TopicPlan topic) {
        TopicDescription replaced = topic.destination().replaced() == null ? null : present.get(topic.sourceName());
        return replaced != null && ReplacedSettings.continues(replaced, topic.sourceId());
    }

    /** The most offsets that a partition of this name is likely to have got after its last backup. */
    private long unseenOffsets(List<TopicHistory> namesakes) {
        long most = PeakTraffic.LEAST_ESTIMATE;
        for (TopicHistory history : namesakes) {
            long endedMs = history.latest().deleted() ? history.latest().seenMs() : target.nowMs();
            List<OffsetGap> gaps = gapsOf(history);
            Map<Integer, Long> readUntilMs = new HashMap<>();
            catalog.timelines(history)
                    .forEach(each -> readUntilMs.merge(each.partition(), each.completeUntilMs(), Math::max));
            for (Timeline timeline : catalog.timelines(history)) {
                Observed seen = traffic.getOrDefault(
                        timeline.id(),
                        new Observed(new PeakTraffic(0, 0), timeline.startOffset(), timeline.firstArrivalMs()));
                long untilMs = Math.max(seen.untilMs, timeline.completeUntilMs());
                // Of the later records, only their number is known.
                long skipped = OffsetGaps.count(
                        OffsetGaps.skipped(gaps, timeline.partition(), 0), seen.endOffset, timeline.endOffset());
                seen.peak.add(seen.untilMs, untilMs, timeline.endOffset() - seen.endOffset - skipped);
                most = Math.max(
                        most,
                        PeakTraffic.estimate(
                                seen.peak.peak(untilMs),
                                endedMs - readUntilMs.getOrDefault(timeline.partition(), untilMs)));
            }
        }
        return most;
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
                groups,
                /* isRestore= */ true);
    }

    /** It ends above everything that a topic of this name is known to have reached, including earlier restores. */
    private OffsetGap.Builder newGap(TopicPlan topic, List<TopicHistory> namesakes, long size, boolean isExact) {
        TopicDescription replaced = present.getOrDefault(topic.sourceName(), TopicDescription.getDefaultInstance());
        List<OffsetGap> known = new ArrayList<>(replaced.getStatus().getGapsList());
        Map<Integer, Long> ends = new HashMap<>();
        for (TopicHistory history : namesakes) {
            known.addAll(gapsOf(history));
            catalog.timelines(history)
                    .forEach(timeline -> ends.merge(timeline.partition(), timeline.endOffset(), Math::max));
        }
        OffsetGap.Builder gap = OffsetGap.newBuilder().setSize(size);
        // The partitions that were added after the restored time may be added again.
        int count = Math.max(topic.partitions().size(), replaced.getPartitionsCount());
        count = ends.keySet().stream().map(number -> number + 1).reduce(count, Math::max);
        for (int number = 0; number < count; number++) {
            long end = number < topic.partitions().size()
                    ? topic.partitions().get(number).endOffset()
                    : 0;
            long oldEnd = Math.max(end, ends.getOrDefault(number, 0L));
            gap.addCommonEnds(end)
                    .addStartOffsets(end)
                    .addResumeOffsets(
                            isExact
                                    ? OffsetGaps.exactResumeOffset(known, number, end, oldEnd)
                                    : OffsetGaps.nextResumeOffset(known, number, oldEnd, size));
        }
        if (!isExact) {
            gap.setAddedResumeOffset(OffsetGaps.nextAddedResumeOffset(known, count, size));
        } else if (known.stream()
                .anyMatch(earlier -> OffsetGaps.resumeOffset(earlier, gap.getResumeOffsetsCount()) > 0)) {
            gap.setAddedResumeOffset(OffsetGaps.nextAddedResumeOffset(known, count, 1));
        }
        return gap;
    }

    private static boolean isRestored(OffsetGap gap, TopicPlan topic) {
        return IntStream.range(0, topic.partitions().size())
                .allMatch(number -> OffsetGaps.resumeOffset(gap, number)
                        <= topic.partitions().get(number).endOffset());
    }

    private static List<OffsetGap> gapsOf(TopicHistory topic) {
        return topic.latest().settings().gaps();
    }

    private String config(TopicPlan topic, String name, String builtIn) {
        return topic.configs().getOrDefault(name, target.defaults().getOrDefault(name, builtIn));
    }
}
