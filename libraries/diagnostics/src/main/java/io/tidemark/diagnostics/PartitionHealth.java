// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.v1.PartitionRecord;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The replication state of a partition.
 *
 * @param partition the partition as the metadata has it
 */
public record PartitionHealth(PartitionRecord partition) {
    /** Whether it has no leader, so that it can be neither written nor read. */
    public boolean isOffline() {
        return partition.getLeader() < 0;
    }

    /** Whether a replica is out of sync that is not just being added. */
    public boolean isUnderReplicated() {
        return partition.getReplicasList().stream()
                .anyMatch(id -> !partition.getIsrList().contains(id)
                        && !partition.getAddingList().contains(id));
    }

    /** Whether writes with acks=all are refused. */
    public boolean isUnderMinIsr() {
        return !meetsMinimum(partition.getIsrList());
    }

    /** Whether writes with acks=all would be refused after one more loss. */
    public boolean isAtMinIsr() {
        return !isUnderMinIsr()
                && (partition.getIsrCount() == partition.getMinIsr()
                        || !partition.getIsrList().stream().allMatch(this::keepsMinimumWithout));
    }

    /** Whether the other in-sync replicas meet min.insync.replicas and min.insync.racks. */
    public boolean keepsMinimumWithout(int brokerId) {
        return meetsMinimum(
                partition.getIsrList().stream().filter(id -> id != brokerId).toList());
    }

    boolean meetsMinimum(List<Integer> inSync) {
        return inSync.size() >= partition.getMinIsr() && racksOf(inSync) >= partition.getMinRacks();
    }

    /** The number of racks that these replicas are in. Only a partition with min.insync.racks records its racks. */
    long racksOf(List<Integer> brokerIds) {
        return IntStream.range(0, Math.min(partition.getReplicasCount(), partition.getReplicaRacksCount()))
                .filter(place -> brokerIds.contains(partition.getReplicas(place)))
                .mapToObj(partition::getReplicaRacks)
                .filter(rack -> !rack.isEmpty())
                .distinct()
                .count();
    }

    /** The most severe problem, if there is any. */
    Optional<Finding> problem(String topic) {
        Resource resource = Resource.partition(topic, partition.getPartition());
        String remedy =
                "bring its replicas back; 'tidemark topic describe " + topic + "' shows why each is out of sync";
        if (isOffline()) {
            return Optional.of(
                    new Finding(FindingCode.PARTITION_OFFLINE, resource, "is offline: it has no leader", remedy));
        }
        if (isUnderMinIsr() && partition.getIsrCount() >= partition.getMinIsr()) {
            return Optional.of(new Finding(
                    FindingCode.PARTITION_UNDER_MIN_ISR,
                    resource,
                    "is under min.insync.racks: it is in sync in " + racksOf(partition.getIsrList())
                            + " rack(s) and needs " + partition.getMinRacks() + ", so writes with acks=all are refused",
                    racksOf(partition.getReplicasList()) < partition.getMinRacks()
                            ? "its replicas are in too few racks; check broker.rack, or run 'tidemark partition reassign --plan'"
                            : remedy));
        }
        if (isUnderMinIsr()) {
            return Optional.of(new Finding(
                    FindingCode.PARTITION_UNDER_MIN_ISR,
                    resource,
                    "is under min.insync.replicas: writes with acks=all are refused",
                    remedy));
        }
        if (isUnderReplicated()) {
            return Optional.of(
                    new Finding(FindingCode.PARTITION_UNDER_REPLICATED, resource, "is under-replicated", remedy));
        }
        return Optional.empty();
    }
}
