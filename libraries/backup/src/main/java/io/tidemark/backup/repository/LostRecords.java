// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.Gap;
import io.tidemark.backup.catalog.MergedGaps;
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
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Turns offsets that the repository has lost into gaps, and into new timelines that make the next backup copy them again. */
final class LostRecords implements Coverage.Losses {
    /** Ends a gap that lasts as long as its timeline. {@code Long.MAX_VALUE} would mark it as still open. */
    private static final long FOREVER_MS = Long.MAX_VALUE - 1;

    /** Further losses of a timeline extend its last gap. */
    private static final int GAPS_MAX = 1_024;

    /** By timeline id. The times between two losses stay restorable if the cluster had deleted the first by then. */
    private final SortedMap<Integer, List<Gap>> gaps = new TreeMap<>();

    private final Map<Integer, Index.LogStart> lastStarts = new HashMap<>();

    /** The first chunk of each run of lost chunks, by timeline id and start offset. */
    private final Map<Integer, NavigableMap<Long, Chunk>> firstLostChunks = new HashMap<>();

    private final Map<Integer, Long> lostChunkEnds = new HashMap<>();
    private boolean indexIsLost;

    @Override
    public void add(Timeline timeline, long startOffset, long endOffset, Window bounds) {
        List<Gap> known = gaps.computeIfAbsent(timeline.id(), id -> new ArrayList<>());
        Gap gap = lost(
                startOffset,
                endOffset,
                firstEffectMs(timeline, startOffset, bounds.firstMs()),
                Math.min(FOREVER_MS, bounds.lastMs()));
        known.add(known.size() < GAPS_MAX ? gap : union(known.remove(known.size() - 1), gap));
        Optional.ofNullable(lastStarts.get(timeline.id())).ifPresent(this::add);
    }

    /** Once the cluster's log starts after a gap, a restore no longer needs its records. */
    void add(Index.LogStart start) {
        lastStarts.put(start.timelineId(), start);
        Optional.ofNullable(gaps.get(start.timelineId()))
                .ifPresent(known -> known.replaceAll(
                        gap -> gap.affected().lastMs() >= start.seenMs() && start.offset() >= gap.endOffset()
                                ? lost(
                                        gap.startOffset(),
                                        gap.endOffset(),
                                        gap.affected().firstMs(),
                                        start.seenMs() - 1)
                                : gap));
    }

    /** The entry of a lost chunk gives the exact time from which restores lack records. */
    void onLostChunk(Chunk chunk) {
        NavigableMap<Long, Chunk> firsts = firstLostChunks.computeIfAbsent(chunk.timelineId(), id -> new TreeMap<>());
        if (chunk.startOffset() > lostChunkEnds.getOrDefault(chunk.timelineId(), -1L) && firsts.size() < GAPS_MAX) {
            firsts.put(chunk.startOffset(), chunk);
        }
        lostChunkEnds.put(chunk.timelineId(), chunk.endOffset());
    }

    /** A transaction's record takes effect at its commit time, which can precede its arrival. */
    private long firstEffectMs(Timeline timeline, long offset, long notBeforeMs) {
        long arrivalMs = Optional.ofNullable(firstLostChunks.get(timeline.id()))
                .map(firsts -> firsts.floorEntry(offset))
                .map(first -> Math.max(notBeforeMs, first.getValue().arrival().firstMs()))
                .orElse(notBeforeMs);
        return Math.max(0, arrivalMs - timeline.latenessMs());
    }

    /** A timeline's new gaps in offset order. Those whose times overlap are joined. */
    private List<Gap> gapsOf(Timeline timeline) {
        List<Gap> sorted = new ArrayList<>(gaps.getOrDefault(timeline.id(), List.of()));
        sorted.sort(Comparator.comparingLong(Gap::startOffset));
        List<Gap> joined = new ArrayList<>();
        for (Gap gap : sorted) {
            int last = joined.size() - 1;
            boolean overlaps = last >= 0
                    && gap.affected().firstMs() <= joined.get(last).affected().lastMs();
            joined.add(overlaps ? union(joined.remove(last), gap) : gap);
        }
        return joined;
    }

    private static Gap union(Gap one, Gap other) {
        return lost(
                Math.min(one.startOffset(), other.startOffset()),
                Math.max(one.endOffset(), other.endOffset()),
                Math.min(one.affected().firstMs(), other.affected().firstMs()),
                Math.max(one.affected().lastMs(), other.affected().lastMs()));
    }

    private static Gap lost(long startOffset, long endOffset, long firstMs, long lastMs) {
        return new Gap(Gap.Cause.DELETED, startOffset, endOffset, new Window(firstMs, lastMs), true);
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
            Gap gap = gapsOf(timeline).stream().reduce(LostRecords::union).orElse(null);
            NavigableMap<Long, Chunk> firsts = firstLostChunks.get(timeline.id());
            long startOffset = Math.max(
                    timeline.startOffset(),
                    Math.min(
                            gap == null ? Long.MAX_VALUE : gap.startOffset(),
                            firsts == null ? Long.MAX_VALUE : firsts.firstKey()));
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
                List<Gap> added = gapsOf(timeline);
                if (!added.isEmpty()) {
                    changed.add(withGaps(timeline, added));
                    boolean isNewest =
                            i + 1 == timelines.size() || timelines.get(i + 1).partition() != timeline.partition();
                    if (isNewest && added.get(added.size() - 1).affected().lastMs() == FOREVER_MS) {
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

    private static Timeline withGaps(Timeline timeline, List<Gap> added) {
        return MergedGaps.withGaps(
                timeline,
                Stream.concat(timeline.gaps().stream(), added.stream())
                        .sorted(Comparator.comparingLong(Gap::startOffset))
                        .toList());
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
