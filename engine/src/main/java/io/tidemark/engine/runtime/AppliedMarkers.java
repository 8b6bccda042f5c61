// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.log.internal.MappedReads;
import io.tidemark.engine.replication.MarkerRuns;
import io.tidemark.record.ClosedTransaction;
import io.tidemark.record.CorruptBatchException;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Finds markers above the compacted range whose outcome a pass has applied to records inside it. */
final class AppliedMarkers {
    private static final int SCAN_BYTES = 1 << 20;

    private AppliedMarkers() {}

    /** Whether the runs have such a marker at or above the offset. */
    static boolean existFrom(long offset, List<MarkerRuns.Run> runs, PartitionLog log) throws IOException {
        long compactedEndOffset = log.compactedEndOffset();
        for (MarkerRuns.Run run : runs) {
            long next = Math.max(offset, run.firstMarkerOffset());
            while (run.firstOffset() < compactedEndOffset && next <= run.lastMarkerOffset()) {
                try (LogSlice part = log.read(next, SCAN_BYTES, Long.MAX_VALUE)) {
                    if (MappedReads.get(() -> endsEarlierTransaction(part, compactedEndOffset))) {
                        return true;
                    }
                    next = part.sizeBytes() == 0 ? Long.MAX_VALUE : part.endOffset();
                }
            }
        }
        return false;
    }

    /** Whether the batches end a transaction that began below the offset. A corrupt marker may have. */
    private static boolean endsEarlierTransaction(LogSlice part, long offset) {
        try {
            for (ByteBuffer batch : part.buffers()) {
                ClosedTransaction closed = RecordBatch.isControl(batch) ? ClosedTransaction.of(batch) : null;
                if (closed != null && closed.hasRecords() && closed.firstOffset() < offset) {
                    return true;
                }
            }
            return false;
        } catch (CorruptBatchException corrupt) {
            return true;
        }
    }
}
