// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tidemark.engine.log.LogSlice;
import java.nio.ByteBuffer;

/** What was read of a log, as a field of a message. */
final class SliceBytes {
    private SliceBytes() {}

    /** Without a copy where the slice's bytes outlive it. */
    static ByteString of(LogSlice slice) {
        ByteString bytes = ByteString.EMPTY;
        for (ByteBuffer part : slice.lasting()) {
            bytes = bytes.concat(UnsafeByteOperations.unsafeWrap(part));
        }
        return bytes;
    }
}
