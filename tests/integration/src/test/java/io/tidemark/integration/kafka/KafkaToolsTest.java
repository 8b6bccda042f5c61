// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.DataClients.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.testkit.EmbeddedCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's own command line tools, unmodified. */
@Tag("full")
@Timeout(300)
class KafkaToolsTest {
    private static final EmbeddedCluster CLUSTER = EmbeddedCluster.of(2, Map.of("offsets.topic.num.partitions", "1"));
    private static final Admin ADMIN = Admin.create(Map.of("bootstrap.servers", CLUSTER.kafkaBootstrap()));
    private static final String TOOLS = "org.apache.kafka.tools.";

    @TempDir
    Path directory;

    @AfterAll
    static void stop() {
        ADMIN.close();
        CLUSTER.close();
    }

    @Test
    void topicsAndConfigs() throws Exception {
        tool("TopicCommand", "--create --topic orders --partitions 2 --replication-factor 2");
        tool("ConfigCommand", "--alter --topic orders --add-config retention.ms=60000");
        assertThat(tool("ConfigCommand", "--describe --topic orders"))
                .contains("DYNAMIC_TOPIC_CONFIG:retention.ms=60000");
        assertThat(tool("TopicCommand", "--describe --topic orders"))
                .contains("PartitionCount: 2", "retention.ms=60000", "Elr: \tLastKnownElr:");
    }

    @Test
    void reassignmentElectionLogDirsAndQuorum() throws Exception {
        ADMIN.createTopics(List.of(new NewTopic("moved", Map.of(0, List.of(1)))))
                .all()
                .get();
        Files.writeString(directory.resolve("plan.json"), """
                {"version": 1, "partitions": [{"topic": "moved", "partition": 0, "replicas": [2, 1]}]}""");
        tool("reassign.ReassignPartitionsCommand", "--execute --reassignment-json-file plan.json");
        await(() -> tool("reassign.ReassignPartitionsCommand", "--verify --reassignment-json-file plan.json")
                .contains("moved-0 is completed"));
        assertThat(tool("LeaderElectionCommand", "--election-type preferred --topic moved --partition 0"))
                .contains("moved-0");
        assertThat(tool("LogDirsCommand", "--describe --broker-list 2")).contains("\"partition\":\"moved-0\"");
        assertThat(tool("MetadataQuorumCommand", "describe --status")).contains("LeaderId:", "CONTROLLER://");
    }

    @Test
    void consoleClientsAndConsumerGroups() throws Exception {
        ADMIN.createTopics(List.of(new NewTopic("lines", 1, (short) 2))).all().get();
        run(TOOLS + "ConsoleProducer", "--topic lines", "one\ntwo\nthree\n");
        assertThat(tool("consumer.ConsoleConsumer", "--topic lines --group readers --from-beginning --max-messages 3"))
                .contains("one\ntwo\nthree\n");
        tool(
                "consumer.group.ConsumerGroupCommand",
                "--group readers --reset-offsets --shift-by -2 --all-topics --execute");
        assertThat(tool("consumer.group.ConsumerGroupCommand", "--describe --all-groups"))
                .containsPattern("readers +lines +0 +1 +3 +2 ");
    }

    @Test
    void replicaVerification() throws Exception {
        ADMIN.createTopics(List.of(new NewTopic("copies", 1, (short) 2))).all().get();
        run(TOOLS + "ConsoleProducer", "--topic copies", "one\ntwo\nthree\n");
        try (KafkaProgram program = new KafkaProgram(
                directory,
                TOOLS
                        + "ReplicaVerificationTool --topics-include copies --time -2 --report-interval-ms 1 --broker-list "
                        + CLUSTER.kafkaBootstrap())) {
            program.await(() -> program.output().contains("max lag is 0 for partition copies-0 at offset 3"));
        }
    }

    @Test
    void performanceTools() throws Exception {
        ADMIN.createTopics(List.of(new NewTopic("load", 2, (short) 2))).all().get();
        assertThat(tool("ProducerPerformance", "--topic load --num-records 5000 --record-size 100 --throughput -1"))
                .contains("5000 records sent");
        assertThat(tool("ConsumerPerformance", "--topic load --num-records 5000 --timeout 60000"))
                .contains(", 5000, ");
    }

    private String tool(String name, String arguments) throws Exception {
        return run(TOOLS + name, arguments, "");
    }

    private String run(String mainClass, String arguments, String input) throws Exception {
        try (KafkaProgram program = new KafkaProgram(
                directory, mainClass + " --bootstrap-server " + CLUSTER.kafkaBootstrap() + " " + arguments)) {
            return program.finish(input);
        }
    }
}
