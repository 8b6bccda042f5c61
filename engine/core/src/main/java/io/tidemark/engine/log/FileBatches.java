// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Pinned batches that can also be sent from their files. A socket then refers to the cached pages until its peer has read them,
 * which may be long after {@link #close}. So a log must never change, zero or reuse the bytes of a batch that it has served. It
 * may unlink their file.
 */
public interface FileBatches extends PinnedBatches {
    /** The place of each of the {@link #buffers}, in order. */
    List<Place> places();

    /**
     * Where a batch is stored.
     *
     * @param batch the same object as in {@link #buffers}
     * @param position of the batch's first byte in the file
     */
    record Place(ByteBuffer batch, MappedFile file, long position) {}
}
