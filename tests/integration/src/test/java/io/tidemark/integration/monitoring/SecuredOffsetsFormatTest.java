// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.monitoring;

import static io.tidemark.integration.Polling.await;
import static io.tidemark.wire.ReservedNames.OFFSETS_TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.testkit.EmbeddedCluster;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A lag monitor with a user of its own reads the translated offsets topic on three nodes. */
@Tag("full")
@Timeout(240)
class SecuredOffsetsFormatTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition OFFSETS = new TopicPartition(OFFSETS_TOPIC, 0);
    private static final Map<String, String> SETTINGS = Map.of(
            "kafka.offsets.format.enable", "true",
            "authorizer.mode", "enforce",
            "group.initial.rebalance.delay.ms", "0",
            "offsets.topic.num.partitions", "1");

    @Test
    void onlyAUserWithReadGetsTheCommitsAndALeaderChangeLosesAndRepeatsNone() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.secure(3, SETTINGS);
                Admin admin = Admin.create(cluster.security().kafkaSettings("admin"));
                var member = consumer(cluster, "admin", Map.of("group.id", "billing"));
                var monitor = consumer(cluster, "monitor", Map.of());
                var stranger = consumer(cluster, "stranger", Map.of())) {
            admin.createTopics(List.of(new NewTopic(ORDERS.topic(), 1, (short) 3)))
                    .all()
                    .get();
            admin.createAcls(List.of(allow("monitor", AclOperation.READ), allow("stranger", AclOperation.DESCRIBE)))
                    .all()
                    .get();
            member.subscribe(List.of(ORDERS.topic()));
            await().until(() -> member.poll(Duration.ofMillis(20)).isEmpty()
                    && !member.assignment().isEmpty());
            member.commitSync(Map.of(ORDERS, new OffsetAndMetadata(1)));

            stranger.assign(List.of(OFFSETS));
            assertThatThrownBy(() -> stranger.poll(Duration.ofMinutes(1)))
                    .isInstanceOf(TopicAuthorizationException.class);
            monitor.assign(List.of(OFFSETS));
            assertThat(readThrough(monitor, "offset 1")).containsExactly("group", "offset 1");

            member.commitSync(Map.of(ORDERS, new OffsetAndMetadata(2)));
            cluster.kill(monitor.partitionsFor(OFFSETS_TOPIC).get(0).leader().id());
            member.commitSync(Map.of(ORDERS, new OffsetAndMetadata(3)));

            assertThat(readThrough(monitor, "offset 3")).containsExactly("offset 2", "offset 3");
            monitor.seekToBeginning(List.of(OFFSETS));
            assertThat(readThrough(monitor, "offset 3")).containsExactly("group", "offset 1", "offset 2", "offset 3");
            assertThat(cluster.faults()).isEmpty();
        }
    }

    private static AclBinding allow(String user, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, OFFSETS_TOPIC, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    private static KafkaConsumer<byte[], byte[]> consumer(
            EmbeddedCluster cluster, String user, Map<String, String> own) {
        Map<String, Object> settings = cluster.security().kafkaSettings(user);
        settings.putAll(own);
        settings.put("auto.offset.reset", "earliest");
        settings.put("enable.auto.commit", "false");
        return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    private static List<String> readThrough(KafkaConsumer<byte[], byte[]> monitor, String last) {
        List<String> lines = new ArrayList<>();
        await().until(() -> {
            for (ConsumerRecord<byte[], byte[]> record : monitor.poll(Duration.ofMillis(20))) {
                boolean isOffset = ByteBuffer.wrap(record.key()).getShort() == 1;
                ByteBuffer value = ByteBuffer.wrap(Objects.requireNonNull(record.value()));
                lines.add(isOffset ? "offset " + value.getLong(Short.BYTES) : "group");
            }
            return lines.contains(last);
        });
        return lines;
    }
}
