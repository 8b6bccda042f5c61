// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.DataClients.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.testkit.EmbeddedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
@Tag("ci")
class KafkaAdminTest {
    private static final EmbeddedCluster CLUSTER =
            EmbeddedCluster.of(1, Map.of("num.partitions", "3", "log.retention.check.interval.ms", "100"));
    private static final Admin ADMIN = Admin.create(Map.of("bootstrap.servers", CLUSTER.kafkaBootstrap()));

    @AfterAll
    static void stop() {
        ADMIN.close();
        CLUSTER.close();
    }

    @Test
    void createsGrowsAndDeletesATopic() throws Exception {
        List<NewTopic> topic = List.of(new NewTopic("cycle", Optional.empty(), Optional.empty()));
        assertThat(ADMIN.createTopics(topic, new CreateTopicsOptions().validateOnly(true))
                        .numPartitions("cycle")
                        .get())
                .isEqualTo(3);
        Uuid id = ADMIN.createTopics(topic).topicId("cycle").get();
        fails(ADMIN.createTopics(topic).all(), Errors.TOPIC_ALREADY_EXISTS);
        ADMIN.createPartitions(
                        Map.of("cycle", NewPartitions.increaseTo(9)), new CreatePartitionsOptions().validateOnly(true))
                .all()
                .get();
        ADMIN.createPartitions(Map.of("cycle", NewPartitions.increaseTo(5)))
                .all()
                .get();

        var pages =
                ADMIN.describeTopics(List.of("cycle"), new DescribeTopicsOptions().partitionSizeLimitPerResponse(2));
        assertThat(only(pages.allTopicNames()).partitions())
                .hasSize(5)
                .allMatch(partition -> partition.elr().isEmpty());
        ADMIN.deleteTopics(TopicCollection.ofTopicIds(List.of(id))).all().get();
        fails(ADMIN.deleteTopics(TopicCollection.ofTopicIds(List.of(id))).all(), Errors.UNKNOWN_TOPIC_ID);
        fails(ADMIN.describeTopics(List.of("cycle")).allTopicNames(), Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void refusesInvalidTopicsWithKafkasErrors() {
        fails(create("a b", Map.of()), Errors.INVALID_TOPIC_EXCEPTION);
        fails(create("bad", Map.of("no.such.key", "1")), Errors.INVALID_CONFIG);
        fails(create("bad", Map.of("flush.messages", "0")), Errors.INVALID_CONFIG);
        fails(ADMIN.createTopics(List.of(new NewTopic("bad", 0, (short) 1))).all(), Errors.INVALID_PARTITIONS);
        fails(ADMIN.createTopics(List.of(new NewTopic("bad", 1, (short) 2))).all(), Errors.INVALID_REPLICATION_FACTOR);
        fails(
                ADMIN.createTopics(List.of(new NewTopic("bad", Map.of(0, List.of(9)))))
                        .all(),
                Errors.INVALID_REPLICA_ASSIGNMENT);
    }

    @Test
    void changesConfigsAndReportsTheirSources() throws Exception {
        create("tuned", Map.of("durability", "flushed", "compression.type", "producer", "preallocate", "true"))
                .get();
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "tuned");
        alter(topic, OpType.APPEND, "cleanup.policy", "compact").get();
        alter(new ConfigResource(ConfigResource.Type.BROKER, ""), OpType.SET, "log.retention.ms", "86400000")
                .get();
        assertThat(config(topic, "cleanup.policy").value()).isEqualTo("delete,compact");
        assertThat(config(topic, "cleanup.policy").source()).isEqualTo(ConfigSource.DYNAMIC_TOPIC_CONFIG);
        assertThat(config(topic, "retention.ms").source()).isEqualTo(ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);

        AlterConfigsRequestData replace = new AlterConfigsRequestData();
        replace.resources()
                .add(new AlterConfigsRequestData.AlterConfigsResource()
                        .setResourceType(topic.type().id())
                        .setResourceName("tuned"));
        try (KafkaSocket socket = new KafkaSocket(CLUSTER.kafkaBootstrap())) {
            for (boolean validateOnly : List.of(true, false)) {
                socket.call(0, replace.setValidateOnly(validateOnly), new AlterConfigsResponseData());
                assertThat(config(topic, "cleanup.policy").isDefault()).isNotEqualTo(validateOnly);
            }
        }
        try (var grpc = io.tidemark.client.admin.Admin.create(CLUSTER.clientConfig())) {
            assertThat(grpc.describeTopics(List.of("tuned")).get(0).getConfigsMap())
                    .isEqualTo(Map.of("durability", "flushed"));
        }

        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
        assertThat(config(broker, "num.partitions").source()).isEqualTo(ConfigSource.STATIC_BROKER_CONFIG);
        fails(alter(broker, OpType.SET, "log.retention.ms", "1"), Errors.INVALID_CONFIG);
        fails(alter(broker, OpType.SET, "advertised.listeners", "localhost:1"), Errors.INVALID_REQUEST);
        for (var type :
                List.of(ConfigResource.Type.TOPIC, ConfigResource.Type.GROUP, ConfigResource.Type.BROKER_LOGGER)) {
            var withoutValue = List.of(new AlterConfigOp(new ConfigEntry("retention.ms", null), OpType.SET));
            fails(
                    ADMIN.incrementalAlterConfigs(Map.of(new ConfigResource(type, "1"), withoutValue))
                            .all(),
                    Errors.INVALID_REQUEST);
        }
        fails(
                alter(new ConfigResource(ConfigResource.Type.TOPIC, ""), OpType.SET, "retention.ms", "1"),
                Errors.INVALID_REQUEST);
    }

    @Test
    void describedConfigsCanBeWrittenBack() throws Exception {
        create("copied", Map.of("compression.type", "zstd")).get();
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "copied");
        List<AlterConfigOp> all = only(ADMIN.describeConfigs(List.of(topic)).all()).entries().stream()
                .map(entry -> new AlterConfigOp(entry, OpType.SET))
                .toList();
        ADMIN.incrementalAlterConfigs(Map.of(topic, all)).all().get();
        assertThat(config(topic, "min.insync.replicas").value()).isEqualTo("1");
        assertThat(config(topic, "compression.type").value()).isEqualTo("zstd");
    }

