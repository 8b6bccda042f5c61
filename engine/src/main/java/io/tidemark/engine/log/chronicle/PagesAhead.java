// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;
import net.openhft.chronicle.bytes.BytesStore;

/**
 * Makes the pages that the next records are written to, many at once: the first touch of a page alone costs many times what it
 * costs among its neighbours, and more than what is written to it. They are made by a positioned write of zeros, for which
 * the file system takes them in one piece, and then mapped in one call. Owner thread only.
 *
 * <p>A log that is forced all the time gains as well: the first force puts the zeros on disk, and those that follow write over
 * blocks that hold something, for which the file system has nothing to note. So each byte goes to disk twice at most.
 *
 * <p>The kernel is told to bring in nothing around a page that is touched, which may be megabytes.
 */
final class PagesAhead {
    private static final int AHEAD_MAX_BYTES = 256 << 10;
    /** Less is not worth two calls. */
    private static final int AHEAD_MIN_BYTES = 32 << 10;
    /** The queue's header and first index, and the first record. */
    private static final int HEADER_BYTES = 32 << 10;
    /** At most a quarter of what the file holds is made ahead. */
    private static final int FILE_PARTS = 4;

    /** A log that fills its prepared pages faster than this soon unmaps the whole block, and is spared the extra call. */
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

    /** Pages up to here were made. */
    private long madeTo;

    private long madeNanos;
    /** Start of the record for which pages were last made. */
    private long madeAt;
    /** Pages up to here were released, except for the queue's header, which every append writes to. */
    private long releasedTo;

    PagesAhead(SpaceSource source) {
        this(source, System::nanoTime);
    }

    PagesAhead(SpaceSource source, LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
        this.madeNanos = clockNanos.getAsLong();
        this.source = source;
    }

    /**
     * The queue is about to map a new file and to write its own header, before it can be told anything: what it touches is there,
     * so that the kernel has no reason to bring in what lies around.
     */
    void begin(SegmentFile file) throws IOException {
        file.write(zeros.limit(HEADER_BYTES), 0);
    }

    /** A record is about to be written to a mapping, or past it. */
    void enter(BytesStore<?, ?> current) {
        if (current != mapping) {
            mapping = current;
            madeTo = 0;
            releasedTo = Math.max(current.start(), HEADER_BYTES);
            // It counts from the begin of the file.
            long lengthBytes = current.realCapacity() - current.start();
            source.touchAlone(current.addressForWrite(current.start()), lengthBytes);
        }
    }

    /**
     * A record is about to be written to the mapping that was entered last. From its begin on the file must hold nothing yet: what
     * is there may be overwritten with zeros.
     *
     * @param file the file that is mapped
     * @param start where the record begins
     * @param end where it ends
     * @param allocatedTo how far the file has blocks; no page is made beyond
     */
    void make(SegmentFile file, long start, long end, long allocatedTo) throws IOException {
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
