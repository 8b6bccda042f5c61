// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.catalog;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.UUID;

/** Converts topic ids between the catalog's and the API's form. */
public final class TopicIds {
    private TopicIds() {}

    public static UUID of(ByteString bytes) {
        ByteBuffer id = bytes.asReadOnlyByteBuffer();
        return new UUID(id.getLong(), id.getLong());
    }

    public static ByteString bytes(UUID id) {
        return ByteString.copyFrom(ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .array());
    }
}
