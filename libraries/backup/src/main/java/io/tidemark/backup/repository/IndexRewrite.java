// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.Interlude;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.format.Index;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Writes the indexes and packs that remain after a prune, one at a time and without changing a timeline's order of chunks. */
final class IndexRewrite {
    /** Adjacent packs below this size are merged. */
    private static final int SMALL_BYTES = RepositoryWriter.PACK_BYTES / 8;

    private final Repository snapshot;
    private final RepositoryWriter writer;
    private final Retention retention;
    private final ChunkErasure erasure;
    private final boolean merges;
    private final List<String> indexes = new ArrayList<>();
    private final List<String> replaced = new ArrayList<>();
    private final List<Pack> packs = new ArrayList<>();
    private final List<Index.LogStart> logStarts = new ArrayList<>();
    private final List<List<Long>> interludes = new ArrayList<>();

    /** Adjacent packs whose chunks go into the next new pack. */
    private final List<Pack> run = new ArrayList<>();

    private long runBytes;
    private int entries;
    private long freedBytes;
    private long unreadablePacks;

    /** The new list of index objects, those that are no longer in it, and how much smaller the packs are. */
    record Result(List<String> indexes, List<String> replaced, long freedBytes, long unreadablePacks) {}

    IndexRewrite(
            Repository snapshot, RepositoryWriter writer, Retention retention, ChunkErasure erasure, boolean merges) {
        this.erasure = erasure;
        this.snapshot = snapshot;
        this.writer = writer;
        this.retention = retention;
        this.merges = merges;
    }

    Result run() {
        Set<String> summarized = new HashSet<>();
        new Summaries(snapshot.storage())
                .forEach(snapshot.state().indexes(), (key, summary) -> summary.ifPresent(found -> summarized.add(key)));
        SummaryWriter missingSummaries = new SummaryWriter(snapshot.storage());
        for (String key : snapshot.state().indexes()) {
            Index index = snapshot.index(key);
            List<Index.LogStart> neededStarts =
                    index.logStarts().stream().filter(retention::needs).toList();
            List<List<Long>> neededInterludes = index.interludeEntries().stream()
                    .filter(entry -> retention.needs(Interlude.of(entry)))
                    .toList();
            boolean unchanged = neededStarts.size() == index.logStarts().size()
                    && neededInterludes.size() == index.interludeEntries().size()
                    && index.packs().stream().noneMatch(this::changes)
                    && !hasAdjacentSmallPacks(index);
            // Small indexes are merged, which keeps their list short.
            if (unchanged && index.entries() >= Index.ENTRIES_TARGET / 2) {
                closeIndex();
                indexes.add(key);
                if (summarized.contains(key)) {
                    missingSummaries.flush();
                } else {
                    missingSummaries.add(key, index);
                }
            } else {
                replaced.add(key);
                logStarts.addAll(neededStarts);
                entries += neededStarts.size();
                index.packs().forEach(this::add);
                // They must not precede their chunks.
                interludes.addAll(neededInterludes);
                entries += neededInterludes.size();
                closeIndexIfFull();
            }
        }
        closeIndex();
        missingSummaries.flush();
        return new Result(indexes, replaced, freedBytes, unreadablePacks);
    }

    private boolean changes(Pack pack) {
        return retention.freeableBytes(pack) > 0 || erasure.changes(pack);
    }

    private boolean hasAdjacentSmallPacks(Index index) {
        return IntStream.range(1, index.packs().size())
                .anyMatch(i -> isSmall(index.packs().get(i - 1))
                        && isSmall(index.packs().get(i)));
    }

    private boolean isSmall(Pack pack) {
        return merges && pack.sizeBytes() < SMALL_BYTES;
    }

    private void add(Pack pack) {
        List<Chunk> kept = keptChunks(pack);
        entries += kept.size();
        if (kept.isEmpty()) {
            freedBytes += pack.sizeBytes();
        } else if (changes(pack) || isSmall(pack)) {
            run.add(pack);
            runBytes += kept.stream().mapToLong(Chunk::storedBytes).sum();
            if (runBytes >= RepositoryWriter.PACK_BYTES) {
                closeRun();
            }
        } else {
            closeRun();
            packs.add(pack);
        }
        closeIndexIfFull();
    }

    private List<Chunk> keptChunks(Pack pack) {
        return pack.chunks().stream().filter(retention::needs).toList();
    }

    private void closeRun() {
        if (run.size() == 1 && !changes(run.get(0))) {
            packs.addAll(run);
        } else if (!run.isEmpty()) {
            copyRun();
        }
        run.clear();
        runBytes = 0;
    }

    private void copyRun() {
        PackMerger merger = new PackMerger(writer);
        try (Prefetch reads = new Prefetch()) {
            for (Pack pack : run) {
                List<Chunk> kept = keptChunks(pack);
                reads.add(PackRead.heapBytes(pack), () -> PackRead.of(snapshot.storage(), pack), read -> {
                    if (new HashSet<>(read.intact()).containsAll(kept)) {
                        freedBytes += retention.freeableBytes(pack);
                        for (Chunk chunk : kept) {
                            if (erasure.mayChange(chunk) && erasure.changes(pack)) {
                                merger.encode(chunk, erasure.apply(chunk, snapshot.read(pack, chunk)));
                            } else {
                                merger.add(List.of(chunk), read.stored());
                            }
                        }
                    } else {
                        // An unreadable pack keeps its entry, so that it can still be recovered from a copy.
                        unreadablePacks++;
                        merger.finish().ifPresent(packs::add);
                        packs.add(pack);
                    }
                });
            }
            reads.finish();
        }
        merger.finish().ifPresent(packs::add);
    }

    private void closeIndexIfFull() {
        if (entries >= Index.ENTRIES_TARGET) {
            closeIndex();
        }
    }

    private void closeIndex() {
        closeRun();
        if (entries > 0) {
            indexes.add(writer.writeIndex(new Index(packs, logStarts, interludes)));
            packs.clear();
            logStarts.clear();
            interludes.clear();
            entries = 0;
        }
    }
}
