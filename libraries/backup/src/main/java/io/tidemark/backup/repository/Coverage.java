// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.Gap;
import io.tidemark.backup.catalog.Interlude;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.format.Index;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds the offsets of each timeline that its intact chunks do not cover, although the backup had them. */
final class Coverage {
    /** Receives lost offsets. */
    interface Losses {
        /** They did not arrive before {@code bounds} begins, and no restorable time after it needs them. */
        void add(Timeline timeline, long startOffset, long endOffset, Window bounds);
    }

    /** Offsets without a chunk. {@code notBeforeMs} is when the preceding intact record arrived, or 0. */
    private record Hole(long startOffset, long endOffset, long notBeforeMs) {}

    private final Catalog catalog;
    private final Losses losses;
    private final Map<Integer, Long> coveredEnds = new HashMap<>();
    private final Map<Integer, Long> lastArrivalsMs = new HashMap<>();

    /** The holes within merged gaps, until the interludes that follow a few gaps later show which were never read. */
    private final Map<Integer, Deque<Hole>> undecided = new HashMap<>();

    private long doneOffsets;

    /** The catalog is the stored one, with its merged gaps. */
    Coverage(Catalog catalog, Losses losses) {
        this.catalog = catalog;
        this.losses = losses;
    }

    /** Takes intact chunks in the order of the indexes. */
    void add(List<Chunk> chunks) {
        for (Chunk chunk : chunks) {
            catalog.timeline(chunk.timelineId()).ifPresent(timeline -> {
                cover(timeline, chunk.startOffset(), chunk.endOffset());
                lastArrivalsMs.put(timeline.id(), chunk.arrival().lastMs());
            });
        }
    }

    /** Takes an index's interludes, after its chunks. */
    void addInterludes(Index index) {
        index.interludeEntries().stream()
                .map(Interlude::of)
                .filter(interlude -> interlude.cause() == Gap.Cause.DELETED)
                .forEach(interlude ->
                        catalog.timeline(interlude.timelineId()).ifPresent(timeline -> check(timeline, interlude)));
    }

    /** Reports what is missing after the last chunks. */
    void finish() {
        catalog.timelines().forEach(timeline -> cover(timeline, timeline.endOffset(), timeline.endOffset()));
    }

    long doneOffsets() {
        return doneOffsets;
    }

    private void cover(Timeline timeline, long startOffset, long endOffset) {
        long covered = coveredEnds.getOrDefault(timeline.id(), timeline.startOffset());
        coveredEnds.put(timeline.id(), Math.max(covered, endOffset));
        doneOffsets += Math.max(0, endOffset - covered);
        long notBeforeMs = lastArrivalsMs.getOrDefault(timeline.id(), 0L);
        for (Gap gap : timeline.gaps()) {
            Hole inside =
                    new Hole(Math.max(covered, gap.startOffset()), Math.min(startOffset, gap.endOffset()), notBeforeMs);
            if (gap.cause() == Gap.Cause.DELETED && gap.merged() != null && inside.startOffset < inside.endOffset) {
                undecided
                        .computeIfAbsent(timeline.id(), id -> new ArrayDeque<>())
                        .add(inside);
            }
        }
        report(timeline, covered, startOffset, new Window(notBeforeMs, Long.MAX_VALUE), true);
    }

    private void check(Timeline timeline, Interlude interlude) {
        cover(timeline, interlude.endOffset(), interlude.endOffset());
        Deque<Hole> holes = undecided.getOrDefault(timeline.id(), new ArrayDeque<>());
        while (!holes.isEmpty() && holes.element().startOffset < interlude.endOffset()) {
            Hole hole = holes.remove();
            report(
                    timeline,
                    Math.max(hole.startOffset, interlude.startOffset()),
                    Math.min(hole.endOffset, interlude.endOffset()),
                    new Window(hole.notBeforeMs, interlude.times().lastMs()),
                    false);
            if (hole.endOffset > interlude.endOffset()) {
                holes.addFirst(new Hole(interlude.endOffset(), hole.endOffset, hole.notBeforeMs));
            }
        }
    }

    /** Reports the offsets that no gap accounts for. */
    private void report(Timeline timeline, long startOffset, long endOffset, Window bounds, boolean countsMerged) {
        long from = startOffset;
        for (Gap gap : timeline.gaps()) {
            if (gap.cause() == Gap.Cause.DELETED
                    && gap.startOffset() < endOffset
                    && (countsMerged || gap.merged() == null)) {
                if (from < gap.startOffset()) {
                    losses.add(timeline, from, gap.startOffset(), bounds);
                }
                from = Math.max(from, gap.endOffset());
            }
        }
        if (from < endOffset) {
            losses.add(timeline, from, endOffset, bounds);
        }
    }
}
