// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.mapping;

import io.tidemark.engine.log.FileBatches;
import io.tidemark.engine.log.chronicle.files.DocumentHeader;
import io.tidemark.engine.log.chronicle.files.Envelope;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A held mapping and the range of selected records in it, as a node of a linked list. One thread builds the list;
 * afterwards any thread may read it.
 */
public final class MappedRange {
    private final MappedWindow window;
    private @Nullable MappedRange other;
    private long from = -1;
    private long to = -1;

    /**
     * @param window already held; released with the list
     * @param before the list so far
     */
    public MappedRange(MappedWindow window, @Nullable MappedRange before) {
        this.window = window;
        this.other = before;
    }

    /** Adds a record behind those that are in. */
    public void include(long headerPosition, long endPosition) {
        if (from < 0) {
            from = headerPosition;
        }
        to = endPosition;
    }

    /** Reverses a list that was built from last to first. */
    public static @Nullable MappedRange inOrder(@Nullable MappedRange last) {
        MappedRange next = null;
        MappedRange at = last;
        while (at != null) {
            MappedRange before = at.other;
            at.other = next;
            next = at;
            at = before;
        }
        return next;
    }

    public @Nullable MappedRange next() {
        return other;
    }

    /** The windows of a list that have selected records. */
    public static List<MappedWindow> usedWindows(@Nullable MappedRange chain) {
        List<MappedWindow> used = new ArrayList<>(1);
        for (MappedRange at = chain; at != null; at = at.other) {
            if (at.from < at.to) {
                used.add(at.window);
            }
        }
        return used;
    }

    /** The batches of a list, with their places in the files. */
    public static List<FileBatches.Place> places(@Nullable MappedRange chain) {
        List<FileBatches.Place> places = new ArrayList<>();
        for (MappedRange at = chain; at != null; at = at.other) {
            MappedWindow window = at.window;
            at.forEachBatch((mapping, index, count) -> places.add(window.place(index, count)));
        }
        return places;
    }

    /** Releases every window of a list. */
    public static void release(@Nullable MappedRange chain) {
        for (MappedRange at = chain; at != null; at = at.other) {
            at.window.release();
        }
    }

    /** Shows each batch to a visitor, as a range of the mapping. */
    public void forEachBatch(BatchRange visitor) {
        ByteBuffer bytes = window.bytes();
        long headerPosition = from;
        while (headerPosition < to) {
            int header = Integer.reverseBytes(bytes.getInt(window.indexOf(headerPosition)));
            int at = window.indexOf(headerPosition + DocumentHeader.BYTES);
            if (!DocumentHeader.isMeta(header) && Envelope.kind(bytes, at) == Envelope.BATCH) {
                visitor.onBatch(bytes, at + Envelope.BYTES, DocumentHeader.lengthBytes(header) - Envelope.BYTES);
            }
            headerPosition = DocumentHeader.next(headerPosition, header);
        }
    }

    /** Receives the location of a batch. */
    @FunctionalInterface
    public interface BatchRange {
        /** A batch of {@code count} bytes at an index of a mapping. */
        void onBatch(ByteBuffer mapping, int index, int count);
    }
}
