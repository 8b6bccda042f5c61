// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.catalog;

import java.util.List;

/** An object that holds chunks of any number of partitions, back to back. */
public record Pack(String key, List<Chunk> chunks) {
    public Pack {
        chunks = List.copyOf(chunks);
    }

    public long sizeBytes() {
        return chunks.stream().mapToLong(Chunk::storedBytes).sum();
    }
}
