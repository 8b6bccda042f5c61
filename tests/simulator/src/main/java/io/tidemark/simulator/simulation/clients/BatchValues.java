// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.clients;

import io.tidemark.record.BatchRecords;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordView;
import io.tidemark.simulator.history.PollOperation.Seen;
import java.nio.ByteBuffer;
import java.util.List;

/** Reads values back out of stored batches. */
public final class BatchValues {
    private BatchValues() {}

    /** Adds the records at or above an offset; gives the offset after the batch. */
    public static long readInto(List<Seen> seen, ByteBuffer batch, long fromOffset) {
        for (RecordView record : BatchRecords.of(batch.duplicate())) {
            if (record.offset() >= fromOffset) {
                seen.add(new Seen(record.offset(), Writes.numberOf(record.value(), record.timestampMs())));
            }
        }
        return RecordBatch.endOffset(batch);
    }
}
