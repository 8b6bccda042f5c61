// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Joins a timeline's small reads into chunks, so that reading often does not multiply the index entries. It holds at most 24
 * MiB; beyond that, the largest chunks close early.
 */
final class OpenChunks {
    private static final int CHUNK_BYTES = 1 << 20;
    private static final int HELD_BYTES_MAX = 24 << 20;

    /** The heap that a batch takes besides its bytes. */
    private static final int BATCH_OVERHEAD_BYTES = 104;

    private static final class Open {
        final List<ArrivedBatch> batches = new ArrayList<>();
        long endOffset;
        long bytes;
    }

    private final BiConsumer<Integer, List<ArrivedBatch>> closed;
    private final Map<Integer, Open> open = new TreeMap<>();
    private long heldBytes;

    /** {@code closed} receives each chunk with its timeline's id. */
    OpenChunks(BiConsumer<Integer, List<ArrivedBatch>> closed) {
        this.closed = closed;
    }

    static long sizeBytes(List<ArrivedBatch> batches) {
        return batches.stream().mapToLong(each -> each.batch().remaining()).sum();
    }

    /** Takes consecutive batches. */
    void add(int timelineId, List<ArrivedBatch> batches) {
        long bytes = sizeBytes(batches) + (long) BATCH_OVERHEAD_BYTES * batches.size();
        boolean isLarge = bytes >= CHUNK_BYTES / 2;
        Open earlier = open.get(timelineId);
        if (earlier != null
                && (isLarge
                        || earlier.bytes + bytes > CHUNK_BYTES
                        || earlier.endOffset
                                != RecordBatch.baseOffset(batches.get(0).batch()))) {
            close(timelineId);
        }
        if (isLarge) {
            closed.accept(timelineId, batches);
            return;
        }
        Open chunk = open.computeIfAbsent(timelineId, id -> new Open());
        for (ArrivedBatch each : batches) {
            // The original would keep its whole response in memory.
            ByteBuffer copy = ByteBuffer.allocate(each.batch().remaining());
            chunk.batches.add(
                    new ArrivedBatch(copy.put(each.batch().duplicate()).flip(), each.arrivalMs()));
            chunk.endOffset = RecordBatch.endOffset(each.batch());
        }
        chunk.bytes += bytes;
        heldBytes += bytes;
        if (heldBytes > HELD_BYTES_MAX) {
            closeLargest();
        }
    }

    void closeAll() {
        List.copyOf(open.keySet()).forEach(this::close);
    }

    private void closeLargest() {
        List<Integer> largestFirst = open.entrySet().stream()
                .sorted(Comparator.comparingLong(entry -> -entry.getValue().bytes))
                .map(Map.Entry::getKey)
                .toList();
        for (int i = 0; heldBytes > HELD_BYTES_MAX / 8 * 7; i++) {
            close(largestFirst.get(i));
        }
    }

    private void close(int timelineId) {
        Open chunk = open.remove(timelineId);
        if (chunk != null) {
            heldBytes -= chunk.bytes;
            closed.accept(timelineId, chunk.batches);
        }
    }
}
