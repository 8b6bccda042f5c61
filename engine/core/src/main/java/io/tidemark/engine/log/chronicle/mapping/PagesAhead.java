// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.mapping;

import io.tidemark.engine.log.chronicle.files.DocumentHeader;
import io.tidemark.engine.log.chronicle.files.SegmentFile;
import io.tidemark.engine.log.chronicle.space.SpaceSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;
import net.openhft.chronicle.bytes.BytesStore;

/**
 * Prefaults the pages for the next records in bulk, since a single page fault costs far more than the write. It writes
 * zeros with one positioned write and then maps the pages with one call. Owner thread only.
 *
 * <p>The pages form large folios, and a mapped store makes a whole folio dirty. So only a fast log gets them.
 *
 * <p>Kernel read-ahead, which can be megabytes per fault, is disabled for the mapping.
 */
public final class PagesAhead {
    private static final int AHEAD_MAX_BYTES = 256 << 10;
    /** A smaller range is not worth two system calls. */
    private static final int AHEAD_MIN_BYTES = 32 << 10;
    /** The queue's header and first index, and the first record. */
    private static final int HEADER_BYTES = 32 << 10;
    /** Prefaults at most a quarter of the file's current content. */
    private static final int FILE_PARTS = 4;

    /**
     * A log that fills its prepared pages faster than this soon unmaps the whole block, and is spared the extra call.
     */
    private static final long BUSY_NANOS = 100_000_000;

    /** Prepared pages are resident, so a log gets no more than it is expected to fill in this time. */
    private static final long AHEAD_NANOS = 1_000_000_000;

    private static final long PAGE_BYTES = 4096;
    private static final ByteBuffer ZEROS =
            ByteBuffer.allocateDirect(AHEAD_MAX_BYTES).asReadOnlyBuffer();

    private final SpaceSource source;
    private final LongSupplier clockNanos;
    private final ByteBuffer zeros = ZEROS.duplicate();
    private BytesStore<?, ?> mapping = BytesStore.empty();

    /** Pages up to here have been prefaulted. */
    private long madeTo;

    private long madeNanos;
    /** Start of the record for which pages were last prefaulted. */
    private long madeAt;
    /** Pages up to here were released, except for the queue's header, which every append writes to. */
    private long releasedTo;

    public PagesAhead(SpaceSource source) {
        this(source, System::nanoTime);
    }

    PagesAhead(SpaceSource source, LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
        this.madeNanos = clockNanos.getAsLong();
        this.source = source;
    }

    /**
     * Caches the first pages of a new file. The queue maps it and writes its header before read-ahead can be disabled,
     * and cached pages trigger no read-ahead.
     */
    public void begin(SegmentFile file) throws IOException {
        file.write(zeros.limit(HEADER_BYTES), 0);
    }

    /** Selects the mapping for the next record, and disables read-ahead if the mapping is new. */
    public void enter(BytesStore<?, ?> current) {
        if (current != mapping) {
            mapping = current;
            madeTo = 0;
            releasedTo = Math.max(current.start(), HEADER_BYTES);
            // The capacity counts from the start of the file.
            long lengthBytes = current.realCapacity() - current.start();
            source.touchAlone(current.addressForWrite(current.start()), lengthBytes);
        }
    }

    /**
     * Prefaults pages for a record in the current mapping. The file must be empty from {@code start} on, since that
     * range may be zeroed.
     *
     * @param file the file that is mapped
     * @param start where the record begins
     * @param end where it ends
     * @param allocatedTo how far the file has blocks; no page is made beyond
     */
    public void make(SegmentFile file, long start, long end, long allocatedTo) throws IOException {
        if (end > madeTo) {
            long from = Math.max(madeTo, roundDown(start + PAGE_BYTES - 1));
            long wantedTo = from + Math.min(start / FILE_PARTS, aheadBytes(start));
            long to = roundDown(Math.min(wantedTo, Math.min(mapping.safeLimit(), allocatedTo)));
            if (to >= end && to - from >= AHEAD_MIN_BYTES) {
                file.write(zeros.limit((int) (to - from)), from);
                source.populate(mapping.addressForWrite(from), to - from);
                madeTo = to;
                madeAt = start;
                releaseBelow(roundDown(start - DocumentHeader.BYTES));
            }
        }
    }

    /** Prepares nothing for a record in the current mapping, but releases the pages before it. */
    public void skip(long start) {
        releaseBelow(roundDown(start - DocumentHeader.BYTES));
        madeAt = start;
    }

    private long aheadBytes(long start) {
        long elapsedNanos = clockNanos.getAsLong() - madeNanos;
        if (elapsedNanos <= 0 || start < madeAt) {
            return AHEAD_MAX_BYTES;
        }
        double expectedBytes = (double) (start - madeAt) * AHEAD_NANOS / elapsedNanos;
        return (long) Math.max(AHEAD_MIN_BYTES, Math.min(expectedBytes, AHEAD_MAX_BYTES));
    }

    /** Otherwise each of thousands of slow logs keeps up to a whole block of written pages resident. */
    private void releaseBelow(long position) {
        long nowNanos = clockNanos.getAsLong();
        if (nowNanos - madeNanos >= BUSY_NANOS && position > releasedTo) {
            source.depopulate(mapping.addressForWrite(releasedTo), position - releasedTo);
            releasedTo = position;
        }
        madeNanos = nowNanos;
    }

    private static long roundDown(long position) {
        return position & -PAGE_BYTES;
    }
}
