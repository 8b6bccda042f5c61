// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import io.tidemark.record.ClosedTransaction;

/**
 * Where a log's transactions end. It is a function of the log and is saved with the producer state, so whatever rebuilds that
 * after a truncation, a crash or the loss of a file also rebuilds the index. Immutable.
 *
 * @param endOffset end of the last transactional batch or marker; 0 if the log never had one
 * @param all the markers of transactions that have records
 * @param aborts those of them that abort
 */
public record MarkerIndex(long endOffset, MarkerRuns all, MarkerRuns aborts) {
    /** For a log without transactions. */
    public static final MarkerIndex EMPTY = new MarkerIndex(0, MarkerRuns.NONE, MarkerRuns.NONE);

    private static final long RUN_BYTES = 8L << 20;
    /** Shorter, because a small fetch may have to scan a whole run to learn that nothing in it was aborted. */
    private static final long ABORT_RUN_BYTES = 1L << 20;

    MarkerIndex withBatch(long batchEndOffset) {
        return new MarkerIndex(batchEndOffset, all, aborts);
    }

    /** With offsets that may hold any markers of the transactions from {@code firstOffset} on. The range is half-open. */
    public MarkerIndex withUnknown(long firstOffset, long fromOffset, long toOffset, long position) {
        MarkerRuns.Run run = new MarkerRuns.Run(firstOffset, fromOffset, toOffset - 1, position);
        return new MarkerIndex(toOffset, all.with(run, RUN_BYTES), aborts.with(run, ABORT_RUN_BYTES));
    }

    /** @param before the producer's state before the marker */
    MarkerIndex withMarker(ClosedTransaction closed, ProducerTransaction before, long position) {
        long offset = closed.markerOffset();
        if (before.isOpen() && (!closed.hasRecords() || closed.firstOffset() > before.openOffset())) {
            // The leader could not read the first batches, which the marker decides too.
            return withUnknown(before.openOffset(), before.openOffset(), offset + 1, position);
        }
        if (!closed.hasRecords()) {
            return withBatch(offset + 1);
        }
        if (before.markerOffset() > closed.firstOffset()) {
            // The leader could not read an earlier marker, which still decides the records before it.
            return withUnknown(closed.firstOffset(), closed.firstOffset(), offset + 1, position);
        }
        return new MarkerIndex(
                offset + 1,
                all.with(closed.firstOffset(), offset, position, RUN_BYTES),
                closed.marker().isCommit()
                        ? aborts
                        : aborts.with(closed.firstOffset(), offset, position, ABORT_RUN_BYTES));
    }

    MarkerIndex from(long offset) {
        return endOffset == 0 ? this : new MarkerIndex(endOffset, all.from(offset), aborts.from(offset));
    }
}
