// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.MappedReads;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.replication.MarkerRuns;
import io.tidemark.record.ClosedTransaction;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Finds markers whose outcome compaction has applied to earlier records. */
final class AppliedMarkers {
    private static final int SCAN_BYTES = 1 << 20;

    private AppliedMarkers() {}

    /** Whether the runs have such a marker at or above the offset. A corrupt marker counts. */
    static boolean existFrom(long offset, List<MarkerRuns.Run> runs, PartitionLog log) throws IOException {
        try {
            for (MarkerRuns.Run run : runs) {
                long next = Math.max(offset, run.firstMarkerOffset());
                while (next <= Math.min(run.lastMarkerOffset(), log.logEndOffset() - 1)) {
                    try (LogSlice part = log.read(next, SCAN_BYTES, Long.MAX_VALUE)) {
                        if (MappedReads.get(() -> hasApplied(part, offset, log))) {
                            return true;
                        }
                        next = part.sizeBytes() == 0 ? Long.MAX_VALUE : part.endOffset();
                    }
                }
            }
            return false;
        } catch (CorruptBatchException corrupt) {
            return true;
        }
    }

    private static boolean hasApplied(LogSlice part, long offset, PartitionLog log) throws IOException {
        for (ByteBuffer batch : part.buffers()) {
            ClosedTransaction closed = RecordBatch.isControl(batch) ? ClosedTransaction.of(batch) : null;
            if (closed != null
                    && closed.hasRecords()
                    && closed.firstOffset() < offset
                    && isCompacted(closed.firstOffset(), log)) {
                return true;
            }
        }
        return false;
    }

    /** The records may also have been copied from a leader that had compacted them, so the transaction's first batch is read too. */
    private static boolean isCompacted(long firstOffset, PartitionLog log) throws IOException {
        long compactingEndOffset = log.compactingEndOffset();
        if (firstOffset < Math.max(compactingEndOffset, log.logStartOffset())) {
            return firstOffset < compactingEndOffset;
        }
        try (LogSlice first = log.read(firstOffset, 1, Long.MAX_VALUE)) {
            return !first.buffers().stream().allMatch(RecordBatch::isTransactional);
        }
    }
}
