// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.repository;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.format.ChunkCompression;
import io.tidemark.backup.format.PackBuilder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Copies stored chunks into a new pack, with each timeline's chunks together so that one request reads them. */
final class PackMerger {
    private record Part(Chunk chunk, ByteBuffer stored) {}

    private final RepositoryWriter writer;
    private final List<Part> parts = new ArrayList<>();

    PackMerger(RepositoryWriter writer) {
        this.writer = writer;
    }

    /** Adds some of the chunks of a pack, which follow those added earlier. */
    void add(List<Chunk> chunks, ByteBuffer pack) {
        for (Chunk chunk : chunks) {
            byte[] stored = new byte[chunk.storedBytes()];
            pack.get(chunk.position(), stored);
            parts.add(new Part(chunk.at(0), ByteBuffer.wrap(stored)));
        }
    }

    /** Adds a chunk with other batches for the same offsets. */
    void encode(Chunk chunk, List<ArrivedBatch> batches) {
        PackBuilder builder = writer.newPackBuilder();
        builder.add(chunk.timelineId(), batches, ChunkCompression.ZSTD);
        add(builder.chunks(), ByteBuffer.wrap(builder.finish()));
    }

    /** Stores the chunks that were added since the last call, if there are any. */
    @SuppressWarnings("ByteBufferBackingArray") // Each buffer wraps a whole array.
    Optional<Pack> finish() {
        if (parts.isEmpty()) {
            return Optional.empty();
        }
        PackBuilder builder = writer.newPackBuilder();
        parts.sort(Comparator.comparingInt(part -> part.chunk().timelineId()));
        parts.forEach(part -> builder.copy(part.chunk(), part.stored().array()));
        parts.clear();
        return Optional.of(writer.writePack(builder.chunks(), builder.finish()));
    }
}
