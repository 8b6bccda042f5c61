// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer;

import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Batches to append at their own offsets. The broker drops records below the expected end and fills gaps.
 *
 * @param expectedEndOffset where the log must end; 0 for a new partition, wherever its first batch begins
 * @param fillToOffset the log is filled up to here if it ends earlier; 0 for no filling
 * @param logStartOffset the log start is raised to here, after filling if necessary; 0 to leave it
 */
public record ImportChunk(long expectedEndOffset, RawBatches batches, long fillToOffset, long logStartOffset) {

    /** Where the log ends after this chunk, which is the expected end of the next one. */
    public long endOffset() {
        List<ByteBuffer> all = batches.split();
        long batchesEnd = all.isEmpty() ? 0 : RecordBatch.endOffset(all.get(all.size() - 1));
        return Math.max(Math.max(expectedEndOffset, batchesEnd), Math.max(fillToOffset, logStartOffset));
    }
}
