// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.command.SetDemotion;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Demotion;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.RecoveryState;
import java.util.List;

/**
 * Applies a demotion to the broker's partitions without making any of them less available: leadership moves only to a
 * working replica that holds every committed record, and the ISR never drops below its minimum of replicas or racks.
 */
final class Demoting {
    /** A full replica can still take over, so it leaves an ISR only if one more failure is survived without it. */
    private static final int COPIES_WITHOUT_FULL = 2;

    private Demoting() {}

    static Decision decide(ClusterDraft cluster, SetDemotion command) {
        if (Incarnations.current(cluster, command.broker()) == null) {
            return Incarnations.refuse(cluster, command.broker());
        }
        int brokerId = command.broker().brokerId();
        Demotion demotion = command.demotion();
        if (demotion == null) {
            cluster.remove(Demotion.TABLE, brokerId);
        } else {
            cluster.put(Demotion.TABLE, demotion.toRow(brokerId));
            enforce(cluster, brokerId, demotion);
        }
        return cluster.done();
    }

    /** Whether applying the broker's current demotion again would move a leader or shrink an ISR. */
    static boolean wouldChangePartitions(ClusterImage image, int brokerId) {
        Demotion demotion = Demotion.of(image, brokerId);
        if (demotion == null) {
            return false;
        }
        ClusterDraft trial = new ClusterDraft(image, new CommandContext(image.index() + 1, 0, 0, 0));
        enforce(trial, brokerId, demotion);
        return trial.done().delta() != null;
    }

    private static void enforce(ClusterDraft cluster, int brokerId, Demotion demotion) {
        if (!demotion.isFailing()) {
            return;
        }
        boolean isFull = demotion.state() == Demotion.State.DISK_FULL;
        cluster.forEachPartition((key, partition) -> {
            if (!partition.isr().contains(brokerId)
                    || !partition.hasLeader()
                    || partition.recovery() == RecoveryState.RECOVERING) {
                return;
            }
            PartitionDraft draft = partition.leader() == brokerId
                    ? handOver(cluster, partition, isFull)
                    : new PartitionDraft(partition);
            int keptCopies = isFull ? Math.max(draft.minIsr, COPIES_WITHOUT_FULL) : draft.minIsr;
            List<Integer> others = BrokerIds.without(draft.isr, List.of(brokerId));
            boolean isSpare =
                    draft.isr.size() > keptCopies && draft.racksCovered(others) == draft.racksCovered(draft.isr);
            if (!demotion.canReplicate() && draft.leader != brokerId && isSpare) {
                ElrRules.changeIsr(draft, others, List.of());
            }
            cluster.put(key, draft);
        });
    }

    private static PartitionDraft handOver(ClusterDraft cluster, PartitionImage partition, boolean isFull) {
        PartitionDraft draft = new PartitionDraft(partition);
        if (partition.isr().size() == 1 && !isFull) {
            // An unreachable leader may already have dropped its healthy followers, which are then in the ELR.
            // A full leader still works, and its successor from the ELR would discard its acks=1 records.
            ElrRules.changeIsr(draft, List.of(), List.of());
        }
        boolean moves = LeaderElection.electSuccessor(cluster, draft)
                && cluster.isHealthier(draft.leader, partition.leader())
                // A full replica outside the ISR would discard acks=1 records, and take no writes in return.
                && (partition.isr().contains(draft.leader) || !isFull(cluster, draft.leader));
        return moves ? draft : new PartitionDraft(partition);
    }

    private static boolean isFull(ClusterDraft cluster, int brokerId) {
        Demotion demotion = Demotion.fromRow(cluster.rows(Demotion.TABLE).get(brokerId));
        return demotion != null && demotion.state() == Demotion.State.DISK_FULL;
    }
}
