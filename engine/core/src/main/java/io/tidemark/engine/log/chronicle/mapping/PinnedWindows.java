// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.mapping;

import io.tidemark.engine.log.FileBatches;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Batches, and a hold on each mapping that they lie in. */
public final class PinnedWindows implements FileBatches {
    private final List<MappedWindow> windows;
    private final List<Place> places;
    private final List<ByteBuffer> buffers;
    private final int sizeBytes;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** Takes holds of its own on windows that the caller holds. */
    public PinnedWindows(List<MappedWindow> windows, List<Place> places, int sizeBytes) {
        this.places = List.copyOf(places);
        this.buffers = places.stream().map(Place::batch).toList();
        for (MappedWindow window : windows) {
            if (!window.hold()) {
                throw new IllegalStateException("the slice is closed");
            }
        }
        this.windows = windows;
        this.sizeBytes = sizeBytes;
    }

    @Override
    public List<ByteBuffer> buffers() {
        return buffers;
    }

    @Override
    public List<Place> places() {
        return places;
    }

    @Override
    public int sizeBytes() {
        return sizeBytes;
    }

    @Override
    public boolean isOrphaned() {
        for (MappedWindow window : windows) {
            if (window.isRetired()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            windows.forEach(MappedWindow::release);
        }
    }
}
