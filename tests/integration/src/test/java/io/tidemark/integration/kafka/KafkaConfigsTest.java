// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.DataClients.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.diagnostics.Diagnostics;
import io.tidemark.diagnostics.Finding;
import io.tidemark.diagnostics.FindingCode;
import io.tidemark.testkit.EmbeddedCluster;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Topic configs that are set through Kafka's API: how they are read back, and their effects. */
@Timeout(60)
@Tag("ci")
class KafkaConfigsTest {
    private static final EmbeddedCluster CLUSTER = EmbeddedCluster.of(
            1, Map.of("log.retention.check.interval.ms", "100", "broker.session.timeout.ms", "30000"));
    private static final String ADDRESS = CLUSTER.bootstrapServers();
    private static final Admin ADMIN = Admin.create(Map.of("bootstrap.servers", ADDRESS));
    private static final io.tidemark.client.admin.Admin GRPC =
            io.tidemark.client.admin.Admin.create(CLUSTER.clientConfig());

    @AfterAll
    static void stop() {
        ADMIN.close();
        GRPC.close();
        CLUSTER.close();
    }

    @Test
    void valuesAreReadBackAsSetAndThoseWithoutEffectAreNamed() throws Exception {
        Map<String, String> configs = Map.of(
                "min.insync.replicas", "2",
                "max.message.bytes", "20971520",
                "flush.messages", "1",
                "flush.ms", "1000",
                "cleanup.policy", "",
                "compression.type", "lz4",
                "segment.index.bytes", "1024",
                "message.timestamp.after.max.ms", "3600000");
        create("varied", configs);

        assertThat(overrides(topic("varied"))).isEqualTo(configs);
        assertThat(produce("varied", Compression.NONE, now("v"))).isEqualTo(Errors.NONE);
        assertThat(GRPC.describeConfigs("varied"))
                .anyMatch(entry ->
                        entry.getName().equals("durability") && entry.getValue().equals("flushed"));
        assertThat(new Diagnostics(GRPC).doctor(List.of("varied"), Diagnostics.BACKUP_MAX_AGE))
                .filteredOn(finding -> finding.code() == FindingCode.TOPIC_CONFIG_NOT_APPLIED)
                .extracting(Finding::message)
                .satisfiesExactlyInAnyOrder(
                        note -> assertThat(note).contains("flush.ms=1000 has no effect"),
                        note -> assertThat(note).contains("max.message.bytes=20971520 exceeds", "16777216"),
                        note -> assertThat(note).contains("min.insync.replicas=2 exceeds"),
                        note -> assertThat(note).contains("segment.index.bytes=1024 has no effect"));

        alter(topic("varied"), OpType.DELETE, "flush.ms", "");
        GRPC.alterConfigs("varied", Map.of(), List.of("segment.index.bytes"));
        assertThat(overrides(topic("varied"))).hasSize(6).doesNotContainKeys("flush.ms", "segment.index.bytes");
    }

