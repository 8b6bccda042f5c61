// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.admin;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.control.KafkaTopicConfigs;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Sites;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.ReplicaList;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;

/** Fills in what a request to create a topic leaves open. */
final class TopicCreation {
    private static final String MIN_INSYNC_REPLICAS = TopicConfigs.MIN_IN_SYNC_REPLICAS.name();

    private final AdminBackend parts;

    TopicCreation(AdminBackend parts) {
        this.parts = parts;
    }

    ClusterCommand toCommand(CreateTopicRequest request) {
        ClusterCommand.CreateTopic plain = toCommand(request, UUID.randomUUID());
        return withConfigs(plain, parts.nativeConfigs(plain.configs()).forCommand());
    }

    /** As {@link #toCommand}, with the configs under Kafka's rules. */
    ClusterCommand.CreateTopic toKafkaCommand(CreateTopicRequest request, UUID topicId) {
        ClusterCommand.CreateTopic plain = toCommand(request, topicId);
        return withConfigs(plain, KafkaTopicConfigs.forCommand(plain.configs()));
    }

    private static ClusterCommand.CreateTopic withConfigs(
            ClusterCommand.CreateTopic plain, SortedMap<String, String> configs) {
        return new ClusterCommand.CreateTopic(
                plain.name(),
                plain.topicId(),
                plain.partitionCount(),
                plain.replicationFactor(),
                configs,
                plain.assignment());
    }

    ClusterCommand.CreateTopic toCommand(CreateTopicRequest request, UUID topicId) {
        List<List<Integer>> assignment = new ArrayList<>();
        for (ReplicaList replicas : request.getAssignmentList()) {
            assignment.add(List.copyOf(replicas.getReplicasList()));
        }
        int replicationFactor =
                request.getReplicationFactor() == 0 ? replicationFactor(assignment) : request.getReplicationFactor();
        return new ClusterCommand.CreateTopic(
                request.getName(),
                topicId,
                request.getPartitionCount() == 0 ? partitionCount(assignment) : request.getPartitionCount(),
                replicationFactor,
                configs(request, replicationFactor),
                assignment);
    }

    /**
     * Stores this node's min.insync.replicas with the topic, so that all nodes agree on it. The built-in default is
     * not stored: the controller caps it at the replica count, so it follows a later change of the replication factor.
     */
    private SortedMap<String, String> configs(CreateTopicRequest request, int replicationFactor) {
        SortedMap<String, String> configs = TopicConfigs.canonical(request.getConfigsMap());
        int builtIn = Integer.parseInt(TopicConfigs.MIN_IN_SYNC_REPLICAS.defaultText());
        int minimum = Math.min(parts.minInsyncReplicas(), Math.max(builtIn, replicationFactor));
        boolean clusterHasIt = parts.metadata().image().clusterConfigs().containsKey(MIN_INSYNC_REPLICAS);
        if (!clusterHasIt && minimum != builtIn) {
            configs.putIfAbsent(MIN_INSYNC_REPLICAS, String.valueOf(minimum));
        }
        return configs;
    }

    private int partitionCount(List<List<Integer>> assignment) {
        return assignment.isEmpty() ? parts.partitionCount() : assignment.size();
    }

    private int replicationFactor(List<List<Integer>> assignment) {
        if (!assignment.isEmpty()) {
            return assignment.get(0).size();
        }
        ClusterImage image = parts.metadata().image();
        return Sites.defaultFactor(
                image,
                Math.max(1, Math.min(parts.replicationFactor(), image.brokers().size())));
    }
}
