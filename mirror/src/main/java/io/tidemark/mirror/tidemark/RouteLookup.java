// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.tidemark;

import io.grpc.MethodDescriptor;
import io.tidemark.client.metadata.CallFault;
import io.tidemark.client.metadata.Connections;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.metadata.Pause;
import io.tidemark.engine.request.WireIds;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.SourceRoutes;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.DescribeClusterRequest;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.DescribeTopicsRequest;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TopicDescription;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Asks the source's nodes for leaders. They take turns, so that one with stale metadata cannot stall the link. One thread. */
final class RouteLookup {
    private static final int TIMEOUT_MS = 2_000;
    private static final int TOPICS_PER_REQUEST = 100;

    private final Connections connections;
    private final List<NodeAddress> bootstrap;
    private final String clusterId;
    private List<NodeAddress> live = List.of();
    private int turn;

    RouteLookup(Connections connections, List<NodeAddress> bootstrap, String clusterId) {
        this.connections = connections;
        this.bootstrap = bootstrap;
        this.clusterId = clusterId;
    }

    SourceRoutes lookUp(Set<String> topics) {
        List<NodeAddress> nodes = new ArrayList<>(live);
        Collections.rotate(nodes, turn++);
        nodes.addAll(bootstrap);
        String problem = "";
        SourceRoutes foreign = null;
        for (NodeAddress node : new LinkedHashSet<>(nodes)) {
            try {
                DescribeClusterResponse cluster = ask(
                        node, AdminServiceGrpc.getDescribeClusterMethod(), DescribeClusterRequest.getDefaultInstance());
                if (cluster.getClusterId().equals(clusterId)) {
                    SourceRoutes routes = routes(node, cluster, topics);
                    if (routes != null) {
                        return routes;
                    }
                } else if (!cluster.getClusterId().isEmpty()) {
                    live = live.stream().filter(known -> !known.equals(node)).toList();
                    foreign = SourceRoutes.wrongCluster(clusterId, cluster.getClusterId());
                }
                problem = node + " is starting";
            } catch (ExecutionException failure) {
                problem = node + " " + CallFault.of(failure).message();
            }
        }
        if (foreign != null) {
            return foreign;
        }
        throw new SourceException("no node of the source cluster responds: " + problem, null);
    }

    /** Null if the node has just started, and cannot tell whether a topic exists. */
    private @Nullable SourceRoutes routes(NodeAddress node, DescribeClusterResponse cluster, Set<String> topics)
            throws ExecutionException {
        Map<Integer, NodeAddress> brokers = new TreeMap<>();
        for (BrokerDescription broker : cluster.getBrokersList()) {
            if (!broker.getFenced()) {
                brokers.put(broker.getBrokerId(), NodeAddress.of(broker.getEndpoint()));
            }
        }
        live = brokers.isEmpty() ? live : List.copyOf(brokers.values());
        Map<String, SourceRoutes.Topic> found = new HashMap<>();
        List<String> names = List.copyOf(topics);
        for (int from = 0; from < names.size(); from += TOPICS_PER_REQUEST) {
            var request = DescribeTopicsRequest.newBuilder()
                    .addAllNames(names.subList(from, Math.min(names.size(), from + TOPICS_PER_REQUEST)))
                    .build();
            for (TopicDescription topic : ask(node, AdminServiceGrpc.getDescribeTopicsMethod(), request)
                    .getTopicsList()) {
                if (topic.getError() == ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE) {
                    return null;
                }
                UUID topicId = WireIds.fromWire(topic.getTopicId());
                if (topicId != null) {
                    found.put(topic.getName(), new SourceRoutes.Topic(topicId, leaders(topic, brokers)));
                }
            }
        }
        return new SourceRoutes(found, topics, "");
    }

    private static Map<Integer, SourceRoutes.Leader> leaders(
            TopicDescription topic, Map<Integer, NodeAddress> brokers) {
        Map<Integer, SourceRoutes.Leader> leaders = new HashMap<>();
        for (PartitionRecord partition : topic.getPartitionsList()) {
            NodeAddress address = brokers.get(partition.getLeader());
            if (address != null) {
                leaders.put(
                        partition.getPartition(),
                        new SourceRoutes.Leader(
                                partition.getLeader(), partition.getLeaderEpoch(), address.host(), address.port()));
            }
        }
        return leaders;
    }

    private <Q, R> R ask(NodeAddress node, MethodDescriptor<Q, R> method, Q request) throws ExecutionException {
        return connections.ask(node, method, request, TIMEOUT_MS, new Pause("look up the source's leaders"));
    }
}
