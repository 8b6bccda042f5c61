// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.format.Index;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Finds the first chunk that each of some timelines has after a restore's time. Its start offset shows whether an index
 * just before that time is missing from the list.
 */
final class NextChunks {
    private static final int FIRST_SLICE = 8;

    private final Repository repository;
    private final BitSet pending;
    private final List<Pack> found = new ArrayList<>();

    private NextChunks(Repository repository, BitSet timelines) {
        this.repository = repository;
        this.pending = (BitSet) timelines.clone();
    }

    /** Searches the indexes, oldest first, until every timeline has a chunk that arrived after {@code untilMs}. */
    static Index find(
            Repository repository, Summaries summaries, List<String> indexes, BitSet timelines, long untilMs) {
        NextChunks search = new NextChunks(repository, timelines);
        int from = 0;
        for (int size = FIRST_SLICE; from < indexes.size() && !search.pending.isEmpty(); size *= 2) {
            int to = Math.min(indexes.size(), from + size);
            summaries.forEach(
                    indexes.subList(from, to),
                    (key, summary) -> summary.ifPresent(known -> search.visit(key, known, untilMs)));
            from = to;
        }
        return new Index(search.found, List.of());
    }

    private void visit(String key, IndexSummary summary, long untilMs) {
        BitSet needed = summary.timelinesBy(Long.MAX_VALUE);
        needed.andNot(summary.timelinesBy(untilMs));
        needed.and(pending);
        if (needed.isEmpty()) {
            return;
        }
        for (Pack pack :
                summary.entriesOf(needed).orElseGet(() -> repository.index(key)).packs()) {
            for (Chunk chunk : pack.chunks()) {
                if (needed.get(chunk.timelineId())) {
                    needed.clear(chunk.timelineId());
                    pending.clear(chunk.timelineId());
                    found.add(new Pack(pack.key(), List.of(chunk)));
                }
            }
        }
    }
}
