// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.Gap;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.format.Change;
import io.tidemark.backup.format.Index;
import io.tidemark.backup.format.RepositoryState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Turns offsets that the repository has lost into gaps, and into new timelines that make the next backup copy them again. */
final class LostRecords implements Coverage.Losses {
    /** Ends a gap that lasts as long as its timeline. {@code Long.MAX_VALUE} would mark it as still open. */
    private static final long FOREVER_MS = Long.MAX_VALUE - 1;

    /** All losses of a timeline make one gap. */
    private final SortedMap<Integer, Gap> gaps = new TreeMap<>();

    private final Map<Integer, Index.LogStart> lastStarts = new HashMap<>();
    private final Map<Integer, Chunk> firstLostChunks = new HashMap<>();
    private final Map<Integer, Long> lostChunkEnds = new HashMap<>();
    private boolean indexIsLost;

    @Override
    public void add(Timeline timeline, long startOffset, long endOffset, long notBeforeMs) {
        Gap first = gaps.get(timeline.id());
        gaps.put(
                timeline.id(),
                new Gap(
                        Gap.Cause.DELETED,
                        first == null ? startOffset : first.startOffset(),
                        endOffset,
                        new Window(
                                first == null
                                        ? firstEffectMs(timeline, startOffset, notBeforeMs)
                                        : first.affected().firstMs(),
                                FOREVER_MS),
                        true));
        Optional.ofNullable(lastStarts.get(timeline.id())).ifPresent(this::add);
    }

    /** Once the cluster's log starts after a gap, a restore no longer needs its records. */
    void add(Index.LogStart start) {
        lastStarts.put(start.timelineId(), start);
        Gap gap = gaps.get(start.timelineId());
        if (gap != null && gap.affected().lastMs() == FOREVER_MS && start.offset() >= gap.endOffset()) {
            gaps.put(
                    start.timelineId(),
                    new Gap(
                            gap.cause(),
                            gap.startOffset(),
                            gap.endOffset(),
                            new Window(gap.affected().firstMs(), start.seenMs() - 1),
                            true));
        }
    }

    /** The entry of a lost chunk gives the exact time from which restores lack records. */
    void onLostChunk(Chunk chunk) {
        firstLostChunks.putIfAbsent(chunk.timelineId(), chunk);
        lostChunkEnds.put(chunk.timelineId(), chunk.endOffset());
    }

    /** A transaction's record takes effect at its commit time, which can precede its arrival. */
    private long firstEffectMs(Timeline timeline, long offset, long notBeforeMs) {
        Chunk chunk = firstLostChunks.get(timeline.id());
        long arrivalMs = chunk != null && chunk.startOffset() <= offset
                ? Math.max(notBeforeMs, chunk.arrival().firstMs())
                : notBeforeMs;
        return Math.max(0, arrivalMs - timeline.latenessMs());
    }

    void onLostIndex() {
        indexIsLost = true;
    }

    boolean isEmpty() {
        return gaps.isEmpty() && !indexIsLost;
    }

    /** Includes lost chunks within an earlier gap, which make no new one but which a restore with gaps could read. */
    List<Verification.Loss> describe(Catalog catalog) {
        List<Verification.Loss> losses = new ArrayList<>();
        for (Timeline timeline : catalog.timelines()) {
            Gap gap = gaps.get(timeline.id());
            Chunk first = firstLostChunks.get(timeline.id());
            long startOffset = Math.max(
                    timeline.startOffset(),
                    Math.min(
                            gap == null ? Long.MAX_VALUE : gap.startOffset(),
                            first == null ? Long.MAX_VALUE : first.startOffset()));
            long endOffset = Math.max(gap == null ? 0 : gap.endOffset(), lostChunkEnds.getOrDefault(timeline.id(), 0L));
            if (startOffset < endOffset) {
                String topic = catalog.topic(timeline.topicId()).orElseThrow().name();
                losses.add(new Verification.Loss(topic, timeline.partition(), timeline.id(), startOffset, endOffset));
            }
        }
        return losses;
    }

    Change toChange(RepositoryState state) {
        Catalog catalog = state.toCatalog();
        List<Timeline> changed = new ArrayList<>();
        List<Index.LogStart> starts = new ArrayList<>();
        int nextId = state.nextTimelineId();
        for (TopicHistory topic : catalog.topics()) {
            List<Timeline> timelines = catalog.timelines(topic);
            for (int i = 0; i < timelines.size(); i++) {
                Timeline timeline = timelines.get(i);
                lostStart(timeline, state.listedMs()).ifPresent(starts::add);
                Gap gap = gaps.get(timeline.id());
                if (gap != null) {
                    changed.add(withGap(timeline, gap));
                    boolean isNewest =
                            i + 1 == timelines.size() || timelines.get(i + 1).partition() != timeline.partition();
                    if (isNewest && gap.affected().lastMs() == FOREVER_MS) {
                        changed.add(successor(timeline, nextId++, state.listedMs()));
                    }
                }
            }
        }
        return Change.of(new Change.Append(state.listedMs(), List.of(), changed, new Index(List.of(), starts)));
    }

    /** A lost index may have held the timeline's last change of the log start. */
    private Optional<Index.LogStart> lostStart(Timeline timeline, long listedMs) {
        long known = Optional.ofNullable(lastStarts.get(timeline.id()))
                .map(Index.LogStart::offset)
                .orElse(0L);
        long offset = timeline.resume().logStartOffset();
        return indexIsLost && offset > Math.max(known, timeline.startOffset())
                ? Optional.of(new Index.LogStart(
                        timeline.id(),
                        Math.min(listedMs, Math.max(timeline.fromMs(), timeline.completeUntilMs())),
                        offset))
                : Optional.empty();
    }

    private static Timeline withGap(Timeline timeline, Gap gap) {
        return new Timeline(
                timeline.id(),
                timeline.topicId(),
                timeline.partition(),
                timeline.fromMs(),
                timeline.firstArrivalMs(),
                timeline.startOffset(),
                timeline.endOffset(),
                timeline.approximateEndOffset(),
                timeline.completeUntilMs(),
                Stream.concat(timeline.gaps().stream(), Stream.of(gap))
                        .sorted(Comparator.comparingLong(Gap::startOffset))
                        .toList(),
                timeline.resume());
    }

    private static Timeline successor(Timeline timeline, int id, long listedMs) {
        long fromMs = Math.max(listedMs, Math.max(timeline.fromMs(), timeline.completeUntilMs())) + 1;
        return new Timeline(
                id,
                timeline.topicId(),
                timeline.partition(),
                fromMs,
                timeline.firstArrivalMs(),
                0,
                0,
                0,
                -1,
                List.of(),
                Timeline.Resume.opened(fromMs, 0));
    }
}
