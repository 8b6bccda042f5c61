// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.tier;

import io.tidemark.engine.tier.TierBlock;
import io.tidemark.metadata.image.PartitionKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The blocks in memory, and which of them go first. Guarded by its {@link BlockCache}. */
final class LoadedBlocks {
    /** How long a block waits for the reader that asked for it. Otherwise many readers could evict each other's forever. */
    private static final long RESERVED_MS = 1_000;

    private static final long IDLE_MS = 30_000;
    private static final int ENTRY_BYTES = 1_024;

    private final TreeMap<Place, Loaded> blocks = new TreeMap<>();
    private long usedBytes;

    /** A failback changes the records at an offset, and always starts a leader epoch. */
    record Place(PartitionKey key, int leaderEpoch, long offset) implements Comparable<Place> {
        private static final Comparator<Place> ORDER = Comparator.comparing(Place::key)
                .thenComparingInt(Place::leaderEpoch)
                .thenComparingLong(Place::offset);

        Place at(long other) {
            return new Place(key, leaderEpoch, other);
        }

        @Override
        public int compareTo(Place other) {
            return ORDER.compare(this, other);
        }
    }

    /** In the order of eviction. */
    enum Use {
        FINISHED,
        AHEAD,
        BEGUN,
        AWAITED
    }

    static final class Loaded {
        final TierBlock block;

        /** Where the next blocks begin, up to the first of the next data object. */
        final List<Long> following;

        private Use use;
        private long usedMs;

        Loaded(TierBlock block, List<Long> following, Use use, long nowMs) {
            this.block = block;
            this.following = following;
            this.use = use;
            this.usedMs = nowMs;
        }

        void onRead(boolean toItsEnd, long nowMs) {
            use = toItsEnd ? Use.FINISHED : Use.BEGUN;
            usedMs = nowMs;
        }

        private Use use(long nowMs) {
            return nowMs - usedMs > RESERVED_MS ? Use.FINISHED : use;
        }

        private long bytes() {
            return block.heapBytes() + ENTRY_BYTES;
        }
    }

    /** The heap that a block of this length takes with its stamps. */
    static long estimate(int length) {
        return length + length / 7L + ENTRY_BYTES;
    }

    long usedBytes() {
        return usedBytes;
    }

    /** The block that holds the offset. */
    @Nullable
    Loaded at(Place place) {
        Map.Entry<Place, Loaded> floor = blocks.floorEntry(place);
        return floor != null
                        && floor.getKey().at(place.offset()).equals(place)
                        && place.offset() < floor.getValue().block.extent().getEndOffset()
                ? floor.getValue()
                : null;
    }

    void put(Place place, Loaded loaded) {
        Place base = place.at(loaded.block.extent().getBaseOffset());
        // The blocks of objects that have been merged would hide the rest of this one.
        Map<Place, Loaded> covered =
                blocks.subMap(base, place.at(loaded.block.extent().getEndOffset()));
        usedBytes += loaded.bytes()
                - covered.values().stream().mapToLong(Loaded::bytes).sum();
        covered.clear();
        blocks.put(base, loaded);
    }

    /** Evicts blocks, at most those in the given use, until the rest fit. Evicts none and returns false if that is impossible. */
    boolean shrinkTo(long limitBytes, Use evictable, long nowMs) {
        if (usedBytes <= limitBytes) {
            return true;
        }
        List<Map.Entry<Place, Loaded>> candidates = new ArrayList<>();
        long leftBytes = usedBytes;
        for (Map.Entry<Place, Loaded> entry : blocks.entrySet()) {
            if (entry.getValue().use(nowMs).compareTo(evictable) <= 0) {
                candidates.add(Map.entry(entry.getKey(), entry.getValue()));
                leftBytes -= entry.getValue().bytes();
            }
        }
        if (leftBytes > limitBytes) {
            return false;
        }
        candidates.sort(Map.Entry.comparingByValue(
                Comparator.comparing((Loaded loaded) -> loaded.use(nowMs)).thenComparingLong(loaded -> loaded.usedMs)));
        for (int i = 0; usedBytes > limitBytes; i++) {
            blocks.remove(candidates.get(i).getKey());
            usedBytes -= candidates.get(i).getValue().bytes();
        }
        return true;
    }

    void dropIdle(long nowMs) {
        for (Iterator<Loaded> all = blocks.values().iterator(); all.hasNext(); ) {
            Loaded loaded = all.next();
            if (nowMs - loaded.usedMs > IDLE_MS) {
                all.remove();
                usedBytes -= loaded.bytes();
            }
        }
    }
}
