// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.DamagedLogException;
import io.tidemark.engine.log.chronicle.segment.LogView;
import io.tidemark.engine.log.chronicle.segment.SegmentCursor;
import io.tidemark.engine.log.chronicle.segment.SegmentSpan;
import java.io.IOException;

/** Takes batches of a view until a bound is reached. One thread, one read at a time; used again for the next. */
final class SliceCollector {
    private final SegmentCursor cursor = new SegmentCursor();
    private int batchCount;
    private int sizeBytes;
    private long endOffset;
    private boolean full;

    /**
     * @param offset where to begin, within the view
     * @param maxBytes size limit, which the first batch may exceed
     * @param limitOffset only batches that end at or below it are included
     * @param overlapBytes how far records may reach beyond the window they begin in
     */
    MappedSlice collect(LogView view, long offset, int maxBytes, long limitOffset, int overlapBytes)
            throws IOException {
        batchCount = 0;
        sizeBytes = 0;
        endOffset = offset;
        full = false;
        boolean endsInGap = false;
        try {
            for (int i = view.floor(offset); i < view.spans().size() && !full; i++) {
                SegmentSpan span = view.spans().get(i);
                if (span.reachesAbove(offset)) {
                    cursor.begin(span, span.segment().index().floor(offset), overlapBytes);
                    cursor.needsOnlyFrom(offset);
                    while (!full && isAtNext()) {
                        offer(offset, maxBytes, limitOffset);
                    }
                    endsInGap = cursor.endsInGap();
                }
            }
            if (sizeBytes == 0 && !full && !endsInGap) {
                // An empty result would make the reader retry the same offset forever.
                throw new DamagedLogException(
                        "the batch at offset " + offset + " is missing from its indexed position");
            }
            return new MappedSlice(cursor.take(), batchCount, sizeBytes, endOffset);
        } finally {
            cursor.release();
        }
    }

    /** Stops at corruption, so that intact batches are returned. Only a read that starts at the corruption throws. */
    private boolean isAtNext() throws IOException {
        try {
            return cursor.next();
        } catch (DamagedLogException found) {
            if (sizeBytes == 0) {
                throw found;
            }
            full = true;
            return false;
        }
    }

    private void offer(long fromOffset, int maxBytes, long limitOffset) {
        if (cursor.batchEndOffset() <= fromOffset) {
            return;
        }
        boolean fits = sizeBytes == 0 || sizeBytes + cursor.batchBytes() <= maxBytes;
        if (cursor.batchEndOffset() > limitOffset || !fits) {
            full = true;
            return;
        }
        cursor.include();
        batchCount++;
        sizeBytes += cursor.batchBytes();
        endOffset = cursor.batchEndOffset();
    }
}
