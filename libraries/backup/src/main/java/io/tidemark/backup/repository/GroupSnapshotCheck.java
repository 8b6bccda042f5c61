// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.GroupSnapshot;
import io.tidemark.backup.format.ChunkDecoder;
import io.tidemark.backup.format.Layout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Compares the newest snapshots of group offsets with a replay of their log. Each snapshot is built from the previous one,
 * so an error persists, and a restore cannot notice it. A timeline is compared up to its first chunk that is not read.
 */
final class GroupSnapshotCheck {
    private static final int SNAPSHOTS_MAX = 1_000;

    /** Twice the limit of a snapshot. */
    private static final long HEAP_BYTES_MAX = 2 * GroupSnapshotBuilder.HEAP_BYTES_MAX;

    /** The last chunk that a part covers. */
    private record End(int timelineId, long offset, long arrivalMs) {}

    private record Claim(String key, int offsetsHash) {}

    private final Storage storage;
    private final Map<End, List<Claim>> claims = new HashMap<>();
    private final Map<Integer, GroupOffsets> replays = new HashMap<>();
    private final Set<String> wrongKeys = new TreeSet<>();

    GroupSnapshotCheck(Storage storage, Catalog catalog) {
        this.storage = storage;
        Map<String, Long> sizes = new HashMap<>();
        storage.store().forEach(Layout.GROUPS, entry -> sizes.put(entry.key(), entry.sizeBytes()));
        try (Prefetch reads = new Prefetch()) {
            new TreeSet<>(sizes.keySet())
                    .descendingSet().stream()
                            .filter(key -> Layout.number(key).isPresent())
                            .limit(SNAPSHOTS_MAX)
                            .forEach(key -> reads.add(
                                    Verifier.DECODED_FACTOR * sizes.getOrDefault(key, 0L),
                                    () -> storage.readIfIntact(key, GroupSnapshot.class),
                                    found -> found.ifPresent(snapshot -> expect(key, snapshot, catalog))));
            reads.finish();
        }
    }

    /** Takes packs in the order of the indexes. */
    void add(PackRead pack) {
        for (Chunk chunk : pack.intact()) {
            GroupOffsets replay = replays.get(chunk.timelineId());
            if (replay != null && chunk.startOffset() <= replay.endOffset() && chunk.endOffset() > replay.endOffset()) {
                replay(replay, chunk, pack);
            }
        }
    }

    /** The snapshots that a restore would use, and that differ from the log. */
    Set<String> wrongKeys() {
        return wrongKeys;
    }

    private void expect(String key, GroupSnapshot snapshot, Catalog catalog) {
        for (GroupSnapshot.Part part : snapshot.parts()) {
            if (catalog.timeline(part.timelineId()).filter(part::beginsWith).isPresent()) {
                replays.computeIfAbsent(part.timelineId(), id -> new GroupOffsets(part.startOffset(), true));
                claims.computeIfAbsent(
                                new End(part.timelineId(), part.endOffset(), part.lastArrivalMs()),
                                end -> new ArrayList<>())
                        .add(new Claim(key, part.offsets().hashCode()));
            }
        }
    }

    private void replay(GroupOffsets replay, Chunk chunk, PackRead pack) {
        try {
            ChunkDecoder.decode(storage.encryption(), chunk, pack.stored().array(), chunk.position())
                    .forEach(replay::add);
        } catch (IOException e) {
            throw new UncheckedIOException("an intact chunk failed to decode", e);
        }
        End end = new End(chunk.timelineId(), chunk.endOffset(), chunk.arrival().lastMs());
        for (Claim claim : claims.getOrDefault(end, List.of())) {
            if (claim.offsetsHash()
                    != replay.toPart(chunk.timelineId()).offsets().hashCode()) {
                wrongKeys.add(claim.key());
            }
        }
        if (replays.values().stream().mapToLong(GroupOffsets::heapBytes).sum() > HEAP_BYTES_MAX) {
            replays.remove(chunk.timelineId());
        }
    }
}
