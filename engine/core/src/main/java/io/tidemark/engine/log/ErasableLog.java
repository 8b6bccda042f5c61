// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import java.io.IOException;
import java.util.function.BooleanSupplier;

/** A log that can remove single records from its files. */
public interface ErasableLog {
    /** What a pass has achieved. */
    enum Outcome {
        /** No segment has the records, any that a truncation has removed, or bytes behind its last record. */
        CLEAN,
        /** The segment that takes appends has some. Repeat the pass after {@link #roll}. */
        NEEDS_ROLL,
        /** The log has changed meanwhile. Repeat the pass. */
        UNFINISHED
    }

    /** Rewrites the segments that the erasure changes, and deletes the originals. Blocks; any thread. */
    Outcome erase(Erasure erasure, long bytesPerSecond, BooleanSupplier isHurried) throws IOException;

    /** Whether a compacted batch below the offset has tombstones that have yet to expire. Blocks; any thread. */
    boolean hasTombstonesBelow(long offset) throws IOException;

    /** Starts a segment. Owner thread. */
    void roll() throws IOException;

    /** The log's own if it has one. */
    interface Owner {
        ErasableLog erasable();
    }
}
