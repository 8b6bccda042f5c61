// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.Gap;
import io.tidemark.backup.catalog.Timeline;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Finds the offsets of each timeline that its intact chunks do not cover, although the backup had them. */
final class Coverage {
    /** Receives lost offsets in ascending order per timeline. */
    interface Losses {
        /** {@code notBeforeMs} is when the preceding intact record arrived, or 0. */
        void add(Timeline timeline, long startOffset, long endOffset, long notBeforeMs);
    }

    private final Catalog catalog;
    private final Losses losses;
    private final Map<Integer, Long> coveredEnds = new HashMap<>();
    private final Map<Integer, Long> lastArrivalsMs = new HashMap<>();
    private long doneOffsets;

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
        for (Gap gap : timeline.gaps()) {
            if (gap.cause() == Gap.Cause.DELETED && gap.startOffset() < startOffset) {
                report(timeline, covered, gap.startOffset());
                covered = Math.max(covered, gap.endOffset());
            }
        }
        report(timeline, covered, startOffset);
    }

    private void report(Timeline timeline, long startOffset, long endOffset) {
        if (startOffset < endOffset) {
            losses.add(timeline, startOffset, endOffset, lastArrivalsMs.getOrDefault(timeline.id(), 0L));
        }
    }
}
