// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Batches in a log's mapped files, which keep their bytes until {@link #close} whatever happens to the log. Thread-safe.
 *
 * <p>A page that the disk cannot read crashes the JVM if native code or a checksum reads it in place. Only copy the buffers,
 * or pass them to a system call.
 */
public interface PinnedBatches extends AutoCloseable {
    /** Fewer bytes are cheaper to copy than to pin. This also limits the mappings that a memory budget can pin. */
    int MIN_BYTES = 64 << 10;

    /** One read-only buffer for each batch, in order. Nobody may change their positions or limits. */
    List<ByteBuffer> buffers();

    /** The sum of the buffers' bytes. */
    int sizeBytes();

    /** Whether the log has deleted or closed one of the files, so that only this object may keep its disk space in use. */
    boolean isOrphaned();

    /** Closing twice does nothing. */
    @Override
    void close();
}
