// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.mapping;

import io.tidemark.engine.log.FileBatches;
import io.tidemark.engine.log.MappedFile;
import io.tidemark.engine.log.chronicle.files.SegmentFile;
import java.nio.MappedByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A reference-counted, read-only mapping of part of a segment file. It starts with the segment's reference, and the
 * last release frees the file's pages. The addresses stay valid while any buffer refers to them, since a reader may
 * keep one too long. Thread-safe.
 */
public final class MappedWindow {
    private final SegmentWindows segment;
    private final MappedFile file;
    private final MappedByteBuffer bytes;
    private final long start;
    private final AtomicInteger holds = new AtomicInteger(1);

    MappedWindow(SegmentWindows segment, SegmentFile.Mapping mapping, long start) {
        this.segment = segment;
        this.file = mapping.file();
        this.bytes = mapping.bytes();
        this.start = start;
    }

    public boolean covers(long position, int lengthBytes) {
        return position >= start && position + lengthBytes <= start + bytes.capacity();
    }

    /** Place among the segment's windows. */
    public long number() {
        return start / SegmentWindows.WINDOW_BYTES;
    }

    /** The mapping; only absolute access. */
    public MappedByteBuffer bytes() {
        return bytes;
    }

    /** Index in the mapping of a position in the file. */
    public int indexOf(long position) {
        return (int) (position - start);
    }

    /** The batch of {@code count} bytes at an index of the mapping. */
    FileBatches.Place place(int index, int count) {
        return new FileBatches.Place(bytes.slice(index, count), file, start + index);
    }

    /** Whether the segment is deleted or closed. */
    boolean isRetired() {
        return segment.isRetired();
    }

    /** Takes a hold; false when the mapping is gone. */
    boolean hold() {
        for (int count = holds.get(); count > 0; count = holds.get()) {
            if (holds.compareAndSet(count, count + 1)) {
                return true;
            }
        }
        return false;
    }

    void release() {
        if (holds.decrementAndGet() == 0) {
            ZeroPages.replace(bytes);
        }
    }
}
