// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.read;

import java.util.concurrent.atomic.AtomicInteger;

/** Counts a log's truncations, to detect that another thread's read or fsync may be stale. Thread-safe. */
public final class TruncationCounter {
    private final AtomicInteger count = new AtomicInteger();

    /** To be given to {@link #noneSince} later. */
    public int count() {
        return count.get();
    }

    /** Records a truncation, even a failed one. */
    public void happened() {
        count.incrementAndGet();
    }

    /** Whether the log has not been truncated since {@link #count} returned this value. */
    public boolean noneSince(int formerCount) {
        return formerCount == count.get();
    }
}
