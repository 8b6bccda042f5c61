// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.AbortedBatches;
import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.replication.MarkerIndex;
import io.tidemark.engine.replication.MarkerRuns;
import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Finds the outcomes that one compaction pass needs, a window of the log at a time. */
final class AbortedLookup implements AbortedBatches {
    private static final int WINDOW_BYTES = 1 << 20;

    private final PartitionLog log;
    private final MarkerRuns markers;
    private final MirrorCuts.Visibility visibility;
    private Outcomes window = Outcomes.NONE;
    private long fromOffset;
    private long endOffset;
    private boolean hasFlushed;

    AbortedLookup(PartitionLog log, MarkerIndex index, MirrorCuts.Visibility visibility) {
        this.visibility = visibility;
        this.log = log;
        this.markers = index.all();
    }

    /** Only a marker decides, since a truncation during the pass may have removed an abort that the index lists. */
    @Override
    public boolean contains(ByteBuffer batch) throws IOException {
        return commitTimeMs(batch) == CommitTimes.NONE;
    }

    @Override
    public long commitTimeMs(ByteBuffer batch) throws IOException {
        long offset = RecordBatch.endOffset(batch) - 1;
        if (offset < log.logStartOffset()) {
            // Deleted already, and its marker may be too.
            return CommitTimes.NONE;
        }
        if (!hasFlushed) {
            // The rewritten segments are durable, so the markers that decide them must be too.
            log.flush();
            hasFlushed = true;
        }
        if (offset < fromOffset || offset >= endOffset) {
            try (LogSlice slice = log.readVerified(offset, WINDOW_BYTES, Long.MAX_VALUE)) {
                window = Outcomes.of(slice, markers, log::readVerified);
                fromOffset = offset;
                endOffset = slice.endOffset();
            }
        }
        TransactionMarker marker = window.markerFor(batch);
        if (marker == null) {
            throw new IOException(
                    "the transactional batch at offset " + RecordBatch.baseOffset(batch) + " has no marker");
        }
        return marker.isCommit() ? Math.max(0, marker.commitTimeMs()) : CommitTimes.NONE;
    }

    @Override
    public boolean isVoid(ByteBuffer batch) {
        return visibility.isVoid(RecordBatch.endOffset(batch), RecordBatch.leaderEpoch(batch), CommitTimes.of(batch));
    }
}
