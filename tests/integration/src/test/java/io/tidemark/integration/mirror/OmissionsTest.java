// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static io.tidemark.integration.mirror.LinkSite.eventually;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILOVER;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_SWITCHOVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclOperation;
import io.tidemark.v1.AclPatternType;
import io.tidemark.v1.AclPermissionType;
import io.tidemark.v1.AclResourceType;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.v1.QuotaChange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A link carries every topic that is not internal, and names whatever else it leaves behind. */
@Timeout(180)
@Tag("ci")
class OmissionsTest {
    private static final LinkSite SOURCE = new LinkSite(1);
    private static final LinkSite TARGET = new LinkSite(1);

    @AfterEach
    void deleteLinks() {
        TARGET.deleteLinks();
        SOURCE.deleteLinks();
    }

    @AfterAll
    static void stop() {
        SOURCE.close();
        TARGET.close();
    }

    @Test
    void aTopicWithTwoUnderscoresIsCopiedSubscribedToAndSwitched() {
        SOURCE.create("__connect", "one");
        SOURCE.commit("connect", "__connect", 1);
        TARGET.mirrors.create(SOURCE.spec("connect").setTopics(0, "__.*").build());
        TARGET.awaitCommitted("connect", "__connect", 1);

        TARGET.mirrors.switchover("connect");

        SOURCE.assertRefusesWrites("__connect");
        TARGET.write("__connect", "two");
        SOURCE.awaitRecords("__connect", "one", "two");
        try (GroupConsumer consumer =
                GroupConsumer.create(TARGET.cluster.clientConfig().with("group.id", "connect"))) {
            consumer.subscribe(Pattern.compile("__con.*"));
            LinkSite.awaitPolled(consumer, "two");
        }
    }

    @Test
    void plansNameWhatTheLinkLeavesBehind() {
        SOURCE.create("shop", "one");
        SOURCE.create("payments");
        SOURCE.commit("billing", "shop", 1);
        SOURCE.admin.security().setPassword("alice", "correct horse");
        SOURCE.admin
                .security()
                .alterQuotas(List.of(QuotaChange.newBuilder()
                        .setUser("bob")
                        .setProducerByteRate(1 << 20)
                        .build()));
        SOURCE.admin
                .security()
                .createAcls(List.of(Acl.newBuilder()
                        .setResourceType(AclResourceType.ACL_RESOURCE_TYPE_TRANSACTIONAL_ID)
                        .setPatternType(AclPatternType.ACL_PATTERN_TYPE_LITERAL)
                        .setResourceName("till")
                        .setPrincipal("User:carol")
                        .setHost("*")
                        .setOperation(AclOperation.ACL_OPERATION_WRITE)
                        .setPermissionType(AclPermissionType.ACL_PERMISSION_TYPE_ALLOW)
                        .build()));
        for (String scheme : List.of("", "kafka://")) {
            TARGET.deleteLinks();
            TARGET.mirrors.create(SOURCE.spec("shop")
                    .setSource(scheme + SOURCE.cluster.bootstrapServers())
                    .addTopics("oders")
                    .build());
            for (MirrorSwitch kind : List.of(MIRROR_SWITCH_FAILOVER, MIRROR_SWITCH_SWITCHOVER)) {
                eventually(() -> assertThat(warnings("shop", kind))
                        .contains("payments", "oders", "billing", "alice", "user bob")
                        // Kafka's protocol lists no ACLs while they are not enforced.
                        .contains(scheme.isEmpty() ? "User:carol" : "Quotas")
                        .doesNotContain("__consumer_offsets", "checked"));
            }
            assertThat(TARGET.mirrors.describe("shop").getReport().getProblemsList())
                    .isEmpty();
        }
    }

    @Test
    @Tag("full")
    void aMigrationCarriesKafkasUnderscoreTopicsAndShareGroups(@TempDir Path directory) throws Exception {
        List<String> settings = List.of(
                "share.coordinator.state.topic.replication.factor=1",
                "share.coordinator.state.topic.min.isr=1",
                "share.coordinator.state.topic.num.partitions=1");
        try (KafkaBroker broker = new KafkaBroker(directory, "PLAINTEXT", settings);
                Admin kafka = Admin.create(
                        Map.of("bootstrap.servers", broker.address(), "default.api.timeout.ms", "120000"));
                var worker = new KafkaShareConsumer<>(
                        Map.of("bootstrap.servers", broker.address(), "group.id", "workers"),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            kafka.createTopics(List.of(
                            new NewTopic("__heartbeat", 1, (short) 1).configs(Map.of("min.insync.replicas", "3"))))
                    .all()
                    .get();
            // Kafka's controller confirms a topic before its broker knows it.
            eventually(() -> kafka.alterConsumerGroupOffsets(
                            "beats", Map.of(new TopicPartition("__heartbeat", 0), new OffsetAndMetadata(0)))
                    .all()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join());
            var timeout = new ConfigEntry("consumer.session.timeout.ms", "50000");
            kafka.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.GROUP, "patient"),
                            List.of(new AlterConfigOp(timeout, AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            finishJobs(broker, worker, "__heartbeat");
            long startOffset = kafka.listShareGroupOffsets(Map.of("workers", new ListShareGroupOffsetsSpec()))
                    .partitionsToOffsetInfo("workers")
                    .get()
                    .get(new TopicPartition("__heartbeat", 0))
                    .startOffset();
            TARGET.mirrors.create(SOURCE.spec("kafka")
                    .setSource("kafka://" + broker.address())
                    .clearTopics()
                    .clearGroups()
                    .build());

            TARGET.awaitCommitted("beats", "__heartbeat", 0);
            TARGET.awaitCommitted("workers", "__heartbeat", startOffset);
            eventually(() -> {
                assertThat(warnings("kafka", MIRROR_SWITCH_SWITCHOVER))
                        .contains("Share groups", "workers", "min.insync.replicas")
                        .doesNotContain("checked", "Users", "Quotas", "ACLs", "filter", "patient");
                assertThat(TARGET.groups.describeGroup("workers").getProtocol()).isEqualTo("share");
                assertThat(TARGET.groups.listGroupConfigs().getGroups(0).getConfigsMap())
                        .isEqualTo(Map.of(timeout.name(), timeout.value()));
            });
            assertThat(TARGET.mirrors.describe("kafka").getTopicsList()).containsExactly("__heartbeat");
        }
    }

    /** Kafka stores a group's start offset only with the first acknowledgement. */
    private static void finishJobs(KafkaBroker broker, KafkaShareConsumer<byte[], byte[]> worker, String topic) {
        worker.subscribe(List.of(topic));
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.address(), "acks", "1"),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            eventually(() -> {
                var unused = producer.send(new ProducerRecord<>(topic, new byte[1]));
                assertThat(worker.poll(Duration.ofMillis(100))).isNotEmpty();
            });
        }
        assertThat(worker.commitSync().values()).isNotEmpty().allMatch(Optional::isEmpty);
    }

    private static String warnings(String link, MirrorSwitch kind) {
        return String.join("\n", TARGET.mirrors.plan(link, kind).getWarningsList());
    }
}
