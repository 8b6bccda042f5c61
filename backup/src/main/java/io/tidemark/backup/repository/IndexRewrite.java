// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.format.ChunkDecoder;
import io.tidemark.backup.format.Index;
import io.tidemark.backup.format.PackBuilder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Writes the indexes and packs that remain after a prune, one at a time and without changing the order of chunks. */
final class IndexRewrite {
    private final Repository snapshot;
    private final RepositoryWriter writer;
    private final Retention retention;
    private final PackBuilder builder;
    private final List<String> indexes = new ArrayList<>();
    private final List<String> replaced = new ArrayList<>();
    private final List<Pack> packs = new ArrayList<>();
    private final List<Index.LogStart> logStarts = new ArrayList<>();
    private int entries;
    private long freedBytes;
    private long unreadablePacks;

    /** The new list of index objects, those that are no longer in it, and how much smaller the packs are. */
    record Result(List<String> indexes, List<String> replaced, long freedBytes, long unreadablePacks) {}

    IndexRewrite(Repository snapshot, RepositoryWriter writer, Retention retention) {
        this.snapshot = snapshot;
        this.writer = writer;
        this.retention = retention;
        this.builder = writer.newPackBuilder();
    }

    Result run() {
        for (String key : snapshot.state().indexes()) {
            Index index = snapshot.index(key);
            List<Index.LogStart> neededStarts =
                    index.logStarts().stream().filter(retention::needs).toList();
            boolean unchanged = neededStarts.size() == index.logStarts().size()
                    && index.packs().stream().allMatch(pack -> retention.freeableBytes(pack) == 0);
            // Small indexes are merged, which keeps their list short.
            if (unchanged && index.entries() >= Index.ENTRIES_TARGET / 2) {
                closeIndex();
                indexes.add(key);
            } else {
                replaced.add(key);
                logStarts.addAll(neededStarts);
                entries += neededStarts.size();
                index.packs().forEach(this::add);
                closeIndexIfFull();
            }
        }
        closeIndex();
        return new Result(indexes, replaced, freedBytes, unreadablePacks);
    }

    private void add(Pack pack) {
        long freeable = retention.freeableBytes(pack);
        List<Chunk> needed = pack.chunks().stream().filter(retention::needs).toList();
        if (needed.isEmpty() || (freeable > 0 && tryCopy(pack, needed))) {
            freedBytes += freeable;
            entries += needed.size();
        } else {
            closePack();
            packs.add(pack);
            entries += pack.chunks().size();
        }
        closeIndexIfFull();
    }

    /** An unreadable pack keeps its entry, so that it can still be recovered from a copy. */
    private boolean tryCopy(Pack pack, List<Chunk> needed) {
        byte[] stored = snapshot.storage().store().find(pack.key()).orElseGet(() -> new byte[0]);
        try {
            for (Chunk chunk : needed) {
                ChunkDecoder.decode(snapshot.storage().encryption(), chunk, stored, chunk.position());
            }
        } catch (IOException e) {
            unreadablePacks++;
            return false;
        }
        for (Chunk chunk : needed) {
            builder.copy(chunk, stored);
            if (builder.sizeBytes() >= RepositoryWriter.PACK_BYTES) {
                closePack();
            }
        }
        return true;
    }

    private void closePack() {
        if (builder.sizeBytes() > 0) {
            packs.add(writer.writePack(builder.chunks(), builder.finish()));
        }
    }

    private void closeIndexIfFull() {
        if (entries >= Index.ENTRIES_TARGET) {
            closeIndex();
        }
    }

    private void closeIndex() {
        closePack();
        if (entries > 0) {
            indexes.add(writer.writeIndex(new Index(packs, logStarts)));
            packs.clear();
            logStarts.clear();
            entries = 0;
        }
    }
}
