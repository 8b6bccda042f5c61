// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.DamagedLogException;
import io.tidemark.engine.log.chronicle.files.DocumentHeader;
import io.tidemark.engine.log.chronicle.files.Envelope;
import io.tidemark.engine.log.chronicle.files.LogIdentity;
import io.tidemark.engine.log.chronicle.segment.CorruptRange;
import io.tidemark.engine.log.chronicle.segment.SegmentCursor;
import io.tidemark.record.Crc;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Verifies the batches of one segment that can open or end a transaction. Their flags may be corrupt, so a marker is known by its size,
 * and a producer counts as transactional until an intact batch shows otherwise.
 */
final class TransactionCheck {
    private static final int MARKER_BYTES =
            new TransactionMarker(0, (short) 0, 0, true, 0).toBatch(0).remaining();

    private final Envelope envelope;

    /** The ids of producers without transactions, each at its remainder. A collision costs another checksum. */
    private final long[] plainIds = new long[1024];

    private ByteBuffer copy = ByteBuffer.allocate(0);

    TransactionCheck(LogIdentity identity) {
        this.envelope = new Envelope(identity);
        Arrays.fill(plainIds, RecordBatch.NO_PRODUCER_ID);
    }

    static boolean mayHoldMarker(CorruptRange range) {
        return !range.isFramed()
                || range.toPosition() - range.fromPosition()
                        == DocumentHeader.align(DocumentHeader.BYTES + Envelope.BYTES + (long) MARKER_BYTES);
    }

    /** Checksums a copy of the cursor's batch, because an unreadable page would otherwise crash the JVM. */
    void verify(SegmentCursor cursor) throws DamagedLogException {
        ByteBuffer batch = cursor.batch();
        long producerId = RecordBatch.producerId(batch);
        int slot = Math.floorMod(producerId, plainIds.length);
        boolean looksPlain = batch.remaining() != MARKER_BYTES
                && !RecordBatch.isTransactional(batch)
                && !RecordBatch.isControl(batch);
        if (looksPlain && (producerId == RecordBatch.NO_PRODUCER_ID || plainIds[slot] == producerId)) {
            return;
        }
        copy = copy.capacity() < batch.remaining() ? ByteBuffer.allocate(batch.remaining()) : copy.clear();
        if (!Crc.matches(copy.put(batch).flip()) || !cursor.isSealedBy(envelope)) {
            throw cursor.damaged("the batch before offset " + cursor.batchEndOffset() + " has a checksum mismatch");
        }
        plainIds[slot] = looksPlain ? producerId : RecordBatch.NO_PRODUCER_ID;
    }
}
