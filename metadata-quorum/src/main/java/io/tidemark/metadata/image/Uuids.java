// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.UUID;

/** Converts ids to and from their wire form: 16 bytes, big endian. */
public final class Uuids {
    /** The nil id, which is never assigned. */
    public static final UUID NONE = new UUID(0, 0);

    private Uuids() {}

    /** Encodes an id. */
    public static ByteString toBytes(UUID id) {
        return ByteString.copyFrom(ByteBuffer.allocate(16)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .flip());
    }

    /** Decodes an id; returns {@link #NONE} unless there are 16 bytes. */
    public static UUID of(ByteString bytes) {
        if (!isId(bytes)) {
            return NONE;
        }
        ByteBuffer buffer = bytes.asReadOnlyByteBuffer();
        return new UUID(buffer.getLong(), buffer.getLong());
    }

    /** Whether there are 16 bytes. */
    public static boolean isId(ByteString bytes) {
        return bytes.size() == 16;
    }
}
