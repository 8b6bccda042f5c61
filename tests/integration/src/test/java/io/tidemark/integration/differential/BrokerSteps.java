// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.util.List;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;

/** Moves between directories, and changes to features and to a broker's settings. It changes nothing that other sequences share. */
final class BrokerSteps {
    /** A config's name, the id of an operation, and a value if it has one. */
    private static final List<String> LOGGER_CHANGES = List.of(
            "root 0 INFO", "root 0 FATAL", "root 0 info", "root 1 INFO", "root 2 INFO", "no.such.logger 0 INFO");

    private static final List<String> LIMIT_CHANGES = List.of(
            "max.connections 0 5000",
            "max.connections 0 -1",
            "max.connections.per.ip 0 5000",
            "max.connections.per.ip 0 many",
            "max.connections.per.ip 0 0",
            "max.connections.per.ip 1 0",
            "max.connections.per.ip.overrides 0 127.0.0.2:5,localhost:5000",
            "max.connections.per.ip.overrides 0 127.0.0.2");

    private final Client client;

    BrokerSteps(Client client) {
        this.client = client;
    }

    void change(Dice dice) {
        String directory = client.<DescribeLogDirsResponseData>ask(new DescribeLogDirsRequestData().setTopics(null))
                .results()
                .get(0)
                .logDir();
        for (short version = 1; version <= 2; version++) {
            for (String path : List.of(directory, directory + "-missing")) {
                var target = new AlterReplicaLogDirsRequestData.AlterReplicaLogDir().setPath(path);
                target.topics()
                        .add(new AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic()
                                .setName(client.names.of(dice.any("a", "a", "missing")))
                                .setPartitions(List.of(0, 99)));
                var request = new AlterReplicaLogDirsRequestData();
                request.dirs().add(target);
                client.call(request, version);
            }
        }
        String id = String.valueOf(client.<DescribeClusterResponseData>ask(new DescribeClusterRequestData())
                .brokers()
                .iterator()
                .next()
                .brokerId());
        LOGGER_CHANGES.forEach(change -> validate(ConfigResource.Type.BROKER_LOGGER, id, change));
        validate(ConfigResource.Type.BROKER_LOGGER, "999", LOGGER_CHANGES.get(0));
        LIMIT_CHANGES.forEach(change -> validate(ConfigResource.Type.BROKER, dice.any("", id), change));
        validate(ConfigResource.Type.BROKER, id, "advertised.listeners 0 PLAINTEXT://localhost:0");
        validate(ConfigResource.Type.BROKER, id, "max.connections 0");
        validate(ConfigResource.Type.BROKER_LOGGER, id, "root 0");
        validate(ConfigResource.Type.TOPIC, client.names.of("a"), "retention.ms 0");
        validate(ConfigResource.Type.GROUP, client.names.of("a"), "consumer.session.timeout.ms 0");
        for (short version = 0; version <= 2; version++) {
            updateGroupVersion(version, 1);
            updateGroupVersion(version, 99);
        }
        keepReplicationFactor();
    }

    /** Level 1 is in force, and 99 does not exist. */
    private void updateGroupVersion(short version, int level) {
        var request = new UpdateFeaturesRequestData();
        request.featureUpdates()
                .add(new UpdateFeaturesRequestData.FeatureUpdateKey()
                        .setFeature("group.version")
                        .setMaxVersionLevel((short) level));
        client.call(request, version);
    }

    private void keepReplicationFactor() {
        for (List<Integer> replicas : List.of(List.of(1), List.of(1, 1), List.of(1, 9), List.<Integer>of())) {
            var topic = new ReassignableTopic().setName(client.names.of("a"));
            for (int partition : List.of(0, 99)) {
                topic.partitions()
                        .add(new ReassignablePartition()
                                .setPartitionIndex(partition)
                                .setReplicas(replicas));
            }
            client.call(
                    new AlterPartitionReassignmentsRequestData()
                            .setAllowReplicationFactorChange(false)
                            .setTopics(List.of(topic)),
                    (short) 1);
        }
    }

    private void validate(ConfigResource.Type type, String name, String change) {
        String[] words = change.split(" ", -1);
        var resource = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(type.id())
                .setResourceName(name);
        resource.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName(words[0])
                        .setConfigOperation(Byte.parseByte(words[1]))
                        .setValue(words.length > 2 ? words[2] : null));
        var request = new IncrementalAlterConfigsRequestData().setValidateOnly(true);
        request.resources().add(resource);
        client.call(request);
    }
}
