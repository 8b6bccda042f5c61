// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import io.tidemark.v1.TierExtent;
import io.tidemark.v1.TierRoot;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The roots, pages and footers that were used last, up to a size. Objects never change, so no entry is ever stale. Thread-safe. */
public final class IndexCache {
    /** Estimates of the heap that a parsed extent takes with its key, and of that of an entry. */
    private static final int EXTENT_BYTES = 320;

    private static final int ENTRY_BYTES = 1_024;

    private final long capacityBytes;
    private final Map<String, Cached> entries = new LinkedHashMap<>(16, 0.75f, true);
    private long usedBytes;

    private record Cached(@Nullable TierRoot root, List<TierExtent> extents) {
        long bytes() {
            return ENTRY_BYTES + (long) EXTENT_BYTES * extents.size();
        }
    }

    public IndexCache(long capacityBytes) {
        this.capacityBytes = capacityBytes;
    }

    public synchronized long usedBytes() {
        return usedBytes;
    }

    synchronized @Nullable TierRoot root(String key) {
        Cached cached = entries.get(key);
        return cached == null ? null : cached.root;
    }

    synchronized @Nullable List<TierExtent> index(String key) {
        Cached cached = entries.get(key);
        return cached == null ? null : cached.extents;
    }

    void put(String key, TierRoot root) {
        put(key, new Cached(root, root.getExtentsList()));
    }

    void put(String key, List<TierExtent> index) {
        put(key, new Cached(null, index));
    }

    private synchronized void put(String key, Cached cached) {
        Cached replaced = entries.put(key, cached);
        usedBytes += cached.bytes() - (replaced == null ? 0 : replaced.bytes());
        for (Iterator<Cached> oldest = entries.values().iterator(); usedBytes > capacityBytes; oldest.remove()) {
            usedBytes -= oldest.next().bytes();
        }
    }
}
