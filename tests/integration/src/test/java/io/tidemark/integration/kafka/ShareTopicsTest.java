// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.ShareSocket.REJECT;
import static io.tidemark.integration.kafka.ShareSocket.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.integration.Polling;
import io.tidemark.testkit.EmbeddedCluster;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Share groups whose topics grow or do not exist yet. */
@Tag("full")
@Timeout(120)
class ShareTopicsTest {
    private static EmbeddedCluster cluster;
    private static Admin admin;

    @BeforeAll
    static void startCluster() {
        cluster = EmbeddedCluster.of(
                1,
                Map.of(
                        "offsets.topic.num.partitions",
                        "1",
                        "errors.deadletterqueue.auto.create.topics.enable",
                        "true"));
        admin = Admin.create(connection());
    }

    private static Map<String, Object> connection() {
        return Map.of("bootstrap.servers", cluster.kafkaBootstrap());
    }

    @AfterAll
    static void stopCluster() {
        admin.close();
        cluster.close();
        assertThat(cluster.faults()).isEmpty();
    }

    /** KAFKA-20742. */
    @Test
    void aGroupThatStartedAtTheEndGetsTheFirstRecordsOfAnAddedPartition() throws Exception {
        Uuid topicId = ShareClients.create(
                admin, new NewTopic("growing", 1, (short) 1).configs(Map.of("cleanup.policy", "delete")));
        try (ShareSocket member = new ShareSocket(cluster.kafkaBootstrap(), "growing", "m", topicId)) {
            member.heartbeat("growing");
            Polling.await()
                    .until(() -> member.fetchWithin(100).acquiredRecords().isEmpty()
                            && !admin.listShareGroupOffsets(Map.of("growing", new ListShareGroupOffsetsSpec()))
                                    .partitionsToOffsetInfo("growing")
                                    .get()
                                    .isEmpty());
            member.heartbeat();
        }
        admin.createPartitions(Map.of("growing", NewPartitions.increaseTo(2)))
                .all()
                .get();
        try (var producer = DataClients.producer(cluster.kafkaBootstrap(), Map.of());
                var consumer = ShareClients.consumer(connection(), "growing", "growing", Map.of())) {
            producer.send(new ProducerRecord<>("growing", 1, "k", "first")).get();

            assertThat(ShareClients.poll(consumer))
                    .extracting(ConsumerRecord::value)
                    .containsExactly("first");
        }
    }

    @Test
    void aMissingDeadLetterTopicIsCreatedAndGetsTheFirstLetterEvenIfTopicsAreCompactedByDefault() throws Exception {
        AlterConfigOp compact =
                new AlterConfigOp(new ConfigEntry("log.cleanup.policy", "compact"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(compact)))
                .all()
                .get();
        Uuid topicId = ShareClients.create(admin, new NewTopic("jobs", 1, (short) 1));
        ShareClients.configure(admin, "workers", "errors.deadletterqueue.topic.name", "dlq.jobs");
        try (var producer = DataClients.producer(cluster.kafkaBootstrap(), Map.of());
                ShareSocket member = new ShareSocket(cluster.kafkaBootstrap(), "workers", "m", topicId)) {
            ShareClients.write(producer, "jobs", 0, 1);
            member.heartbeat("jobs");
            assertThat(member.acquire(1)).isEqualTo("0-0#1");
            assertThat(member.acknowledge(batch(0, 0, REJECT))).isEqualTo(Errors.NONE);
        }
        Polling.await().until(() -> admin.listTopics().names().get().contains("dlq.jobs"));

        ConfigResource created = new ConfigResource(ConfigResource.Type.TOPIC, "dlq.jobs");
        assertThat(admin.describeConfigs(List.of(created)).all().get().values())
                .extracting(config -> config.get("cleanup.policy").value())
                .containsExactly("delete");
        assertThat(ShareClients.deadLetters(cluster.kafkaBootstrap(), "dlq.jobs", 1))
                .containsOnly("null|jobs|0|0|workers|1|Offset rejected by client.");
    }
}
