// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.tidemark.engine.memory.PooledBytes;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A parsed message, and the batches that travel beside it. Its receiver calls {@link #release} once.
 *
 * @param batches by the position of their entry in the message; none if the message has its batches itself
 * @param pooled the memory of {@code batches}
 */
record Received<M>(
        M message, List<ByteBuffer> batches, @Nullable PooledBytes pooled) {
    /** A message that has its batches itself. */
    Received(M message) {
        this(message, List.of(), null);
    }

    void release() {
        if (pooled != null) {
            pooled.release();
        }
    }
}
