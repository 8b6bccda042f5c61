// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.GroupSnapshot;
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
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The index entries that a restore of some timelines needs. It reads the indexes from the newest to the oldest, skipping
 * those without the timelines, those after the restored time, and those before the records that the cluster then held
 * or that a snapshot covers. Of the later entries it adds each timeline's first.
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

    /** The timelines with entries in an index that was skipped as too late. */
    private final BitSet skipped = new BitSet();

    /** The timelines that have a chunk from after {@code untilMs} in an index that was read. */
    private final BitSet passed = new BitSet();

    private final BitSet startFound = new BitSet();
    private final Map<Integer, Long> starts = new TreeMap<>();
    private final Map<Integer, Long> lowestOffsets = new HashMap<>();
    private final Map<Integer, GroupSnapshot.Part> covered = new HashMap<>();
    private final Set<String> directories = new TreeSet<>();
    private final Deque<Supplier<Index>> parts = new ArrayDeque<>();
    private long keptBytes;
    private String oldestSkipped = "";

    Selection(Repository repository, Set<Integer> timelines, long startMs, long untilMs, GroupSnapshot groups) {
        this.repository = repository;
        this.storage = repository.storage();
        this.startMs = startMs;
        this.untilMs = untilMs;
        for (int id : timelines) {
            wanted.set(id);
            starts.put(id, repository.storedCatalog().timeline(id).orElseThrow().startOffset());
        }
        for (GroupSnapshot.Part part : groups.parts()) {
            repository
                    .storedCatalog()
                    .timeline(part.timelineId())
                    .filter(timeline -> wanted.get(timeline.id()) && part.beginsWith(timeline))
                    .ifPresent(timeline -> {
                        if (part.endsWith(timeline)) {
                            starts.put(timeline.id(), part.endOffset());
                            wanted.clear(timeline.id());
                        } else {
                            covered.put(timeline.id(), part);
                        }
                    });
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

    /** Lists the directories of {@link #packs} in parallel, and returns a test for whether a pack was in the listing. */
    public Predicate<Pack> listPresentPacks() {
        ObjectSet present = new ObjectSet();
        try (Prefetch listings = new Prefetch()) {
            directories.forEach(
                    directory -> listings.add(0, () -> keysIn(directory), keys -> keys.forEach(present::add)));
            listings.finish();
        }
        return pack -> present.contains(pack.key());
    }

    private List<String> keysIn(String directory) {
        List<String> keys = new ArrayList<>();
        storage.store().forEach(directory, entry -> keys.add(entry.key()));
        return keys;
    }

    private void scan() {
        Index tail = repository.state().tail().only(wanted::get);
        tail.packs().forEach(pack -> pack.chunks().forEach(chunk -> {
            if (chunk.arrival().firstMs() <= untilMs) {
                begun.set(chunk.timelineId());
            }
        }));
        note(tail);
        List<String> indexes = repository.state().indexes();
        Summaries summaries = new Summaries(storage);
        scanIndexes(indexes, summaries);
        skipped.andNot(passed);
        if (!skipped.isEmpty()) {
            Index next = NextChunks.find(
                    repository,
                    summaries,
                    indexes.subList(indexes.indexOf(oldestSkipped), indexes.size()),
                    skipped,
                    untilMs);
            parts.addLast(() -> next);
        }
        parts.addLast(() -> tail);
    }

    private void scanIndexes(List<String> indexes, Summaries summaries) {
        List<String> newestFirst = new ArrayList<>(indexes);
        Collections.reverse(newestFirst);
        try (Prefetch reads = new Prefetch()) {
            summaries.forEach(newestFirst, (key, summary) -> {
                BitSet needed = neededIn(key, summary);
                Optional<Index> known = summary.flatMap(found -> found.entriesOf(needed));
                if (!needed.isEmpty()) {
                    long entries = known.map(Index::entries)
                            .or(() -> summary.map(IndexSummary::entries))
                            .orElse(Index.ENTRIES_TARGET);
                    reads.add(
                            entries * Prefetch.ENTRY_BYTES,
                            // The late entries of another timeline need not follow those that are kept.
                            () -> known.orElseGet(() -> repository.index(key)).only(needed::get),
                            index -> keep(key, index));
                }
            });
            reads.finish();
        }
    }

    /** Once a timeline has begun, none of its indexes is skipped, even if a clock made its entries look late. */
    private BitSet neededIn(String key, Optional<IndexSummary> summary) {
        begun.or(summary.map(known -> known.timelinesBy(untilMs)).orElse(wanted));
        BitSet needed =
                summary.map(known -> known.timelinesBy(Long.MAX_VALUE)).orElseGet(() -> (BitSet) wanted.clone());
        needed.and(open);
        BitSet late = (BitSet) needed.clone();
        late.andNot(begun);
        if (!late.isEmpty()) {
            skipped.or(late);
            oldestSkipped = key;
        }
        needed.and(begun);
        return needed;
    }

    private void keep(String key, Index index) {
        note(index);
        index.packs().forEach(pack -> pack.chunks().stream()
                .filter(chunk -> chunk.arrival().lastMs() > untilMs)
                .forEach(chunk -> passed.set(chunk.timelineId())));
        if (index.packs().isEmpty()) {
            return;
        }
        if (keptBytes < KEPT_BYTES_MAX) {
            byte[] kept = storage.encode(key, new Index(index.packs(), List.of()));
            keptBytes += kept.length;
            parts.addFirst(() -> storage.decode(key, kept, Index.class));
        } else {
            BitSet timelines = new BitSet();
            index.forEachTimelineId(timelines::set);
            parts.addFirst(() -> repository.index(key).only(timelines::get));
        }
    }

    private void note(Index index) {
        for (Index.LogStart start : index.logStarts()) {
            if (start.seenMs() <= startMs) {
                starts.merge(start.timelineId(), start.offset(), Math::max);
                startFound.set(start.timelineId());
            }
        }
        for (Pack pack : index.packs()) {
            directories.add(pack.key().substring(0, pack.key().lastIndexOf('/') + 1));
            pack.chunks().forEach(this::note);
        }
        // Log starts only rise, so the newest one is final.
        startFound.stream()
                .filter(id -> lowestOffsets.getOrDefault(id, Long.MAX_VALUE) <= starts.getOrDefault(id, 0L))
                .forEach(open::clear);
    }

    private void note(Chunk chunk) {
        lowestOffsets.merge(chunk.timelineId(), chunk.startOffset(), Math::min);
        GroupSnapshot.Part part = covered.get(chunk.timelineId());
        if (part != null && part.endsWith(chunk)) {
            starts.merge(chunk.timelineId(), part.endOffset(), Math::max);
            open.clear(chunk.timelineId());
        }
    }
}
