// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.simulation.cluster;

import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Every batch of one partition as its leader first appended it, whatever compaction or deletion did to it later. */
public final class AppendedBatches {
    /** By base offset, then by leader epoch. */
    private final Map<Long, TreeMap<Integer, ByteBuffer>> batches = new HashMap<>();

    private final Map<Long, Long> lastMarkers = new HashMap<>();

    void add(ByteBuffer batch) {
        long offset = RecordBatch.baseOffset(batch);
        batches.computeIfAbsent(offset, unused -> new TreeMap<>())
                .computeIfAbsent(RecordBatch.leaderEpoch(batch), unused -> SimWrite.copy(batch));
        if (RecordBatch.isControl(batch)) {
            lastMarkers.merge(RecordBatch.producerId(batch), offset, Math::max);
        }
    }

    /** The batch at an offset from the latest leader epoch up to the given one. */
    ByteBuffer at(long baseOffset, int leaderEpochMax) {
        TreeMap<Integer, ByteBuffer> byEpoch = Objects.requireNonNull(batches.get(baseOffset), "a batch");
        return Objects.requireNonNull(byEpoch.floorEntry(leaderEpochMax), "a batch of that epoch")
                .getValue();
    }

    /** Every batch, in no order. */
    public Stream<ByteBuffer> all() {
        return batches.values().stream().flatMap(byEpoch -> byEpoch.values().stream());
    }

    /** Whether any leader appended this batch. */
    boolean has(long baseOffset, long endOffset, int crc) {
        return batches.getOrDefault(baseOffset, new TreeMap<>()).values().stream()
                .anyMatch(batch -> RecordBatch.endOffset(batch) == endOffset && RecordBatch.crc(batch) == crc);
    }

    /** The highest offset at which any leader appended a marker of the producer; -1 if none has. */
    public long lastMarkerOffset(long producerId) {
        return lastMarkers.getOrDefault(producerId, -1L);
    }

    /** The transactional batch that a stored one was before compaction cleared its flag; otherwise the stored one. */
    ByteBuffer withFlag(ByteBuffer stored) {
        TreeMap<Integer, ByteBuffer> byEpoch =
                lastMarkers.isEmpty() ? null : batches.get(RecordBatch.baseOffset(stored));
        ByteBuffer first = byEpoch == null ? null : byEpoch.get(RecordBatch.leaderEpoch(stored));
        return first != null && RecordBatch.isTransactional(first) && !RecordBatch.isTransactional(stored)
                ? first
                : stored;
    }
}
