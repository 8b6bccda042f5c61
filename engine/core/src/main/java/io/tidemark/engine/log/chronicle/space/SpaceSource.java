// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.space;

import java.io.IOException;
import java.nio.file.Path;

/** Allocates disk blocks before a mapped write needs them: a write to a page without a block crashes the JVM. */
public interface SpaceSource {
    /**
     * Allocates blocks for a range of a file, and creates the file if necessary.
     *
     * @return false when there is no space
     */
    boolean allocate(Path file, long position, long lengthBytes) throws IOException;

    /** As {@link #allocate}, for a few blocks that lead to a deletion. It may use any margin that this source keeps. */
    default boolean allocateToReclaim(Path file, long position, long lengthBytes) throws IOException {
        return allocate(file, position, lengthBytes);
    }

    /** Whether an allocation takes blocks that nobody else can get. */
    default boolean reservesBlocks() {
        return true;
    }

    /** Whether an allocation must be no larger than the next record needs. */
    default boolean isScarce() {
        return false;
    }

    /** The most that a log should allocate before it needs it. */
    default long aheadLimitBytes() {
        return Long.MAX_VALUE;
    }

    /** Extends a file to at least this length without allocating blocks. Must not overlap an allocation for it. */
    void lengthen(Path file, long lengthBytes) throws IOException;

    /** Gives the blocks from a position to the end of the file back; the file's length stays. */
    void release(Path file, long position) throws IOException;

    /**
     * Prefaults the pages of a mapping for writing, without changing their content. Does nothing where that is not
     * supported.
     *
     * @param address where the pages begin
     */
    default void populate(long address, long lengthBytes) {
        // Each page is brought in when it is written to.
    }

    /**
     * Takes pages of a shared file mapping out of the process's resident set. They stay in the page cache, dirty ones
     * stay dirty, and the addresses stay valid. Does nothing where that cannot be done.
     */
    default void depopulate(long address, long lengthBytes) {
        // The pages stay resident until the file is unmapped.
    }

    /**
     * Disables read-ahead for page faults in a mapping. Does nothing where unsupported.
     *
     * @param address where the mapping begins
     */
    default void touchAlone(long address, long lengthBytes) {
        // A hint only.
    }
}
