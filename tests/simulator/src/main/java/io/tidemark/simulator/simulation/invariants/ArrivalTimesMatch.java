// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.engine.log.LogSlice;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.ArrivalStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.StampedBatch;
import io.tidemark.simulator.simulation.cluster.Machine;
import io.tidemark.simulator.simulation.cluster.Stage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Arrival times never decrease along a log, and every replica has the same stamp for a batch, compacted or not. */
final class ArrivalTimesMatch implements Invariant {
    /** A wrong stamp stays, so a rare check finds it. */
    private static final long CHECK_INTERVAL_MS = 5_000;

    private long nextCheckMs;

    private record BatchId(int leaderEpoch, long endOffset) {}

    @Override
    public String name() {
        return "arrival times are ordered and replicated";
    }

    @Override
    public @Nullable String onCluster(Stage stage) {
        if (stage.world().nowMs() < nextCheckMs) {
            return null;
        }
        nextCheckMs = stage.world().nowMs() + CHECK_INTERVAL_MS;
        for (TopicImage topic : stage.quorum().image().topics().values()) {
            for (int number = 0; number < topic.partitions().size(); number++) {
                if (stage.oracle().isBeyondBudget(new PartitionKey(topic.topicId(), number))) {
                    continue;
                }
                Map<BatchId, Long> stamps = new HashMap<>();
                for (Machine machine : stage.machines()) {
                    PartitionLog log = machine.disk().log(new PartitionKey(topic.topicId(), number));
                    String fault = log == null ? null : check(log, stamps);
                    if (fault != null) {
                        return topic.name() + "-" + number + " on broker " + machine.node() + ": " + fault;
                    }
                }
            }
        }
        return null;
    }

    private static @Nullable String check(PartitionLog log, Map<BatchId, Long> stamps) {
        List<StampedBatch> batches = new ArrayList<>();
        try (LogSlice all = log.read(log.logStartOffset(), Integer.MAX_VALUE, Long.MAX_VALUE)) {
            all.forEachStamped((batch, stamp) -> batches.add(new StampedBatch(batch, stamp)));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        long lastMs = 0;
        for (StampedBatch each : batches) {
            BatchId id = new BatchId(RecordBatch.leaderEpoch(each.batch()), RecordBatch.endOffset(each.batch()));
            long elsewhere = stamps.computeIfAbsent(id, unused -> each.stamp());
            if (elsewhere != each.stamp()) {
                return id + " has stamp " + each.stamp() + ", on another replica " + elsewhere;
            }
            long timeMs = ArrivalStamp.timeMs(each.stamp());
            if (timeMs < lastMs) {
                return id + " arrived at " + timeMs + ", its predecessor at " + lastMs;
            }
            lastMs = timeMs;
        }
        return null;
    }
}
