// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The high watermark moves only while the in-sync replicas span {@code min.insync.racks} racks, and each partition's record has the
 * configured value. Racks are taken from the machines. {@link CandidateCompleteness} checks that those replicas hold the records.
 */
final class CommittedInEnoughRacks implements Invariant {
    @Override
    public String name() {
        return "R63 records are committed in enough racks";
    }

    static boolean spansEnough(PartitionImage partition) {
        return span(partition.isr()) >= partition.minRacks();
    }

    /** Whether a change left the in-sync replicas in fewer of the required racks. */
    static boolean lostRack(PartitionImage before, PartitionImage after) {
        return span(after.isr()) < Math.min(span(before.isr()), after.minRacks()) && after.minRacks() > 1;
    }

    private static long span(List<Integer> brokers) {
        return brokers.stream().map(SimBroker::rackOf).distinct().count();
    }

    @Override
    public @Nullable String onReplica(ReplicaStep step) {
        ReplicaState before = step.before();
        boolean movedUnderThisRecord = before != null
                && step.isLeader()
                && !step.beganToLead()
                && before.partitionEpoch() == step.metadata().partitionEpoch()
                && step.now().highWatermark() > before.highWatermark();
        return movedUnderThisRecord && !spansEnough(step.metadata()) ? step.toString() : null;
    }

    @Override
    public @Nullable String onMetadata(MetadataStep step) {
        for (TopicImage topic : step.after().topics().values()) {
            int configured = TopicConfigs.of(step.after(), topic.topicId()).get(TopicConfigs.MIN_IN_SYNC_RACKS);
            for (PartitionImage partition : topic.isDeleted() ? List.<PartitionImage>of() : topic.partitions()) {
                int settled = partition.replicas().size() - partition.adding().size();
                if (partition.minRacks() != Math.min(configured, settled)) {
                    return "min.insync.racks=" + configured + " after " + step.command() + ": " + partition;
                }
            }
        }
        return null;
    }
}
