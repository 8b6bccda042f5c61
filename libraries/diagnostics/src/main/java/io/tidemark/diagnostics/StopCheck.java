// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TopicDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds what would become unavailable if a node stopped. Pure. */
final class StopCheck {
    private static final String AWAIT_REPLICAS = "wait until more replicas are in sync, or add replicas";

    private StopCheck() {}

    static List<Finding> blockers(int nodeId, List<TopicDescription> topics, QuorumHealth quorum, BrokerSites sites) {
        List<Finding> findings = new ArrayList<>();
        for (TopicDescription topic : topics) {
            for (PartitionRecord partition : topic.getPartitionsList()) {
                blocker(nodeId, topic.getName(), partition)
                        .or(() -> siteBlocker(nodeId, topic.getName(), partition, sites))
                        .ifPresent(findings::add);
            }
        }
        blocker(nodeId, quorum).ifPresent(findings::add);
        return findings;
    }

    private static Optional<Finding> siteBlocker(
            int brokerId, String topic, PartitionRecord partition, BrokerSites sites) {
        if (!sites.isLastInSite(brokerId, partition)) {
            return Optional.empty();
        }
        return Optional.of(new Finding(
                FindingCode.STOP_LEAVES_ONE_SITE,
                Resource.partition(topic, partition.getPartition()),
                "would have no in-sync replica in site " + sites.racks().get(brokerId),
                "wait until another replica in that site is in sync"));
    }

    private static Optional<Finding> blocker(int nodeId, QuorumHealth quorum) {
        long remaining = quorum.live().stream().filter(id -> id != nodeId).count();
        int voters = quorum.voters().size();
        if (voters == 0) {
            return Optional.of(new Finding(
                    FindingCode.STOP_LOSES_QUORUM,
                    Resource.QUORUM,
                    "may lose its majority: the node that was asked does not know the voters",
                    "connect to a voter"));
        }
        if (remaining < quorum.majority()) {
            return Optional.of(new Finding(
                    FindingCode.STOP_LOSES_QUORUM,
                    Resource.QUORUM,
                    "would have " + remaining + " of " + voters + " voters live and needs " + quorum.majority(),
                    quorum.live().size() == voters
                            ? "add voters with 'tidemark quorum add' until there are three"
                            : "first bring back the voters that 'tidemark cluster health' names"));
        }
        if (!quorum.canElect(quorum.liveVoters().stream()
                .filter(voter -> voter.getNodeId() != nodeId)
                .toList())) {
            return Optional.of(new Finding(
                    FindingCode.STOP_LOSES_QUORUM,
                    Resource.QUORUM,
                    "would have no leader, because the other voters cannot reach each other",
                    "first repair the network between the voters that 'tidemark cluster health' names"));
        }
        if (!quorum.hasLeader()) {
            return Optional.of(new Finding(
                    FindingCode.QUORUM_NO_LEADER,
                    Resource.QUORUM,
                    "has no leader, so partition leadership cannot move",
                    "wait until the quorum has elected a leader"));
        }
        return Optional.empty();
    }

    private static Optional<Finding> blocker(int brokerId, String topic, PartitionRecord partition) {
        Resource resource = Resource.partition(topic, partition.getPartition());
        if (partition.getLeader() < 0 && partition.getReplicasList().contains(brokerId)) {
            return Optional.of(new Finding(
                    FindingCode.STOP_BLOCKS_RECOVERY,
                    resource,
                    "is already offline and may need this replica",
                    "bring the partition online first"));
        }
        if (!partition.getIsrList().contains(brokerId)) {
            return Optional.empty();
        }
        int remaining = partition.getIsrCount() - 1;
        if (remaining == 0) {
            return Optional.of(new Finding(
                    FindingCode.STOP_TAKES_PARTITION_OFFLINE,
                    resource,
                    "would be offline: no other replica is in sync",
                    AWAIT_REPLICAS));
        }
        if (remaining < partition.getMinIsr()) {
            return Optional.of(new Finding(
                    FindingCode.STOP_BREAKS_MIN_ISR,
                    resource,
                    "would refuse writes with acks=all: " + remaining + " in-sync replica(s) of at least "
                            + partition.getMinIsr(),
                    AWAIT_REPLICAS));
        }
        if (!new PartitionHealth(partition).keepsMinimumWithout(brokerId)) {
            return Optional.of(new Finding(
                    FindingCode.STOP_BREAKS_MIN_ISR,
                    resource,
                    "would refuse writes with acks=all: the other in-sync replicas are in fewer than "
                            + partition.getMinRacks() + " racks",
                    "wait until a replica in another rack is in sync, or add one"));
        }
        return Optional.empty();
    }
}
