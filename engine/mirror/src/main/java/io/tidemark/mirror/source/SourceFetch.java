// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.source;

import io.tidemark.v1.HistoryPosition;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request to one source broker.
 *
 * @param positions in order of priority
 * @param maxBytes limit on all batches, which the first one may exceed
 * @param partitionMaxBytes the same for each partition
 * @param reservedBytes the memory for batches; a response with more fails with {@link SourceRead.Cause#TOO_LARGE}
 * @param maxWaitMs how long the source waits if it has no batches
 */
public record SourceFetch(
        int leader, List<Position> positions, int maxBytes, int partitionMaxBytes, int reservedBytes, int maxWaitMs) {
    /** How long a fetch may take. */
    public static final int TIMEOUT_MS = 30_000;

    private static final int POSITION_BYTES = 1024;

    /**
     * Where to read.
     *
     * @param lastEpoch the source's leader epoch of the batch before the offset; -1 if unknown
     * @param copiedAt the source's position when the copy was last extended or compared; null if unknown
     */
    public record Position(
            SourcePartition partition,
            long offset,
            int lastEpoch,
            @Nullable HistoryPosition copiedAt) {
        /** Without a position in the source's history. */
        public Position(SourcePartition partition, long offset, int lastEpoch) {
            this(partition, offset, lastEpoch, null);
        }
    }

    /** The largest response to accept, including the fields around the batches. */
    public int responseMaxBytes() {
        return reservedBytes + reservedBytes / 8 + positions.size() * POSITION_BYTES;
    }

    /** The same failure for every position. */
    public List<SourceRead> failed(SourceRead.Cause cause, String message) {
        return Collections.nCopies(positions.size(), new SourceRead.Failed(cause, message));
    }
}
