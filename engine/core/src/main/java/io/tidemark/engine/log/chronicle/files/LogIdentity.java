// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.files;

import java.nio.ByteBuffer;
import java.util.UUID;

/** Identifies a log. It seeds every envelope checksum, so that another partition's bytes never verify. */
public record LogIdentity(UUID topicId, int partition) {
    public static final int BYTES = 20;

    public ByteBuffer putTo(ByteBuffer out) {
        return out.putLong(topicId.getMostSignificantBits())
                .putLong(topicId.getLeastSignificantBits())
                .putInt(partition);
    }
}
