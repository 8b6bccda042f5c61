// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.simulation.invariants;

import io.tidemark.chaos.simulation.cluster.SimDisk;
import io.tidemark.chaos.simulation.cluster.Stage;
import io.tidemark.chaos.simulation.cluster.Truth;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.RecordView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Replaying the committed records of a replica gives the same table of keys and values as if no replica had ever compacted:
 * no latest value is lost, and no deleted key returns. An unclean election voids this.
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
        if (truth.originals().compactedEndOffset() == 0 || partition.lastUncleanLeaderEpoch() >= 0) {
            return null;
        }
        for (int broker : partition.isr()) {
            SimDisk disk = stage.machines().get(broker).disk();
            PartitionLog log = disk.log(key);
            String fault = log == null || disk.hasUnreportedLoss(key) ? null : difference(log, truth);
            if (fault != null) {
                return "broker " + broker + ": " + fault;
            }
        }
        return null;
    }

    private static @Nullable String difference(PartitionLog log, Truth truth) {
        Map<Byte, Long> stored = new TreeMap<>();
        Map<Byte, Long> expected = new TreeMap<>();
        try {
            log.scan(0, batch -> replay(batch, truth.highWatermark(), stored));
            truth.originals().scan(log, 0, batch -> replay(batch, truth.highWatermark(), expected));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return stored.equals(expected) ? null : "the log gives " + stored + " instead of " + expected;
    }

    private static void replay(ByteBuffer batch, long endOffset, Map<Byte, Long> table) {
        for (RecordView record : BatchRecords.of(batch.duplicate())) {
            ByteBuffer key = record.key();
            ByteBuffer value = record.value();
            if (key != null && record.offset() < endOffset) {
                table.compute(
                        key.get(key.position()),
                        (unused, old) -> value == null ? null : value.getLong(value.position()));
            }
        }
    }
}
