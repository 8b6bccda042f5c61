// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.read;

import io.tidemark.engine.log.LogSlice;
import java.nio.ByteBuffer;
import java.util.List;

/** An empty result, for a fetch whose byte budget is used up. */
public record EmptySlice(long endOffset) implements LogSlice {
    public static LogSlice at(long offset) {
        return new EmptySlice(offset);
    }

    @Override
    public List<ByteBuffer> buffers() {
        return List.of();
    }

    @Override
    public int sizeBytes() {
        return 0;
    }

    @Override
    public void close() {
        // Holds nothing.
    }
}
