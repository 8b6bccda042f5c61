// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import io.tidemark.engine.log.chronicle.files.Envelope;
import io.tidemark.engine.log.chronicle.files.LogIdentity;
import io.tidemark.engine.log.chronicle.mapping.MappedRange;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Verifies the envelope and batch checksums of one slice. It copies the data in pieces first: an unreadable page throws
 * an error during a copy, but crashes the JVM during an in-place checksum.
 */
final class SliceCheck implements MappedRange.BatchRange {
    private static final int PIECE_BYTES = 16 << 10;

    /** One per reading thread, because every fetch is verified. */
    private static final ThreadLocal<byte[]> PIECE = ThreadLocal.withInitial(() -> new byte[PIECE_BYTES]);

    private final Envelope envelope;
    private final CRC32C crc = new CRC32C();
    private final byte[] piece = PIECE.get();
    private boolean broken;
    private long wholeEndOffset;

    private SliceCheck(LogIdentity identity, long offset) {
        this.envelope = new Envelope(identity);
        this.wholeEndOffset = offset;
    }

    /**
     * Returns the end offset of the leading intact batches.
     *
     * @param offset the requested start offset; returned if the first batch is corrupt
     * @throws java.io.UncheckedIOException if the log's files cannot be read
     */
    static long wholeEndOffset(MappedSlice slice, LogIdentity identity, long offset) {
        SliceCheck check = new SliceCheck(identity, offset);
        slice.forEachBatch(check);
        return check.wholeEndOffset;
    }

    @Override
    public void onBatch(ByteBuffer mapping, int index, int count) {
        if (broken) {
            return;
        }
        ByteBuffer batch = mapping.slice(index, count);
        broken = !envelope.verifies(mapping, index - Envelope.BYTES, Envelope.BYTES + count)
                || RecordBatch.crc(batch) != checksum(mapping, index, count);
        if (!broken) {
            wholeEndOffset = RecordBatch.endOffset(batch);
        }
    }

    private int checksum(ByteBuffer mapping, int index, int count) {
        crc.reset();
        int end = index + count;
        for (int at = index + RecordBatch.CRC_COVERAGE_START; at < end; at += PIECE_BYTES) {
            int length = Math.min(PIECE_BYTES, end - at);
            mapping.get(at, piece, 0, length);
            crc.update(piece, 0, length);
        }
        return (int) crc.getValue();
    }
}
