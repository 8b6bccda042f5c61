// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Every batch of one partition as its leader first appended it, whatever compaction or deletion did to it later. */
public final class AppendedBatches {
    /** By base offset, then by leader epoch. */
    private final Map<Long, TreeMap<Integer, ByteBuffer>> batches = new HashMap<>();

    /** By producer id. */
    private final Map<Long, List<ByteBuffer>> markers = new HashMap<>();
    /** By the leader epoch in which they end; empty for one whose first batch follows an unknown history. */
    private final Map<Integer, Optional<Lineage>> lineages = new TreeMap<>();

    /** @param previousEpoch gives the leader epoch of the batch before it in its log; -1 if the log has none */
    void add(ByteBuffer batch, IntSupplier previousEpoch) {
        long offset = RecordBatch.baseOffset(batch);
        int leaderEpoch = RecordBatch.leaderEpoch(batch);
        if (exactly(offset, leaderEpoch) != null) {
            return;
        }
        if (!lineages.containsKey(leaderEpoch)) {
            lineages.put(
                    leaderEpoch,
                    parentAt(offset, previousEpoch.getAsInt()).map(parent -> parent.fork(offset, leaderEpoch)));
        }
        ByteBuffer copy = SimWrite.copy(batch);
        batches.computeIfAbsent(offset, unused -> new TreeMap<>()).put(leaderEpoch, copy);
        if (RecordBatch.isControl(batch)) {
            markers.computeIfAbsent(RecordBatch.producerId(batch), unused -> new ArrayList<>())
                    .add(copy);
        }
    }

    /** A log that has deleted all its batches continues the only one that ended there, if there was just one. */
    private Optional<Lineage> parentAt(long offset, int previousEpoch) {
        if (offset == 0) {
            return Optional.of(new Lineage(this, new TreeMap<>()));
        } else if (previousEpoch >= 0) {
            return Optional.ofNullable(lineage(previousEpoch));
        }
        List<ByteBuffer> ending =
                all().filter(batch -> RecordBatch.endOffset(batch) == offset).toList();
        return Optional.ofNullable(ending.size() == 1 ? lineage(RecordBatch.leaderEpoch(ending.get(0))) : null);
    }

    /** The history of the logs whose last batch has this leader epoch; null if it is unknown. */
    public @Nullable Lineage lineage(int leaderEpoch) {
        return lineages.getOrDefault(leaderEpoch, Optional.empty()).orElse(null);
    }

    /** The leader epochs that have batches. */
    public Set<Integer> leaderEpochs() {
        return lineages.keySet();
    }

    @Nullable
    ByteBuffer exactly(long baseOffset, int leaderEpoch) {
        TreeMap<Integer, ByteBuffer> byEpoch = batches.get(baseOffset);
        return byEpoch == null ? null : byEpoch.get(leaderEpoch);
    }

    /** The batch of a leader epoch that spans an offset; null if there is none. */
    public @Nullable ByteBuffer covering(long offset, int leaderEpoch) {
        for (long baseOffset = offset; baseOffset >= 0; baseOffset--) {
            ByteBuffer batch = exactly(baseOffset, leaderEpoch);
            if (batch != null) {
                return RecordBatch.endOffset(batch) > offset ? batch : null;
            }
        }
        return null;
    }

    Stream<ByteBuffer> markersOf(long producerId) {
        return markers.getOrDefault(producerId, List.of()).stream();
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
        return markersOf(producerId).mapToLong(RecordBatch::baseOffset).max().orElse(-1);
    }

    /** The transactional batch that a stored one was before compaction cleared its flag; otherwise the stored one. */
    ByteBuffer withFlag(ByteBuffer stored) {
        TreeMap<Integer, ByteBuffer> byEpoch = markers.isEmpty() ? null : batches.get(RecordBatch.baseOffset(stored));
        ByteBuffer first = byEpoch == null ? null : byEpoch.get(RecordBatch.leaderEpoch(stored));
        return first != null && RecordBatch.isTransactional(first) && !RecordBatch.isTransactional(stored)
                ? first
                : stored;
    }
}
