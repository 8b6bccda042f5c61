// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.view;

import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.console.source.Topology;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.PartitionRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * The brokers and partition counts that every page shows.
 *
 * @param states the number of partitions in each state; each partition counts once, by its worst problem
 * @param sites the primary first; empty unless the cluster spans two sites
 */
record ClusterTotals(
        String id,
        int controller,
        List<Broker> brokers,
        int topics,
        int partitions,
        Map<PartitionRow.State, Integer> states,
        List<Site> sites) {
    /** {@code inSync} of the {@code partitions} with a replica in the site have an in-sync one there. */
    record Site(String rack, boolean primary, int brokers, int brokersUp, int leaders, int partitions, int inSync) {}

    record Broker(int id, String address, String rack, String state, int leaders, int replicas, int inSync) {}

    static ClusterTotals of(Topology topology) {
        List<PartitionRecord> partitions = topology.topics().values().stream()
                .flatMap(topic -> topic.getPartitionsList().stream())
                .toList();
        Map<PartitionRow.State, Integer> states =
                count(partitions, partition -> List.of(PartitionRow.State.of(partition)));
        Stream.of(PartitionRow.State.values()).forEach(state -> states.putIfAbsent(state, 0));
        Map<Integer, Integer> leaders = count(partitions, partition -> List.of(partition.getLeader()));
        Map<Integer, Integer> replicas = count(partitions, PartitionRecord::getReplicasList);
        Map<Integer, Integer> inSync = count(partitions, PartitionRecord::getIsrList);
        DescribeClusterResponse cluster = topology.cluster();
        List<Broker> brokers = new ArrayList<>();
        for (BrokerDescription broker : cluster.getBrokersList()) {
            int id = broker.getBrokerId();
            brokers.add(new Broker(
                    id,
                    NodeAddress.of(broker.getEndpoint()).toString(),
                    broker.getRack(),
                    state(broker),
                    leaders.getOrDefault(id, 0),
                    replicas.getOrDefault(id, 0),
                    inSync.getOrDefault(id, 0)));
        }
        return new ClusterTotals(
                cluster.getClusterId(),
                cluster.getControllerId(),
                brokers,
                topology.topics().size(),
                partitions.size(),
                states,
                sites(cluster, partitions));
    }

    private static List<Site> sites(DescribeClusterResponse cluster, List<PartitionRecord> partitions) {
        if (cluster.getPrimaryRack().isEmpty()) {
            return List.of();
        }
        Stream<String> racks = cluster.getBrokersList().stream()
                .map(BrokerDescription::getRack)
                .sorted();
        return Stream.concat(Stream.of(cluster.getPrimaryRack()), racks)
                .filter(rack -> !rack.isEmpty())
                .distinct()
                .map(rack -> site(rack, cluster, partitions))
                .toList();
    }

    private static Site site(String rack, DescribeClusterResponse cluster, List<PartitionRecord> partitions) {
        List<BrokerDescription> brokers = cluster.getBrokersList().stream()
                .filter(broker -> broker.getRack().equals(rack))
                .toList();
        List<Integer> ids = brokers.stream().map(BrokerDescription::getBrokerId).toList();
        ToIntFunction<Function<PartitionRecord, List<Integer>>> having = role -> (int) partitions.stream()
                .filter(partition -> !Collections.disjoint(role.apply(partition), ids))
                .count();
        return new Site(
                rack,
                rack.equals(cluster.getPrimaryRack()),
                brokers.size(),
                (int) brokers.stream().filter(broker -> !broker.getFenced()).count(),
                having.applyAsInt(partition -> List.of(partition.getLeader())),
                having.applyAsInt(PartitionRecord::getReplicasList),
                having.applyAsInt(PartitionRecord::getIsrList));
    }

    private static <K> Map<K, Integer> count(
            List<PartitionRecord> partitions, Function<PartitionRecord, List<K>> keys) {
        Map<K, Integer> counts = new TreeMap<>();
        partitions.forEach(partition -> keys.apply(partition).forEach(key -> counts.merge(key, 1, Integer::sum)));
        return counts;
    }

    private static String state(BrokerDescription broker) {
        if (broker.getFenced()) {
            return "fenced";
        }
        if (broker.getInControlledShutdown()) {
            return "stopping";
        }
        return Values.label(broker.getDemotion(), "DEMOTION_STATE_", broker.getDraining() ? "draining" : "live");
    }
}
