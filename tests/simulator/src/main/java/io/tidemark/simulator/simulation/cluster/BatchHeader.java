// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;

/** The fields by which the invariants recognize a batch. */
public record BatchHeader(long baseOffset, long endOffset, int crc, int leaderEpoch) {
    static BatchHeader of(ByteBuffer batch) {
        return new BatchHeader(
                RecordBatch.baseOffset(batch),
                RecordBatch.endOffset(batch),
                RecordBatch.crc(batch),
                RecordBatch.leaderEpoch(batch));
    }
}
