// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.testkit.EmbeddedCluster;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's own tools for share groups, unmodified and with their default settings. */
@Tag("full")
@Timeout(600)
class KafkaShareToolsTest {
    private static final EmbeddedCluster CLUSTER = EmbeddedCluster.of(2, Map.of("offsets.topic.num.partitions", "1"));
    private static final Admin ADMIN = Admin.create(Map.of("bootstrap.servers", CLUSTER.kafkaBootstrap()));

    @TempDir
    Path directory;

    @AfterAll
    static void stop() {
        ADMIN.close();
        CLUSTER.close();
    }

    @Test
    void aQueueIsConfiguredConsumedDescribedResetAndDeleted() throws Exception {
        fill("jobs", 3);
        String group = "--entity-type groups --entity-name workers";
        tool("ConfigCommand", "--alter " + group + " --add-config share.auto.offset.reset=earliest");
        assertThat(tool("ConfigCommand", "--describe --entity-type groups"))
                .contains("workers", "DYNAMIC_GROUP_CONFIG:share.auto.offset.reset=earliest");

        assertThat(tool("consumer.ConsoleShareConsumer", "--topic jobs --group workers --max-messages 3"))
                .contains("v0\nv1\nv2\n");
        assertThat(groups("--list --state")).containsPattern("workers +Empty");
        assertThat(groups("--describe --group workers")).containsPattern("workers +jobs +0 +3 +0");

        groups("--reset-offsets --group workers --topic jobs --to-earliest --execute");
        assertThat(groups("--describe --all-groups --verbose")).containsPattern("workers +jobs +0 +\\S+ +0 +3");
        assertThat(groups("--delete-offsets --group workers --topic jobs")).containsPattern("jobs +Successful");
        assertThat(groups("--delete --group workers")).contains("was successful");
    }

    @Test
    void thePerformanceToolReadsEveryRecord() throws Exception {
        fill("load", 5_000);
        ShareClients.configure(ADMIN, "perf-share-consumer");

        assertThat(tool("ShareConsumerPerformance", "--topic load --num-records 5000 --timeout 120000"))
                .contains(", 5000, ");
    }

    private static void fill(String topic, int records) throws Exception {
        ShareClients.create(ADMIN, new NewTopic(topic, 1, (short) 2));
        try (var producer = DataClients.producer(CLUSTER.kafkaBootstrap(), Map.of())) {
            ShareClients.write(producer, topic, 0, records);
        }
    }

    private String groups(String arguments) throws Exception {
        return tool("consumer.group.ShareGroupCommand", arguments);
    }

    private String tool(String name, String arguments) throws Exception {
        try (KafkaProgram program = new KafkaProgram(
                directory,
                "org.apache.kafka.tools." + name + " --bootstrap-server " + CLUSTER.kafkaBootstrap() + " "
                        + arguments)) {
            return program.finish("");
        }
    }
}
