// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.Uuids;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Ids on the wire: 16 bytes, big endian. */
public final class WireIds {
    private WireIds() {}

    /** The 16 bytes of an id. */
    public static ByteString toWire(UUID id) {
        return Uuids.toBytes(id);
    }

    /** Null when there are not 16 bytes. */
    public static @Nullable UUID fromWire(ByteString bytes) {
        return Uuids.isId(bytes) ? Uuids.of(bytes) : null;
    }
}
