// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import io.tidemark.backup.catalog.Chunk;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.catalog.Window;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.LongStream;

/** The index entries of some timelines, sorted by timeline in one pass. They are in a temporary file, and take 8 bytes of memory each. */
final class SortedChunks implements AutoCloseable {
    private final Spill spill = new Spill();
    private final Map<Integer, long[]> positions = new HashMap<>();

    SortedChunks(Iterable<Pack> packs, Set<Integer> timelineIds) {
        Map<Integer, LongStream.Builder> found = new HashMap<>();
        try {
            for (Pack pack : packs) {
                for (Chunk chunk : pack.chunks()) {
                    if (timelineIds.contains(chunk.timelineId())) {
                        found.computeIfAbsent(chunk.timelineId(), id -> LongStream.builder())
                                .add(spill.position());
                        spill.add(out -> write(out, pack.key(), chunk));
                    }
                }
            }
        } catch (RuntimeException e) {
            spill.close();
            throw e;
        }
        found.forEach((id, own) -> positions.put(id, own.build().toArray()));
    }

    /** Visits a timeline's chunks in order, while the visitor returns true. Each pack lists only that chunk. */
    void forEach(int timelineId, BiPredicate<Pack, Chunk> visitor) {
        for (long position : positions.getOrDefault(timelineId, new long[0])) {
            if (!spill.readAt(position, in -> {
                String key = in.readUTF();
                Chunk chunk = read(in, timelineId);
                return visitor.test(new Pack(key, List.of(chunk)), chunk);
            })) {
                return;
            }
        }
    }

    private static void write(DataOutputStream out, String key, Chunk chunk) throws IOException {
        out.writeUTF(key);
        out.writeLong(chunk.startOffset());
        out.writeLong(chunk.endOffset());
        out.writeLong(chunk.records());
        out.writeLong(chunk.arrival().firstMs());
        out.writeLong(chunk.arrival().lastMs());
        out.writeLong(chunk.maxRecordTimeMs());
        out.writeInt(chunk.plainBytes());
        out.writeUTF(chunk.sha256());
        out.writeInt(chunk.position());
        out.writeInt(chunk.storedBytes());
    }

    private static Chunk read(DataInputStream in, int timelineId) throws IOException {
        return new Chunk(
                timelineId,
                in.readLong(),
                in.readLong(),
                in.readLong(),
                new Window(in.readLong(), in.readLong()),
                in.readLong(),
                in.readInt(),
                in.readUTF(),
                in.readInt(),
                in.readInt());
    }

    @Override
    public void close() {
        spill.close();
    }
}
