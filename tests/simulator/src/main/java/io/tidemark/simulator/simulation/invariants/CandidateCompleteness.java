// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.engine.log.PartitionLog;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.simulator.simulation.cluster.SimDisk;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.Truth;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Every in-sync and every eligible leader replica holds all that is committed, but for {@link Rollbacks}. */
final class CandidateCompleteness implements Invariant {
    @Override
    public String name() {
        return "I2 candidate completeness";
    }

    @Override
    public @Nullable String onMetadata(MetadataStep step) {
        for (TopicImage topic : step.after().topics().values()) {
            TopicImage before = step.before().topics().get(topic.topicId());
            if (!topic.equals(before)) {
                String fault = check(step.stage(), topic);
                if (fault != null) {
                    return fault;
                }
            }
        }
        return null;
    }

    @Override
    public @Nullable String onCluster(Stage stage) {
        for (TopicImage topic : stage.quorum().image().topics().values()) {
            String fault = check(stage, topic);
            if (fault != null) {
                return fault;
            }
        }
        return null;
    }

    private static @Nullable String check(Stage stage, TopicImage topic) {
        for (int number = 0; number < topic.partitions().size(); number++) {
            PartitionImage partition = topic.partitions().get(number);
            PartitionKey key = new PartitionKey(topic.topicId(), number);
            Truth truth = stage.oracle().truth(key);
            if (partition.lastUncleanLeaderEpoch() > truth.lossEpoch()
                    || stage.oracle().isBeyondBudget(key)) {
                continue;
            }
            List<Integer> candidates = new ArrayList<>(partition.isr());
            candidates.addAll(partition.elr());
            for (int candidate : candidates) {
                SimDisk disk = stage.machines().get(candidate).disk();
                boolean excused = disk.hasUnreportedLoss(key)
                        || (disk.wasRolledBack(key) && partition.unverifiedElr().contains(candidate));
                String fault = excused ? faultBelowLoss(truth, disk, key) : faultOf(truth, disk.log(key));
                if (fault == null && !excused) {
                    fault = faultOfStart(truth, disk.log(key));
                }
                if (fault != null) {
                    return "broker " + candidate + " of " + topic.name() + "-" + number + " " + partition + ": "
                            + fault;
                }
            }
        }
        return null;
    }

    /** A log start from before an unclean election must not hide the records that were written after it. */
    static @Nullable String faultOfStart(Truth truth, @Nullable PartitionLog log) {
        long highest = Math.max(truth.uncleanStartOffset(), truth.deletedEndOffset(truth.lossEpoch()));
        return log != null && truth.lossEpoch() >= 0 && !truth.wasTiered() && log.logStartOffset() > highest
                ? "starts at " + log.logStartOffset() + ", but no leader has deleted the records from " + highest
                : null;
    }

    private static @Nullable String faultBelowLoss(Truth truth, SimDisk disk, PartitionKey key) {
        PartitionLog log = disk.log(key);
        return log == null ? null : truth.difference(log, 0, disk.lossOffset(key));
    }

    static @Nullable String faultOf(Truth truth, @Nullable PartitionLog log) {
        if (log == null) {
            return truth.highWatermark() > 0 ? "has no log, committed to " + truth.highWatermark() : null;
        }
        return truth.difference(log, 0, Long.MAX_VALUE);
    }
}
