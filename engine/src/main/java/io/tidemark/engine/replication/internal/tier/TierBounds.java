// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication.internal.tier;

import io.tidemark.engine.replication.EpochHistory;

/**
 * The records of a partition that the metadata shows to be in the tier.
 *
 * @param startOffset the partition's log start
 * @param looseEndOffset up to here, a replica may have deleted records before the partition was tiered
 * @param epochs the last leader epochs of the records; never changed
 */
public record TierBounds(long startOffset, long endOffset, long looseEndOffset, EpochHistory epochs) {
    /** The log start that readers see at a replica whose disk begins at the offset. */
    public long firstOffset(long localStartOffset) {
        return localStartOffset > endOffset && localStartOffset <= looseEndOffset ? localStartOffset : startOffset;
    }
}
