// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.CommandRun;
import io.tidemark.cli.NetworkClients;
import io.tidemark.cli.Polling;
import io.tidemark.client.admin.Admin;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.TopicDescription;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.assertj.core.api.AbstractStringAssert;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
@Timeout(240)
class PrimaryRackClusterTest {
    private static final Map<Integer, String> RACKS = Map.of(1, "e", 2, "w", 3, "e", 4, "w", 5, "third");

    @Test
    void aRunningClusterAdoptsTwoSitesAndSwitchesOver(@TempDir Path directory) throws Exception {
        EmbeddedCluster.Builder builder = EmbeddedCluster.builder()
                .nodes(2)
                .brokers(2)
                .voters(1)
                .set("default.replication.factor", "3")
                .set("offsets.topic.num.partitions", "1");
        RACKS.forEach((id, rack) -> builder.set(id, "broker.rack", rack));
        try (EmbeddedCluster cluster = builder.start();
                Admin admin = Admin.create(cluster.clientConfig());
                KafkaProducer<String, String> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.kafkaBootstrap()),
                        new StringSerializer(),
                        new StringSerializer());
                var kafka = org.apache.kafka.clients.admin.Admin.create(
                        Map.of("bootstrap.servers", cluster.kafkaBootstrap()))) {
            succeed(cluster, "topic create orders --partitions 2");
            producer.send(new ProducerRecord<>("orders", 0, "k", "before")).get();

            Polling.await().untilAsserted(() -> succeed(cluster, "config set primary.rack=e"));
            Polling.await()
                    .untilAsserted(() -> succeed(cluster, "config describe").contains("primary.rack"));
            succeed(cluster, "topic create native --partitions 1");
            kafka.createTopics(List.of(new NewTopic("new", Optional.of(1), Optional.empty())))
                    .all()
                    .get();
            kafka.alterConsumerGroupOffsets("g", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(1)))
                    .all()
                    .get();
            awaitLayout(admin, "eeww");

            succeed(cluster, "config set primary.rack=w");
            awaitLayout(admin, "wwee");
            assertThat(producer.send(new ProducerRecord<>("orders", 0, "k", "after"))
                            .get()
                            .offset())
                    .isEqualTo(1);

            onlyForceBreaksTheRule(cluster, kafka);
            aBackupDoesNotCarryTheSetting(cluster, kafka, directory);
        }
    }

    private static void onlyForceBreaksTheRule(EmbeddedCluster cluster, org.apache.kafka.clients.admin.Admin kafka) {
        assertThat(run(cluster, "partition reassign new 0 --replicas 1,3").err())
                .contains("0 of 2 are in w", "--force");
        assertThatThrownBy(() -> kafka.alterPartitionReassignments(Map.of(
                                new TopicPartition("new", 0), Optional.of(new NewPartitionReassignment(List.of(1, 2)))))
                        .all()
                        .get())
                .hasMessageContaining("use [2, 1]");
        succeed(cluster, "partition reassign new 0 --replicas 1,3 --force");
    }

    private static void aBackupDoesNotCarryTheSetting(
            EmbeddedCluster cluster, org.apache.kafka.clients.admin.Admin kafka, Path directory) throws Exception {
        String repository = " --repo " + directory.resolve("repo");
        succeed(cluster, "backup run --topic orders" + repository);
        ConfigResource defaults = new ConfigResource(ConfigResource.Type.BROKER, "");
        assertThat(kafka.describeConfigs(List.of(defaults)).all().get().values())
                .singleElement()
                .extracting(config -> config.get("primary.rack").value())
                .isEqualTo("w");
        kafka.incrementalAlterConfigs(Map.of(
                        defaults,
                        List.of(new AlterConfigOp(new ConfigEntry("primary.rack", ""), AlterConfigOp.OpType.DELETE))))
                .all()
                .get();
        Polling.await().untilAsserted(() -> succeed(cluster, "config describe").doesNotContain("primary.rack"));
        succeed(cluster, "backup restore --rename orders=copy --yes" + repository)
                .doesNotContain("primary.rack");
    }

    private static void awaitLayout(Admin admin, String layout) {
        Polling.await().untilAsserted(() -> assertThat(
                        admin.describeTopics(List.of("orders", "native", "new", "__consumer_offsets")))
                .flatMap(TopicDescription::getPartitionsList)
                .hasSize(5)
                .allSatisfy(partition -> {
                    assertThat(partition.getReplicasList().stream()
                                    .map(RACKS::get)
                                    .collect(Collectors.joining()))
                            .isEqualTo(layout);
                    assertThat(partition.getIsrList()).hasSize(4);
                    assertThat(layout).startsWith(RACKS.get(partition.getLeader()));
                }));
    }

    private static AbstractStringAssert<?> succeed(EmbeddedCluster cluster, String command) {
        CommandRun run = run(cluster, command);
        assertThat(run.exitCode()).as("%s: %s%s", command, run.out(), run.err()).isZero();
        return assertThat(run.out() + run.err());
    }

    private static CommandRun run(EmbeddedCluster cluster, String command) {
        return CommandRun.of(
                new NetworkClients(), (command + " --bootstrap-server " + cluster.bootstrapServers()).split(" "));
    }
}
