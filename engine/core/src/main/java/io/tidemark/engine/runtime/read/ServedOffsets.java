// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.read;

import java.util.LinkedHashMap;
import java.util.Map;

/** How far this broker has served its most recent readers, each of which is a hash that includes a partition. Thread-safe. */
public final class ServedOffsets {
    private static final int READERS_MAX = 32_768;

    /** Least recently used first. */
    private final Map<Long, Long> reached = new LinkedHashMap<>(16, 0.75f, true);

    /** Records the position that a fetch has reached. */
    public synchronized void add(long reader, long offset) {
        reached.merge(reader, offset, Math::max);
        if (reached.size() > READERS_MAX) {
            reached.remove(reached.keySet().iterator().next());
        }
    }

    /** The highest position of a reader; -1 if none is known. */
    public synchronized long of(long reader) {
        return reached.getOrDefault(reader, -1L);
    }
}
