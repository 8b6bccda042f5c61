// SPDX-License-Identifier: Apache-2.0
package io.tidemark.record;

import java.nio.ByteBuffer;

/**
 * A transaction in one partition, as its stored marker describes it.
 *
 * @param firstOffset offset of its first record, or {@link TransactionMarker#NO_RECORDS}
 */
public record ClosedTransaction(TransactionMarker marker, long firstOffset, long markerOffset) {

    /**
     * Reads a stored marker.
     *
     * @throws CorruptBatchException if the batch is not a marker, or its checksum is wrong
     */
    public static ClosedTransaction of(ByteBuffer markerBatch) {
        // An unreadable page of a mapped file fails a copy, but ends the process during a checksum.
        Crc.requireMatch(
                markerBatch.isDirect()
                        ? ByteBuffer.allocate(markerBatch.remaining())
                                .put(markerBatch.duplicate())
                                .flip()
                        : markerBatch);
        return TransactionMarker.parse(markerBatch);
    }

    /** Whether the transaction wrote to the partition. */
    public boolean hasRecords() {
        return firstOffset != TransactionMarker.NO_RECORDS;
    }
}
