// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import io.tidemark.record.CommitTimes;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Reports to compaction which transactional batches were aborted. Used by one thread. */
@FunctionalInterface
public interface AbortedBatches {
    /**
     * Whether a stored transactional batch was aborted, and not committed.
     *
     * @throws IOException if its outcome cannot be established
     */
    boolean contains(ByteBuffer batch) throws IOException;

    /** Whether a failover has dropped the transaction of a copied batch, which has no transactional flag. */
    default boolean isVoid(ByteBuffer batch) {
        return false;
    }

    /** The commit time of a committed transactional batch, or {@link CommitTimes#NONE} if it is unknown. */
    default long commitTimeMs(ByteBuffer batch) throws IOException {
        return CommitTimes.NONE;
    }
}