    @Test
    void nativeCallsSetKafkasConfigsToo() throws Exception {
        GRPC.createTopic("both", 1, 1, Map.of("compression.type", "zstd", "retention.ms", "1s"));
        GRPC.alterConfigs("both", Map.of("message.timestamp.after.max.ms", "5"), List.of());

        assertThat(overrides(topic("both")))
                .isEqualTo(Map.of(
                        "compression.type", "zstd", "retention.ms", "1000", "message.timestamp.after.max.ms", "5"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"retention.ms=0", "flush.messages=0", "min.insync.replicas=2", "compression.type=zip"})
    void nativeCallsRefuseInvalidAndHazardousValues(String config) {
        String[] parts = config.split("=", -1);

        assertThatThrownBy(() -> GRPC.createTopic("native", 1, 1, Map.of(parts[0], parts[1])))
                .hasMessageContaining(parts[0]);
    }

    @Test
    void ourOwnConfigsAreDescribedOnlyByName() throws Exception {
        GRPC.createTopic("own", 1, 1, Map.of("durability", "flushed", "delete.grace.ms", "5", "retention.ms", "7"));
        var byName = new DescribeConfigsRequestData.DescribeConfigsResource()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName("own")
                .setConfigurationKeys(List.of("durability"));

        assertThat(overrides(topic("own"))).isEqualTo(Map.of("retention.ms", "7"));
        try (KafkaSocket socket = new KafkaSocket(ADDRESS)) {
            var request = new DescribeConfigsRequestData().setResources(List.of(byName));
            assertThat(socket.call(4, request, new DescribeConfigsResponseData())
                            .results()
                            .get(0)
                            .configs())
                    .singleElement()
                    .matches(config -> config.value().equals("flushed"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"retention.ms", "retention.bytes"})
    void aRetentionOfZeroEmptiesTheTopic(String config) throws Exception {
        create(config, Map.of());
        assertThat(produce(config, Compression.NONE, now("v"))).isEqualTo(Errors.NONE);

        alter(topic(config), OpType.SET, config, "0");

        try (KafkaSocket socket = new KafkaSocket(ADDRESS)) {
            await(() -> socket.list(8, config, -2).offset() == 1);
        }
        assertThat(produce(config, Compression.NONE, now("w"))).isEqualTo(Errors.NONE);
    }

    @Test
    void timestampLimitsApplyToEveryRecord() throws Exception {
        long nowMs = System.currentTimeMillis();
        SimpleRecord old = new SimpleRecord(nowMs - 7_200_000, new byte[1]);
        SimpleRecord early = new SimpleRecord(nowMs + 7_200_000, new byte[1]);
        create("timed", Map.of());

        assertThat(produce("timed", Compression.NONE, old)).isEqualTo(Errors.NONE);
        assertThat(produce("timed", Compression.NONE, now("v"), early)).isEqualTo(Errors.INVALID_TIMESTAMP);

        alter(topic("timed"), OpType.SET, "message.timestamp.after.max.ms", "86400000");
        alter(topic("timed"), OpType.SET, "message.timestamp.before.max.ms", "3600000");
        assertThat(produce("timed", Compression.NONE, early, new SimpleRecord(new byte[1])))
                .isEqualTo(Errors.NONE);
        assertThat(produce("timed", Compression.gzip().build(), now("v"), old)).isEqualTo(Errors.INVALID_TIMESTAMP);

        alter(topic("timed"), OpType.SET, "message.timestamp.type", "LogAppendTime");
        assertThat(produce("timed", Compression.NONE, old)).isEqualTo(Errors.NONE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"uncompressed", "gzip", "snappy", "lz4", "zstd"})
    void batchesAreStoredWithTheTopicsCodec(String codec) throws Exception {
        create(codec, Map.of("compression.type", codec));
        List<String> sent = new ArrayList<>();
        for (CompressionType type : CompressionType.values()) {
            sent.addAll(List.of(type.name.repeat(20_000), "second"));
            assertThat(produce(codec, Compression.of(type).build(), now(type.name.repeat(20_000)), now("second")))
                    .isEqualTo(Errors.NONE);
        }

        try (KafkaSocket socket = new KafkaSocket(ADDRESS);
                var consumer = DataClients.consumer(ADDRESS, codec, Map.of())) {
            var stored = (MemoryRecords) socket.fetch(12, KafkaSocket.fetchRequest(codec, Uuid.ZERO_UUID, 0))
                    .records();
            assertThat(stored.batches())
                    .hasSize(5)
                    .allMatch(batch -> batch.compressionType().name.equals(codec.replace("uncompressed", "none")));
            assertThat(DataClients.values(consumer, sent.size())).isEqualTo(sent);
        }
    }

    @Test
    void sizeLimitsApplyToTheStoredBatchAndToEachRecord() throws Exception {
        Compression gzip = Compression.gzip().build();
        create("expanded", Map.of("compression.type", "uncompressed", "max.message.bytes", "1000"));
        create("bounded", Map.of("max.decompressed.message.bytes", "1000"));

        assertThat(produce("expanded", gzip, now("x".repeat(950)))).isEqualTo(Errors.MESSAGE_TOO_LARGE);
        assertThat(produce("bounded", gzip, now("x".repeat(900)), now("x".repeat(900))))
                .isEqualTo(Errors.NONE);
        assertThat(produce("bounded", gzip, now("x".repeat(1_000)))).isEqualTo(Errors.INVALID_RECORD);
    }

    @Test
    void theDefaultSizeLimitIsKafkas() throws Exception {
        create("large", Map.of());
        byte[] value = new byte[1_048_588 - 72];
        assertThat(MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(value))
                        .sizeInBytes())
                .isEqualTo(1_048_588);

        assertThat(produce("large", Compression.NONE, new SimpleRecord(value))).isEqualTo(Errors.NONE);
        assertThat(produce("large", Compression.NONE, new SimpleRecord(new byte[value.length + 1])))
                .isEqualTo(Errors.MESSAGE_TOO_LARGE);
    }

    @Test
    void aDefaultIsASynonymOnlyIfKafkasBrokerConfigHasIt() throws Exception {
        create("plain", Map.of("segment.ms", "60000"));
        var configs = ADMIN.describeConfigs(List.of(topic("plain")), new DescribeConfigsOptions().includeSynonyms(true))
                .values()
                .get(topic("plain"))
                .get();

        assertThat(configs.get("retention.ms"))
                .returns("604800000", ConfigEntry::value)
                .returns(List.of(), ConfigEntry::synonyms);
        assertThat(configs.get("segment.ms").synonyms())
                .extracting(ConfigEntry.ConfigSynonym::name)
                .containsExactly("segment.ms");
        assertThat(configs.get("retention.bytes").synonyms())
                .extracting(ConfigEntry.ConfigSynonym::name)
                .containsExactly("log.retention.bytes");
    }

    @Test
    void theListenersHaveKafkasSpelling() throws Exception {
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
        var configs =
                ADMIN.describeConfigs(List.of(broker)).values().get(broker).get();

        assertThat(configs.get("listeners").value()).isEqualTo("PLAINTEXT://" + ADDRESS);
        assertThat(configs.get("advertised.listeners").value()).isEqualTo("PLAINTEXT://" + ADDRESS);
    }

    @Test
    void throttlesAreSetListedAndRemovedAsKafkasToolDoes() throws Exception {
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
        create("moved", Map.of());

        alter(topic("moved"), OpType.APPEND, "leader.replication.throttled.replicas", "0:1");
        alter(topic("moved"), OpType.APPEND, "leader.replication.throttled.replicas", "0:2, 0:1");
        alter(broker, OpType.SET, "leader.replication.throttled.rate", "1000");
        assertThat(overrides(topic("moved"))).containsEntry("leader.replication.throttled.replicas", "0:1,0:2");
        assertThat(overrides(broker)).isEqualTo(Map.of("leader.replication.throttled.rate", "1000"));
        assertThatThrownBy(() -> alter(broker, OpType.SET, "leader.replication.throttled.rate", "fast"))
                .hasMessageContaining("must be a whole number");

        alter(broker, OpType.DELETE, "leader.replication.throttled.rate", "");
        assertThat(overrides(broker)).isEmpty();
    }

    private static void create(String name, Map<String, String> configs) throws Exception {
        ADMIN.createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(configs)))
                .all()
                .get();
    }

    private static ConfigResource topic(String name) {
        return new ConfigResource(ConfigResource.Type.TOPIC, name);
    }

    private static void alter(ConfigResource resource, OpType operation, String name, String value) throws Exception {
        ADMIN.incrementalAlterConfigs(
                        Map.of(resource, List.of(new AlterConfigOp(new ConfigEntry(name, value), operation))))
                .all()
                .get();
    }

    private static Map<String, String> overrides(ConfigResource resource) throws Exception {
        return ADMIN.describeConfigs(List.of(resource)).values().get(resource).get().entries().stream()
                .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG
                        || entry.source() == ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG)
                .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
    }

    private static SimpleRecord now(String value) {
        return new SimpleRecord(System.currentTimeMillis(), value.getBytes(StandardCharsets.UTF_8));
    }

    private static Errors produce(String topic, Compression codec, SimpleRecord... records) throws Exception {
        try (KafkaSocket socket = new KafkaSocket(ADDRESS)) {
            return Errors.forCode(socket.produce(11, topic, MemoryRecords.withRecords(codec, records))
                    .errorCode());
        }
    }
}
