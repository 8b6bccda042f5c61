// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.PartitionRecord;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where the brokers of a cluster with {@code primary.rack} are. Pure.
 *
 * @param names the sites, the primary first; empty for any other cluster
 * @param racks racks by broker id; brokers without one are left out
 */
record BrokerSites(List<String> names, Map<Integer, String> racks) {
    static final BrokerSites NONE = new BrokerSites(List.of(), Map.of());

    static BrokerSites of(DescribeClusterResponse cluster) {
        String primary = cluster.getPrimaryRack();
        Map<Integer, String> racks = cluster.getBrokersList().stream()
                .filter(broker -> !broker.getRack().isEmpty())
                .collect(Collectors.toMap(BrokerDescription::getBrokerId, BrokerDescription::getRack));
        List<String> names = primary.isEmpty()
                ? List.of()
                : Stream.concat(Stream.of(primary), racks.values().stream().sorted())
                        .distinct()
                        .toList();
        return new BrokerSites(names, racks);
    }

    boolean spansSites() {
        return !names.isEmpty();
    }

    List<Integer> in(String site, Collection<Integer> brokerIds) {
        return brokerIds.stream().filter(id -> site.equals(racks.get(id))).toList();
    }

    /** The brokers that are known to outlast the site. One without a rack may stand anywhere. */
    List<Integer> outside(String site, Collection<Integer> brokerIds) {
        return brokerIds.stream()
                .filter(id -> !racks.getOrDefault(id, site).equals(site))
                .toList();
    }

    /** Whether the partition works without the site: it has replicas there, and none of them is in sync. */
    boolean leavesOut(String site, PartitionRecord partition) {
        return partition.getLeader() >= 0
                && in(site, partition.getIsrList()).isEmpty()
                && !in(site, settled(partition)).isEmpty();
    }

    /** Whether the broker is its site's only in-sync replica, and another one there could catch up. */
    boolean isLastInSite(int brokerId, PartitionRecord partition) {
        String site = racks.get(brokerId);
        return spansSites()
                && site != null
                && in(site, partition.getIsrList()).equals(List.of(brokerId))
                && in(site, settled(partition)).stream().anyMatch(id -> id != brokerId);
    }

    /** The replicas that are not just being added. */
    static List<Integer> settled(PartitionRecord partition) {
        return partition.getReplicasList().stream()
                .filter(id -> !partition.getAddingList().contains(id))
                .toList();
    }
}