    @Test
    void metadataOfAnUnknownTopicHasItsAuthorizedOperations() throws Exception {
        var request = KafkaSocket.metadataRequest("absent")
                .setAllowAutoTopicCreation(false)
                .setIncludeTopicAuthorizedOperations(true);
        try (KafkaSocket socket = new KafkaSocket(CLUSTER.kafkaBootstrap())) {
            var topic =
                    socket.call(8, request, new MetadataResponseData()).topics().find("absent");
            assertThat(topic.errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
            assertThat(topic.topicAuthorizedOperations()).isPositive();
        }
    }

    @Test
    void reportsAMetadataVersionAndServesTheNewestMetadataRequest() throws Exception {
        assertThat(ADMIN.describeFeatures().featureMetadata().get().finalizedFeatures())
                .hasEntrySatisfying("metadata.version", range -> assertThat(range.maxVersionLevel())
                        .isEqualTo((short) 25));
        try (KafkaSocket socket = new KafkaSocket(CLUSTER.kafkaBootstrap())) {
            assertThat(socket.call(
                                    ApiKeys.METADATA.latestVersion(),
                                    KafkaSocket.metadataRequest("absent"),
                                    new MetadataResponseData())
                            .brokers())
                    .hasSize(1);
        }
    }

    @Test
    void confirmsAFeatureThatIsOnAndRefusesToTurnItOff() throws Exception {
        String elr = "eligible.leader.replicas.version";

        ADMIN.updateFeatures(Map.of(elr, new FeatureUpdate((short) 1, UpgradeType.UPGRADE)))
                .all()
                .get();
        fails(
                ADMIN.updateFeatures(Map.of(elr, new FeatureUpdate((short) 0, UpgradeType.UNSAFE_DOWNGRADE)))
                        .all(),
                Errors.INVALID_UPDATE_VERSION);
    }

    @Test
    void theFirstWriteToANewTopicNeedsNoRetry() throws Exception {
        var batch = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1, new byte[1]));
        try (KafkaSocket socket = new KafkaSocket(CLUSTER.kafkaBootstrap())) {
            var request = KafkaSocket.produceRequest("fresh", batch);
            request.topicData().iterator().next().partitionData().get(0).setIndex(29);
            ADMIN.createTopics(List.of(new NewTopic("fresh", 30, (short) 1)))
                    .all()
                    .get();
            var topic = socket.call(9, request, new ProduceResponseData())
                    .responses()
                    .iterator()
                    .next();
            assertThat(topic.partitionResponses().get(0).errorCode()).isEqualTo(Errors.NONE.code());
        }
    }

    @Test
    void logAppendTimeSurvivesTheCompactionThatTheMaximumLagForces() throws Exception {
        create(
                        "stamped",
                        Map.of(
                                "message.timestamp.type",
                                "LogAppendTime",
                                "cleanup.policy",
                                "compact",
                                "max.compaction.lag.ms",
                                "100"))
                .get();
        long startMs = System.currentTimeMillis();
        try (var producer = DataClients.producer(CLUSTER.kafkaBootstrap(), Map.of("compression.type", "gzip"));
                var consumer = DataClients.consumer(CLUSTER.kafkaBootstrap(), "stamped", Map.of())) {
            var unused = producer.send(new ProducerRecord<>("stamped", 0, 5L, "k", "old"));
            long stampMs = producer.send(new ProducerRecord<>("stamped", 0, 6L, "k", "new"))
                    .get()
                    .timestamp();
            assertThat(stampMs).isGreaterThanOrEqualTo(startMs);
            List<ConsumerRecord<String, String>> read = new ArrayList<>();
            await(() -> {
                read.clear();
                consumer.seek(new TopicPartition("stamped", 0), 0);
                consumer.poll(Duration.ofSeconds(5)).forEach(read::add);
                return !read.isEmpty() && read.get(0).value().equals("new");
            });
            assertThat(read.get(0).timestamp()).isEqualTo(stampMs);
            assertThat(read.get(0).timestampType()).isEqualTo(TimestampType.LOG_APPEND_TIME);
        }
    }

    @Test
    void theLogsOfADeletedTopicAreNotDescribed() throws Exception {
        create("shelved", Map.of()).get();
        TopicPartition partition = new TopicPartition("shelved", 0);
        try (var producer = DataClients.producer(CLUSTER.kafkaBootstrap(), Map.of())) {
            producer.send(new ProducerRecord<>("shelved", "v")).get();
        }

        ADMIN.deleteTopics(List.of("shelved")).all().get();

        assertThat(only(ADMIN.describeLogDirs(List.of(1)).allDescriptions()).values())
                .noneMatch(directory -> directory.replicaInfos().containsKey(partition));
    }

    @Test
    void administersReplicasAndTheCluster() throws Exception {
        create("replica", Map.of()).get();
        TopicPartition partition = new TopicPartition("replica", 0);
        try (var producer = DataClients.producer(CLUSTER.kafkaBootstrap(), Map.of())) {
            producer.send(new ProducerRecord<>("replica", "v")).get();
        }
        assertThat(only(ADMIN.describeLogDirs(List.of(1)).allDescriptions()).values())
                .allMatch(directory -> directory.replicaInfos().containsKey(partition))
                .hasSize(1);
        fails(
                ADMIN.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(2)))
                        .all(),
                Errors.OFFSET_OUT_OF_RANGE);
        ADMIN.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(-1)))
                .all()
                .get();
        assertThat(only(ADMIN.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                                .all())
                        .offset())
                .isOne();
        fails(ADMIN.electLeaders(ElectionType.PREFERRED, Set.of(partition)).all(), Errors.ELECTION_NOT_NEEDED);
        fails(
                ADMIN.alterPartitionReassignments(Map.of(partition, Optional.empty()))
                        .all(),
                Errors.NO_REASSIGNMENT_IN_PROGRESS);
        assertThat(ADMIN.listPartitionReassignments().reassignments().get()).isEmpty();
        assertThat(ADMIN.describeCluster().controller().get().id()).isOne();
        assertThat(ADMIN.describeMetadataQuorum().quorumInfo().get().voters())
                .hasSize(1)
                .allMatch(voter -> voter.logEndOffset() > 0);
        fails(ADMIN.describeAcls(AclBindingFilter.ANY).values(), Errors.SECURITY_DISABLED);
    }

    private static KafkaFuture<Void> create(String name, Map<String, String> configs) {
        return ADMIN.createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(configs)))
                .all();
    }

    private static KafkaFuture<Void> alter(ConfigResource resource, OpType operation, String name, String value) {
        return ADMIN.incrementalAlterConfigs(
                        Map.of(resource, List.of(new AlterConfigOp(new ConfigEntry(name, value), operation))))
                .all();
    }

    private static ConfigEntry config(ConfigResource resource, String name) throws Exception {
        return only(ADMIN.describeConfigs(List.of(resource)).all()).get(name);
    }

    private static <K, V> V only(KafkaFuture<Map<K, V>> result) throws Exception {
        return result.get().values().iterator().next();
    }

    private static void fails(KafkaFuture<?> result, Errors error) {
        assertThatThrownBy(result::get)
                .hasCauseExactlyInstanceOf(error.exception().getClass());
    }
}
