// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.format.Index;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The index entries that a restore of some timelines needs. It reads the indexes from the newest to the oldest, skipping
 * those without the timelines, those after the restored time, and those before the records that the cluster then held.
 * Up to 32 MiB of entries are kept, compressed; the indexes of the others are read again by each pass over the packs.
 */
public final class Selection {
    private static final long KEPT_BYTES_MAX = 32 << 20;

    private final Repository repository;
    private final Storage storage;
    private final long startMs;
    private final long untilMs;
    private final BitSet wanted = new BitSet();

    /** The timelines for which an older index may still matter. */
    private final BitSet open = new BitSet();

    /** The timelines that have reached an index with entries up to {@code untilMs}. */
    private final BitSet begun = new BitSet();

    private final BitSet startFound = new BitSet();
    private final Map<Integer, Long> starts = new TreeMap<>();
    private final Map<Integer, Long> lowestOffsets = new HashMap<>();
    private final Deque<Supplier<Index>> parts = new ArrayDeque<>();
    private long keptBytes;

    Selection(Repository repository, Set<Integer> timelines, long startMs, long untilMs) {
        this.repository = repository;
        this.storage = repository.storage();
        this.startMs = startMs;
        this.untilMs = untilMs;
        for (int id : timelines) {
            wanted.set(id);
            starts.put(id, repository.catalog().timeline(id).orElseThrow().startOffset());
        }
        open.or(wanted);
        if (!open.isEmpty()) {
            scan();
        }
    }

    /** Packs with only the selected timelines' chunks, in offset order. They may include chunks outside the times. */
    public Iterable<Pack> packs() {
        return () -> new Iterator<>() {
            private final Iterator<Supplier<Index>> remaining = parts.iterator();
            private Iterator<Pack> current = Collections.emptyIterator();

            @Override
            public boolean hasNext() {
                while (!current.hasNext() && remaining.hasNext()) {
                    current = remaining.next().get().packs().iterator();
                }
                return current.hasNext();
            }

            @Override
            public Pack next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return current.next();
            }
        };
    }

    /** The log start offset of each selected timeline at the start time. */
    public Map<Integer, Long> logStarts() {
        return Collections.unmodifiableMap(starts);
    }

    private void scan() {
        Index tail = filter(repository.state().tail());
        tail.packs().forEach(pack -> pack.chunks().forEach(chunk -> {
            if (chunk.arrival().firstMs() <= untilMs) {
                begun.set(chunk.timelineId());
            }
        }));
        note(tail);
        parts.addFirst(() -> tail);
        List<String> newestFirst = new ArrayList<>(repository.state().indexes());
        Collections.reverse(newestFirst);
        try (Prefetch reads = new Prefetch()) {
            new Summaries(storage).forEach(newestFirst, (key, summary) -> {
                if (needs(summary)) {
                    long entries = summary.map(IndexSummary::entries).orElse(Index.ENTRIES_TARGET);
                    reads.add(
                            entries * Prefetch.ENTRY_BYTES,
                            () -> filter(repository.index(key)),
                            index -> keep(key, index));
                }
            });
            reads.finish();
        }
    }

    /** Once a timeline has begun, none of its indexes is skipped, even if a clock made its entries look late. */
    private boolean needs(Optional<IndexSummary> summary) {
        begun.or(summary.map(known -> known.timelinesBy(untilMs)).orElse(wanted));
        BitSet needed =
                summary.map(known -> known.timelinesBy(Long.MAX_VALUE)).orElseGet(() -> (BitSet) wanted.clone());
        needed.and(begun);
        return needed.intersects(open);
    }

    private void keep(String key, Index index) {
        note(index);
        if (index.packs().isEmpty()) {
            return;
        }
        if (keptBytes < KEPT_BYTES_MAX) {
            byte[] kept = storage.encode(key, new Index(index.packs(), List.of()));
            keptBytes += kept.length;
            parts.addFirst(() -> storage.decode(key, kept, Index.class));
        } else {
            parts.addFirst(() -> filter(repository.index(key)));
        }
    }

    private void note(Index index) {
        for (Index.LogStart start : index.logStarts()) {
            if (start.seenMs() <= startMs) {
                starts.merge(start.timelineId(), start.offset(), Math::max);
                startFound.set(start.timelineId());
            }
        }
        index.packs().forEach(pack -> pack.chunks()
                .forEach(chunk -> lowestOffsets.merge(chunk.timelineId(), chunk.startOffset(), Math::min)));
        // Log starts only rise, so the newest one is final.
        startFound.stream()
                .filter(id -> lowestOffsets.getOrDefault(id, Long.MAX_VALUE) <= starts.getOrDefault(id, 0L))
                .forEach(open::clear);
    }

    private Index filter(Index index) {
        return new Index(
                index.packs().stream()
                        .map(pack -> new Pack(
                                pack.key(),
                                pack.chunks().stream()
                                        .filter(chunk -> wanted.get(chunk.timelineId()))
                                        .toList()))
                        .filter(pack -> !pack.chunks().isEmpty())
                        .toList(),
                index.logStarts().stream()
                        .filter(start -> wanted.get(start.timelineId()))
                        .toList());
    }
}
