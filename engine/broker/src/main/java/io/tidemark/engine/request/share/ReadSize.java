// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.share;

import io.tidemark.engine.group.share.ReadBatch;
import java.util.List;

/** Estimates from a partition's last read how many bytes hold a number of records, so that a fetch copies little that it cannot acquire. */
final class ReadSize {
    private static final int MIN_BYTES = 16 << 10;

    private double bytesPerOffset = 1_024;
    private long batchBytes;

    int bytesFor(long offsets, int limitBytes) {
        return (int) Math.min(limitBytes, Math.max(MIN_BYTES, offsets * bytesPerOffset * 1.125 + batchBytes));
    }

    /** {@code batches} must not be empty. */
    void onRead(List<ReadBatch> batches, int bytes) {
        long offsets = batches.stream()
                .filter(ReadBatch::hasRecords)
                .mapToLong(batch -> batch.endOffset() - batch.baseOffset())
                .sum();
        if (offsets > 0) {
            bytesPerOffset = (double) bytes / offsets;
            batchBytes = bytes / batches.size();
        }
    }
}
