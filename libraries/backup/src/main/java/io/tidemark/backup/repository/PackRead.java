// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.format.ChunkDecoder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A pack that was downloaded and checked.
 *
 * @param intact the chunks whose content hash matches
 * @param fault completes "Object KEY ...", or is null if the pack is intact
 */
record PackRead(
        ByteBuffer stored, List<Chunk> intact, @Nullable String fault) {
    static PackRead of(Storage storage, Pack pack) {
        Optional<byte[]> found = storage.store().find(pack.key());
        if (found.isEmpty()) {
            return new PackRead(ByteBuffer.allocate(0), List.of(), "is missing");
        }
        byte[] stored = found.get();
        String fault = stored.length == pack.sizeBytes() ? null : wrongSize(pack, stored.length);
        List<Chunk> intact = new ArrayList<>();
        for (Chunk chunk : pack.chunks()) {
            try {
                ChunkDecoder.decode(storage.encryption(), chunk, stored, chunk.position());
                intact.add(chunk);
            } catch (IOException e) {
                fault = fault == null ? "is corrupt (" + e.getMessage() + ")" : fault;
            }
        }
        return new PackRead(ByteBuffer.wrap(stored), intact, fault);
    }

    static String wrongSize(Pack pack, long sizeBytes) {
        return "is corrupt (it has " + sizeBytes + " bytes instead of " + pack.sizeBytes() + ")";
    }

    /** The heap that reading a pack takes: its bytes, and one chunk before and after decompression. */
    static long heapBytes(Pack pack) {
        return pack.sizeBytes()
                + 2L * pack.chunks().stream().mapToInt(Chunk::plainBytes).max().orElse(0);
    }
}
