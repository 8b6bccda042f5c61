// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Uuids;
import java.util.Arrays;
import java.util.UUID;

/** Ids as 16 bytes, big endian. */
final class IdCodec {
    private static final int ID_SIZE_BYTES = 16;

    private IdCodec() {}

    static ByteString write(UUID id) {
        return Uuids.toBytes(id);
    }

    static UUID read(ByteString bytes, String what) throws MetadataFormatException {
        if (bytes.size() != ID_SIZE_BYTES) {
            throw new MetadataFormatException("a " + what + " has " + bytes.size() + " bytes, not " + ID_SIZE_BYTES);
        }
        return Uuids.of(bytes);
    }

    static PartitionKey key(ByteString topicId, int partition) throws MetadataFormatException {
        return new PartitionKey(read(topicId, "topic id"), partition);
    }

    /** Never fails, because a table must be able to index any row. */
    static UUID rowKey(ByteString bytes) {
        return Uuids.of(ByteString.copyFrom(Arrays.copyOf(bytes.toByteArray(), ID_SIZE_BYTES)));
    }
}
