// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests that the Kafka listener answers before the engine authorizes them. */
@Tag("ci")
class KafkaAuditTest {
    private static final String GROUP = "billing";

    @ParameterizedTest
    @ValueSource(strings = {"audit", "enforce"})
    void bothModesLogTheSameMissingPermissions(String mode, @TempDir Path audit) throws Exception {
        boolean enforced = mode.equals("enforce");
        Map<String, String> settings = Map.ofEntries(
                Map.entry("ssl.allow.plaintext.clients", "true"),
                Map.entry("authentication.required", "false"),
                Map.entry("authorizer.mode", mode),
                Map.entry("audit.log.dir", audit.toString()));
        try (EmbeddedCluster cluster = EmbeddedCluster.secure(1, settings);
                var consumer = consumer(cluster)) {
            Uuid topicId = prepare(cluster);
            consumer.subscribe(List.of("assigned"));
            await().atMost(Duration.ofMinutes(1)).pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(50));
                return !consumer.assignment().isEmpty();
            });

            try (KafkaSocket socket = new KafkaSocket(cluster.kafkaBootstrap())) {
                Errors denied = Errors.TOPIC_AUTHORIZATION_FAILED;
                assertThat(create(socket, "existing")).isEqualTo(enforced ? denied : Errors.TOPIC_ALREADY_EXISTS);
                assertThat(deleteRecords(socket, "missing"))
                        .isEqualTo(enforced ? denied : Errors.UNKNOWN_TOPIC_OR_PARTITION);
                assertThat(describeGroup(socket)).isEqualTo(enforced ? denied : Errors.NONE);
                assertThat(describeTopic(socket, topicId)).isEqualTo(enforced ? Errors.UNKNOWN_TOPIC_ID : Errors.NONE);
            }

            List<String> expected = List.of(
                    denial("TOPIC_CREATE", "existing", enforced),
                    denial("TOPIC_DELETE", "missing", enforced),
                    denial("TOPIC_DESCRIBE", "assigned", enforced),
                    denial("TOPIC_DESCRIBE", "existing", enforced));
            await().atMost(Duration.ofSeconds(20)).ignoreExceptions().untilAsserted(() -> assertThat(
                            Files.readString(audit.resolve("denials.jsonl")))
                    .contains(expected));
        }
    }

    private static String denial(String permission, String topic, boolean enforced) {
        return "\"permission\":\"%s\",\"resource\":\"%s\",\"enforced\":%s".formatted(permission, topic, enforced);
    }

    /** Creates the topics, lets anonymous callers describe the group, and returns the id of the topic "existing". */
    private static Uuid prepare(EmbeddedCluster cluster) throws Exception {
        try (Admin admin = Admin.create(cluster.security().kafkaSettings("admin"))) {
            var created = admin.createTopics(Stream.of("existing", "assigned")
                    .map(name -> new NewTopic(name, 1, (short) 1))
                    .toList());
            created.all().get();
            var group = new ResourcePattern(ResourceType.GROUP, GROUP, PatternType.LITERAL);
            var grant = new AccessControlEntry("User:ANONYMOUS", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW);
            admin.createAcls(List.of(new AclBinding(group, grant))).all().get();
            return created.topicId("existing").get();
        }
    }

    private static KafkaConsumer<String, String> consumer(EmbeddedCluster cluster) {
        Properties settings = new Properties();
        settings.putAll(cluster.security().kafkaSettings("admin"));
        settings.putAll(Map.of("group.id", GROUP, "group.protocol", "consumer"));
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    private static Errors create(KafkaSocket socket, String topic) throws IOException {
        var request = new CreateTopicsRequestData();
        request.topics().add(new CreateTopicsRequestData.CreatableTopic().setName(topic));
        var response = socket.call(7, request, new CreateTopicsResponseData());
        return Errors.forCode(response.topics().find(topic).errorCode());
    }

    private static Errors deleteRecords(KafkaSocket socket, String topic) throws IOException {
        var wanted = new DeleteRecordsRequestData.DeleteRecordsTopic()
                .setName(topic)
                .setPartitions(List.of(new DeleteRecordsRequestData.DeleteRecordsPartition()));
        var request = new DeleteRecordsRequestData().setTopics(List.of(wanted)).setTimeoutMs(30_000);
        var response = socket.call(2, request, new DeleteRecordsResponseData());
        return Errors.forCode(response.topics().find(topic).partitions().find(0).errorCode());
    }

    private static Errors describeGroup(KafkaSocket socket) throws IOException {
        var request = new ConsumerGroupDescribeRequestData().setGroupIds(List.of(GROUP));
        var response = socket.call(0, request, new ConsumerGroupDescribeResponseData());
        return Errors.forCode(response.groups().get(0).errorCode());
    }

    private static Errors describeTopic(KafkaSocket socket, Uuid id) throws IOException {
        var wanted =
                new MetadataRequestData.MetadataRequestTopic().setName(null).setTopicId(id);
        var request = new MetadataRequestData().setTopics(List.of(wanted)).setAllowAutoTopicCreation(false);
        var response = socket.call(12, request, new MetadataResponseData());
        return Errors.forCode(response.topics().iterator().next().errorCode());
    }
}
