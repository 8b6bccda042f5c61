// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import java.util.SortedMap;

/**
 * The records of a partition that the metadata shows to be in the tier.
 *
 * @param startOffset the partition's log start
 * @param looseEndOffset up to here, a replica may have deleted records before the partition was tiered
 * @param mayLackCommits whether the store may have records above the end, after a quorum recovery
 * @param epochStarts the first offset of each of the records' last leader epochs; never changed
 */
public record TierBounds(
        long startOffset,
        long endOffset,
        long looseEndOffset,
        boolean mayLackCommits,
        SortedMap<Integer, Long> epochStarts,
        Phase phase) {
    /** Whether tiering is on. */
    public enum Phase {
        ON,
        /** It is off, so every replica needs all records on its disk. */
        LEAVING,
        /** As {@link #LEAVING}, and the start has been raised to the first offset that was on any disk. */
        SETTLED
    }

    /** The log start that readers see at a replica whose disk begins at the offset. */
    public long firstOffset(long localStartOffset) {
        return !mayLackCommits && localStartOffset > endOffset && localStartOffset <= looseEndOffset
                ? localStartOffset
                : startOffset;
    }
}
