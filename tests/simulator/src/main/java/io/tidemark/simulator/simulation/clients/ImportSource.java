// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.clients;

import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;

/** An endless log to import, computed from the offset. Batches end at multiples of four, and some follow a gap. */
public final class ImportSource {
    public static final int STRIDE = 4;

    private static final long FIRST_ARRIVAL_MS = 1_600_000_000_000L;

    private ImportSource() {}

    /** The batch that holds the offset, or follows the gap that does. */
    public static ByteBuffer batchAt(long offset) {
        long index = offset / STRIDE;
        long baseOffset = index * STRIDE + (index % 5 == 0 ? 1 : 0);
        BatchBuilder batch = new BatchBuilder(Compression.NONE);
        for (long next = baseOffset; next < (index + 1) * STRIDE; next++) {
            batch.append(
                    Writes.TIMESTAMP_MS,
                    null,
                    ByteBuffer.allocate(Long.BYTES).putLong(next).array(),
                    List.of());
        }
        return batch.build(baseOffset, 1_000);
    }

    static long arrivalMs(long offset) {
        return FIRST_ARRIVAL_MS + offset / STRIDE * 10;
    }

    /** Whether a stored batch is the source's, or fills one of its gaps. */
    static boolean matches(ByteBuffer stored, long arrivalMs) {
        long offset = RecordBatch.baseOffset(stored);
        ByteBuffer original = batchAt(offset);
        boolean same = RecordBatch.count(stored) == 0
                ? RecordBatch.endOffset(stored) == RecordBatch.baseOffset(original)
                : offset == RecordBatch.baseOffset(original) && RecordBatch.crc(stored) == RecordBatch.crc(original);
        return same && arrivalMs == arrivalMs(offset);
    }

    /**
     * Whether a stored batch is a second import of one that an unclean election discarded, with a raised time. A replica
     * that survives the loss keeps the arrival floor of the lost batches, and passes it to its followers when it leads.
     *
     * @param approximateEndOffset from the response; it must cover a batch with records
     * @param lostEndOffset the end of the lost batches; 0 if none was lost at this offset
     */
    static boolean isRaisedAfterLoss(ByteBuffer stored, long arrivalMs, long approximateEndOffset, long lostEndOffset) {
        long offset = RecordBatch.baseOffset(stored);
        return matches(stored, arrivalMs(offset))
                && arrivalMs > arrivalMs(offset)
                && arrivalMs <= arrivalMs(lostEndOffset)
                && (offset < approximateEndOffset || RecordBatch.count(stored) == 0);
    }
}
