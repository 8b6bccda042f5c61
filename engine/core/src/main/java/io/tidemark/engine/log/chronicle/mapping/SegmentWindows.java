// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.mapping;

import io.tidemark.engine.log.DamagedLogException;
import io.tidemark.engine.log.chronicle.files.SegmentFile;
import io.tidemark.engine.log.chronicle.files.SegmentGoneException;
import io.tidemark.engine.log.chronicle.space.PageAdvice;
import io.tidemark.engine.log.chronicle.space.SpaceSource;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.MappedByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import net.openhft.chronicle.core.Jvm;

/** The mappings through which one segment is read, made when first needed. Thread-safe. */
public final class SegmentWindows {
    /** Virtual size of a window; only touched pages are resident. */
    public static final long WINDOW_BYTES = 64L << 20;

    /** Until a segment's records reach beyond this, its window ends here, and only the records are read ahead. */
    private static final long SHORT_BYTES = 256 << 10;

    private final SegmentFile file;
    private final LongSupplier endPosition;
    private final Map<Long, MappedWindow> windows = new HashMap<>();
    private volatile boolean wasRead;
    private volatile boolean retired;

    public SegmentWindows(SegmentFile file, LongSupplier endPosition) {
        this.file = file;
        this.endPosition = endPosition;
    }

    /**
     * A held window that covers the bytes at a position; the caller releases it.
     *
     * @param overlapBytes how far records may reach beyond the window they begin in
     */
    public synchronized MappedWindow hold(long position, int lengthBytes, int overlapBytes) throws IOException {
        if (retired) {
            throw new SegmentGoneException(file.path());
        }
        if (!wasRead) {
            wasRead = true;
        }
        long number = position / WINDOW_BYTES;
        MappedWindow window = windows.get(number);
        if (window == null || !window.covers(position, lengthBytes)) {
            MappedWindow wider = map(number * WINDOW_BYTES, position, position + lengthBytes, overlapBytes);
            if (window != null) {
                window.release();
            }
            windows.put(number, wider);
            window = wider;
        }
        if (!window.hold()) {
            throw new IllegalStateException("a window of " + file.path() + " was released too often");
        }
        return window;
    }

    private MappedWindow map(long start, long position, long mustCover, int overlapBytes) throws IOException {
        long recordsEnd = Math.max(mustCover, endPosition.getAsLong());
        boolean isShort = recordsEnd <= SHORT_BYTES;
        long wanted = isShort ? SHORT_BYTES : Math.max(mustCover, start + WINDOW_BYTES + overlapBytes);
        long end = Math.min(file.sizeBytes(), wanted);
        if (end < mustCover) {
            throw new DamagedLogException(file.path() + " is shorter than " + mustCover + " bytes");
        }
        SegmentFile.Mapping mapping = file.map(start, end - start);
        MappedByteBuffer bytes = mapping.bytes();
        if (isShort) {
            PageAdvice.disableReadAhead(Jvm.address(bytes), bytes.capacity());
            PageAdvice.prefetch(Jvm.address(bytes) + position, Math.min(recordsEnd, end) - position);
        }
        return new MappedWindow(this, mapping, start);
    }

    /** Whether a read began since the last {@link #depopulate}. */
    public boolean wasRead() {
        return wasRead;
    }

    /** Takes the mapped pages out of the resident set. Readers are not blocked; they map the pages again. */
    public void depopulate(SpaceSource space) {
        if (!wasRead) {
            return;
        }
        for (MappedWindow window : takeRead()) {
            try {
                space.depopulate(Jvm.address(window.bytes()), window.bytes().capacity());
            } finally {
                // The garbage collector unmaps a dropped window, after which its addresses may be reused.
                Reference.reachabilityFence(window);
            }
        }
    }

    private synchronized List<MappedWindow> takeRead() {
        wasRead = false;
        return List.copyOf(windows.values());
    }

    /** Drops the mappings; those in use stay until their readers are done, and others may be made again. */
    public synchronized void rest() {
        windows.values().forEach(MappedWindow::release);
        windows.clear();
    }

    boolean isRetired() {
        return retired;
    }

    /** Drops the mappings permanently. */
    public synchronized void retire() {
        retired = true;
        rest();
    }
}
