// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.admin.Admin;
import io.tidemark.testkit.EmbeddedCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.AlterPartitionReassignmentsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Kafka clients never get another number of replicas than they have asked for. */
@Timeout(90)
@Tag("ci")
class KafkaReplicationFactorTest {
    @Test
    void aReassignmentCanBeToldToKeepTheReplicationFactor() throws Exception {
        try (EmbeddedCluster cluster =
                        EmbeddedCluster.builder().brokers(3).voters(1).start();
                var admin = org.apache.kafka.clients.admin.Admin.create(
                        Map.of("bootstrap.servers", cluster.kafkaBootstrap()))) {
            Map<Integer, List<Integer>> before = Map.of(0, List.of(1, 2), 1, List.of(1, 2), 2, List.of(1, 2));
            Map<Integer, List<Integer>> wanted = Map.of(0, List.of(1, 2, 3), 1, List.of(1), 2, List.of(2, 1));
            admin.createTopics(List.of(new NewTopic("t", before))).all().get();
            Map<TopicPartition, Optional<NewPartitionReassignment>> moves = new HashMap<>();
            wanted.forEach((number, replicas) ->
                    moves.put(new TopicPartition("t", number), Optional.of(new NewPartitionReassignment(replicas))));

            var results = admin.alterPartitionReassignments(
                            moves, new AlterPartitionReassignmentsOptions().allowReplicationFactorChange(false))
                    .values();

            for (int changed : List.of(0, 1)) {
                assertThatThrownBy(results.get(new TopicPartition("t", changed))::get)
                        .hasCauseInstanceOf(InvalidReplicationFactorException.class);
            }
            results.get(new TopicPartition("t", 2)).get();
            try (KafkaSocket broker = new KafkaSocket(cluster.kafkaAddress(1))) {
                DataClients.await(() -> broker.describe("t").partitions().stream()
                        .map(partition -> partition.replicaNodes())
                        .toList()
                        .equals(List.of(before.get(0), before.get(1), wanted.get(2))));
            }
        }
    }

    /** The other brokers may have yet to register. */
    @Test
    void aConfiguredDefaultIsLoweredOnlyForNativeClients() throws Exception {
        var settings = Map.of("auto.create.topics.enable", "true", "default.replication.factor", "3");
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1, settings);
                Admin admin = Admin.create(cluster.clientConfig());
                KafkaSocket broker = new KafkaSocket(cluster.kafkaBootstrap())) {
            var metadata = KafkaSocket.metadataRequest("t").setAllowAutoTopicCreation(true);
            var creation = new CreateTopicsRequestData().setTimeoutMs(30_000);
            creation.topics()
                    .add(new CreatableTopic().setName("t").setNumPartitions(-1).setReplicationFactor((short) -1));

            assertThat(broker.call(12, metadata, new MetadataResponseData())
                            .topics()
                            .find("t")
                            .errorCode())
                    .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
            assertThat(broker.call(7, creation, new CreateTopicsResponseData())
                            .topics()
                            .find("t")
                            .errorCode())
                    .isEqualTo(Errors.INVALID_REPLICATION_FACTOR.code());
            assertThat(admin.createTopic("t", 1, 0, Map.of()).getPartitions(0).getReplicasCount())
                    .isOne();
        }
    }
}
