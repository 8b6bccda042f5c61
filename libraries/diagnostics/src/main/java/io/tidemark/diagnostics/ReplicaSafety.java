// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.diagnostics.TopicSafety.Answer;
import io.tidemark.diagnostics.TopicSafety.Verdict;
import io.tidemark.v1.PartitionRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Judges what replication protects a partition from, given the replicas that are in sync now. Pure.
 *
 * @param racks racks by broker id; brokers without one are left out
 */
record ReplicaSafety(Map<Integer, String> racks, QuorumHealth quorum) {
    Answer disk(PartitionRecord partition) {
        // Eligible leader replicas hold every acknowledged record too.
        if (partition.getIsrCount() + partition.getElrCount() < 2) {
            return about(partition, Verdict.NO, "has no second complete copy");
        }
        if (partition.getIsrCount() < 2) {
            return about(
                    partition, Verdict.PARTLY, "depends on a copy that is out of sync, whose disk may be lost already");
        }
        return Math.max(partition.getMinIsr(), partition.getMinRacks()) < 2
                ? about(
                        partition,
                        Verdict.PARTLY,
                        "may acknowledge a record that is on one disk: min.insync.replicas=1")
                : new Answer(Verdict.YES, "every acks=all record is on at least two disks");
    }

    Answer broker(PartitionRecord partition) {
        Answer records = disk(partition);
        if (records.verdict() != Verdict.YES) {
            return records;
        }
        if (hasNoSpare(partition)) {
            return about(partition, Verdict.PARTLY, "would keep its records but refuse writes with acks=all");
        }
        return losesQuorum(1)
                ? new Answer(Verdict.PARTLY, "records survive, but nothing fails over if the lost node is a voter")
                : new Answer(Verdict.YES, "reads and writes continue after a leader election");
    }

    Answer rack(PartitionRecord partition) {
        if (disk(partition).verdict() == Verdict.NO) {
            return disk(partition);
        }
        Answer placement = placement(partition);
        if (placement.verdict() == Verdict.UNKNOWN) {
            return placement;
        }
        List<Integer> complete = new ArrayList<>(partition.getIsrList());
        complete.addAll(partition.getElrList());
        if (mostInOneRack(complete) == complete.size()) {
            return about(partition, Verdict.NO, "has all its complete copies in one rack");
        }
        if (partition.getIsrCount() - mostInOneRack(partition.getIsrList()) < partition.getMinIsr()
                || needsEveryRack(partition)) {
            return about(partition, Verdict.PARTLY, "would keep its records but refuse writes with acks=all");
        }
        if (partition.getMinRacks() < 2 && mostInOneRack(partition.getReplicasList()) >= partition.getMinIsr()) {
            return about(
                    partition,
                    Verdict.PARTLY,
                    "may acknowledge a record that is in one rack if its ISR shrinks; set min.insync.racks=2");
        }
        int together = mostInOneRack(quorum.live());
        if (losesQuorum(Math.max(1, together))) {
            return new Answer(Verdict.PARTLY, "records survive, but one rack can take the quorum's majority with it");
        }
        int unplaced = (int)
                quorum.live().stream().filter(id -> !racks.containsKey(id)).count();
        return losesQuorum(together + unplaced)
                ? new Answer(Verdict.UNKNOWN, "records survive, but failover depends on voters whose racks are unknown")
                : new Answer(Verdict.YES, "reads and writes continue in the other racks");
    }

    Answer placement(PartitionRecord partition) {
        if (partition.getReplicasCount() < 2) {
            return about(partition, Verdict.NO, "has one replica");
        }
        if (!racks.keySet().containsAll(partition.getReplicasList())) {
            return new Answer(Verdict.UNKNOWN, "broker.rack is not set on all of its brokers");
        }
        int together = mostInOneRack(partition.getReplicasList());
        if (together == partition.getReplicasCount()) {
            return about(partition, Verdict.NO, "has all replicas in one rack");
        }
        return 2 * together > partition.getReplicasCount()
                ? about(partition, Verdict.PARTLY, "has most of its replicas in one rack")
                : new Answer(Verdict.YES, "replicas are spread over racks");
    }

    Answer margin(PartitionRecord partition) {
        PartitionHealth health = new PartitionHealth(partition);
        String state = "has " + partition.getIsrCount() + " of " + partition.getReplicasCount()
                + " replicas in sync and needs " + partition.getMinIsr()
                + (partition.getMinRacks() > 1 ? " in " + partition.getMinRacks() + " racks" : "");
        if (health.isOffline() || hasNoSpare(partition)) {
            return about(partition, Verdict.NO, health.isOffline() ? "is offline" : state);
        }
        return health.isUnderReplicated()
                ? about(partition, Verdict.PARTLY, state)
                : new Answer(Verdict.YES, "all replicas are in sync, with at least one to spare");
    }

    private static boolean hasNoSpare(PartitionRecord partition) {
        PartitionHealth health = new PartitionHealth(partition);
        return health.isUnderMinIsr() || health.isAtMinIsr();
    }

    private static boolean needsEveryRack(PartitionRecord partition) {
        return partition.getMinRacks() > 1
                && new PartitionHealth(partition).racksOf(partition.getIsrList()) <= partition.getMinRacks();
    }

    private boolean losesQuorum(int lostVoters) {
        return !quorum.voters().isEmpty() && quorum.live().size() - lostVoters < quorum.majority();
    }

    private int mostInOneRack(Collection<Integer> nodes) {
        Map<String, Integer> counts = new HashMap<>();
        nodes.stream().filter(racks::containsKey).forEach(id -> counts.merge(racks.get(id), 1, Integer::sum));
        return counts.values().stream().max(Integer::compare).orElse(0);
    }

    private static Answer about(PartitionRecord partition, Verdict verdict, String text) {
        return new Answer(verdict, "partition " + partition.getPartition() + " " + text);
    }
}
