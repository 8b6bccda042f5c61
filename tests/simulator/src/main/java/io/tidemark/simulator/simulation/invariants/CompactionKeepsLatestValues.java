// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.engine.log.PartitionLog;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordView;
import io.tidemark.record.TransactionMarker;
import io.tidemark.simulator.simulation.cluster.SimDisk;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.Truth;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Replaying the committed records of a replica gives the same table of keys and values as if no replica had ever compacted:
 * no latest value is lost, and no deleted key returns. That is void where compaction relied on records that were lost later.
 */
final class CompactionKeepsLatestValues implements Invariant {
    /** Replaying every record is costly, and a wrong value stays until its key is written again. */
    private static final long CHECK_INTERVAL_MS = 3_000;

    private long nextCheckMs;

    @Override
    public String name() {
        return "compaction keeps the latest value of each key";
    }

    @Override
    public @Nullable String onCluster(Stage stage) {
        if (stage.world().nowMs() < nextCheckMs) {
            return null;
        }
        nextCheckMs = stage.world().nowMs() + CHECK_INTERVAL_MS;
        for (TopicImage topic : stage.quorum().image().topics().values()) {
            for (int number = 0; number < topic.partitions().size(); number++) {
                String fault = check(
                        stage,
                        new PartitionKey(topic.topicId(), number),
                        topic.partitions().get(number));
                if (fault != null) {
                    return topic.name() + "-" + number + " on " + fault;
                }
            }
        }
        return null;
    }

    private static @Nullable String check(Stage stage, PartitionKey key, PartitionImage partition) {
        Truth truth = stage.oracle().truth(key);
        if (truth.originals().compactedEndOffset() == 0 || stage.keptEndOffset(key, Integer.MAX_VALUE) == 0) {
            return null;
        }
        long fromOffset = stage.voidCompactionEndOffset(key);
        for (int broker : partition.isr()) {
            SimDisk disk = stage.machines().get(broker).disk();
            PartitionLog log = disk.log(key);
            String fault = log == null || disk.hasUnreportedLoss(key) ? null : difference(log, truth, fromOffset);
            if (fault != null) {
                return "broker " + broker + ": " + fault;
            }
        }
        return null;
    }

    private static @Nullable String difference(PartitionLog log, Truth truth, long fromOffset) {
        Table stored = new Table(truth.highWatermark());
        Table expected = new Table(truth.highWatermark());
        try {
            log.scan(0, stored::replay);
            truth.originals().scan(log, 0, expected::replay);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return stored.values().tailMap(fromOffset).equals(expected.values().tailMap(fromOffset))
                ? null
                : "the log gives " + stored.values() + " instead of " + expected.values();
    }

    /** The latest record of each key. A transaction's records count once its commit marker follows. */
    private static final class Table {
        private final long endOffset;
        private final Map<ByteBuffer, Latest> latest = new HashMap<>();
        private final Map<Long, List<ByteBuffer>> undecided = new HashMap<>();

        private record Latest(long offset, @Nullable ByteBuffer value) {}

        Table(long endOffset) {
            this.endOffset = endOffset;
        }

        void replay(ByteBuffer batch) {
            if (RecordBatch.isControl(batch)) {
                List<ByteBuffer> ended = undecided.remove(RecordBatch.producerId(batch));
                if (ended != null && TransactionMarker.of(batch).isCommit()) {
                    ended.forEach(this::apply);
                }
            } else if (RecordBatch.isTransactional(batch)) {
                undecided
                        .computeIfAbsent(RecordBatch.producerId(batch), unused -> new ArrayList<>())
                        .add(batch.duplicate());
            } else {
                apply(batch);
            }
        }

        private void apply(ByteBuffer batch) {
            for (RecordView record : BatchRecords.of(batch.duplicate())) {
                ByteBuffer key = record.key();
                if (key != null && record.offset() < endOffset) {
                    latest.merge(
                            key,
                            new Latest(record.offset(), record.value()),
                            (a, b) -> a.offset() > b.offset() ? a : b);
                }
            }
        }

        /** For each key that has a value, its offset and a hash of both. */
        SortedMap<Long, Integer> values() {
            SortedMap<Long, Integer> values = new TreeMap<>();
            latest.forEach((key, record) -> {
                if (record.value() != null) {
                    values.put(record.offset(), Objects.hash(key, record.value()));
                }
            });
            return values;
        }
    }
}
