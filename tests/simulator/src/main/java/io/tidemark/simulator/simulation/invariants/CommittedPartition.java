// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.record.RecordBatch;
import io.tidemark.record.TransactionMarker;
import io.tidemark.simulator.history.PollOperation.Seen;
import io.tidemark.simulator.simulation.clients.BatchValues;
import io.tidemark.simulator.simulation.cluster.Lineage;
import io.tidemark.simulator.simulation.cluster.Truth;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** An independent model of one partition's transactions, built from the batches that it has committed. */
final class CommittedPartition {
    private final Truth truth;
    private final Map<Long, Open> open = new TreeMap<>();
    private final List<Seen> visible = new ArrayList<>();
    private final TreeMap<Long, Long> stableByWatermark = new TreeMap<>(Map.of(0L, 0L));
    private long endOffset;

    private record Open(long firstOffset, List<Seen> records) {}

    CommittedPartition(Truth truth) {
        this.truth = truth;
    }

    /** Applies the batches committed since the last call. */
    CommittedPartition catchUp() {
        endOffset = truth.replay(endOffset, this::add);
        return this;
    }

    /** Applies the batches of a lineage below an offset. A model follows one lineage, and never goes back. */
    CommittedPartition follow(Lineage lineage, long untilOffset) {
        endOffset = lineage.replay(endOffset, untilOffset, this::add);
        return this;
    }

    /** A model of the committed batches that begin below an offset. */
    static CommittedPartition below(Truth truth, long offset) {
        CommittedPartition kept = new CommittedPartition(truth);
        kept.endOffset = truth.replay(0, offset, kept::add);
        return kept;
    }

    /** Returns the records whose outcome is decided by the batches below an offset. */
    static KeptPrefix prefix(String name, Truth truth, long keptOffset) {
        CommittedPartition kept = below(truth, keptOffset);
        long stable = kept.stableOffsetAt(kept.endOffset);
        return new KeptPrefix(
                name,
                stable,
                kept.visible().stream().filter(seen -> seen.offset() < stable).toList());
    }

    private void add(ByteBuffer batch) {
        long producerId = RecordBatch.producerId(batch);
        if (RecordBatch.isControl(batch)) {
            Open ended = open.remove(producerId);
            if (ended != null && TransactionMarker.of(batch).isCommit()) {
                visible.addAll(ended.records());
            }
        } else {
            List<Seen> records = RecordBatch.isTransactional(batch)
                    ? open.computeIfAbsent(
                                    producerId, unused -> new Open(RecordBatch.baseOffset(batch), new ArrayList<>()))
                            .records()
                    : visible;
            long unused = BatchValues.readInto(records, batch, 0);
        }
        long end = RecordBatch.endOffset(batch);
        stableByWatermark.put(
                end, open.values().stream().mapToLong(Open::firstOffset).min().orElse(end));
    }

    long endOffset() {
        return endOffset;
    }

    /** The last stable offset of a log that ends at this high watermark. */
    long stableOffsetAt(long highWatermark) {
        return Objects.requireNonNull(stableByWatermark.floorEntry(highWatermark))
                .getValue();
    }

    /** The first offsets of the transactions that are open now. */
    List<Long> openOffsets() {
        return open.values().stream().map(Open::firstOffset).toList();
    }

    /** The offsets of all records of the transactions that are open now. */
    List<Long> openRecordOffsets() {
        return open.values().stream()
                .flatMap(each -> each.records().stream())
                .map(Seen::offset)
                .toList();
    }

    Set<Long> openProducers() {
        return open.keySet();
    }

    /** A transaction below the offset for which no leader has even appended a marker; null if there is none. */
    @Nullable
    String undecidedBelow(long offset) {
        for (Map.Entry<Long, Open> entry : open.entrySet()) {
            long firstOffset = entry.getValue().firstOffset();
            if (firstOffset < offset && truth.originals().appended().lastMarkerOffset(entry.getKey()) < firstOffset) {
                return "the transaction of producer " + entry.getKey() + " is open since offset " + firstOffset;
            }
        }
        return null;
    }

    /** The committed records, in offset order. */
    List<Seen> visible() {
        return visible.stream().sorted(Comparator.comparingLong(Seen::offset)).toList();
    }
}
