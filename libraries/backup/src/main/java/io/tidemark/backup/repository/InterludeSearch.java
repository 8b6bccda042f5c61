// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Interlude;
import io.tidemark.backup.catalog.MergedGaps;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.format.Index;
import io.tidemark.backup.format.RepositoryState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.stream.Collectors;

/** Splits a catalog's merged gaps at the interludes that are nearest to a time. Their number bounds its memory and its reads. */
final class InterludeSearch {
    /** An index with interludes, none of which is nearer than {@code distanceMs}. */
    private record Candidate(String key, long distanceMs, int entries) {}

    private final long timeMs;
    private final int limit;

    /** The farthest comes first. */
    private final PriorityQueue<Interlude> nearest;

    private InterludeSearch(long timeMs, int limit) {
        this.timeMs = timeMs;
        this.limit = limit;
        this.nearest = new PriorityQueue<>(Comparator.<Interlude>comparingLong(each -> distanceMs(each.times()))
                .reversed());
    }

    /** {@code stored} is the state's catalog. The times that only a lost index recorded are not restorable. */
    static Catalog split(Storage storage, RepositoryState state, Catalog stored, long timeMs, int limit) {
        if (state.timelines().stream().noneMatch(MergedGaps::existIn)) {
            return stored;
        }
        InterludeSearch search = new InterludeSearch(timeMs, limit);
        search.add(state.tail());
        search.read(storage, state.indexes());
        Map<Integer, List<Interlude>> found =
                search.nearest.stream().collect(Collectors.groupingBy(Interlude::timelineId));
        List<Timeline> timelines = new ArrayList<>();
        for (Timeline timeline : state.timelines()) {
            timelines.add(MergedGaps.split(timeline, found.getOrDefault(timeline.id(), List.of()))
                    .pruned(0, stored.topic(timeline.topicId()).orElseThrow().prunedBeforeMs()));
        }
        return new Catalog(state.listedMs(), state.topics(), timelines, stored.missed());
    }

    private void read(Storage storage, List<String> indexes) {
        List<Candidate> candidates = new ArrayList<>();
        new Summaries(storage).forEach(indexes, (key, summary) -> {
            if (summary.isEmpty()) {
                candidates.add(new Candidate(key, 0, Index.ENTRIES_TARGET));
            }
            summary.map(IndexSummary::interludes)
                    .ifPresent(times -> candidates.add(
                            new Candidate(key, distanceMs(times), summary.get().entries())));
        });
        candidates.sort(Comparator.comparingLong(Candidate::distanceMs));
        try (Prefetch reads = new Prefetch()) {
            for (Candidate next : candidates) {
                if (nearest.size() >= limit
                        && next.distanceMs() > distanceMs(nearest.element().times())) {
                    break;
                }
                reads.add(
                        (long) next.entries() * Prefetch.ENTRY_BYTES,
                        () -> storage.findIndex(next.key()).orElse(Index.EMPTY),
                        this::add);
            }
            reads.finish();
        }
    }

    private void add(Index index) {
        for (List<Long> entry : index.interludeEntries()) {
            nearest.add(Interlude.of(entry));
            // Those that contain the time always stay. A timeline has one for each cause.
            if (nearest.size() > limit && distanceMs(nearest.element().times()) > 0) {
                nearest.remove();
            }
        }
    }

    private long distanceMs(Window times) {
        return Math.max(0, Math.max(times.firstMs() - timeMs, timeMs - times.lastMs()));
    }
}
