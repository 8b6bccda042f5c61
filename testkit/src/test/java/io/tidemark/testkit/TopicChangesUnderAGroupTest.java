// SPDX-License-Identifier: Apache-2.0
package io.tidemark.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.consumer.RebalanceListener;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@Tag("ci")
class TopicChangesUnderAGroupTest {
    private static final EmbeddedCluster CLUSTER = EmbeddedCluster.of(1, Map.of("offsets.topic.num.partitions", "1"));
    private static final Admin ADMIN = Admin.create(CLUSTER.clientConfig());
    private static final Duration POLL = Duration.ofMillis(50);

    @AfterAll
    static void stop() {
        ADMIN.close();
        CLUSTER.close();
    }

    @Test
    void anAddedPartitionIsReadFromItsStartAndAnOldOneFromItsEnd() {
        ADMIN.createTopic("grown", 1, 1, Map.of());
        write("grown", 0, "before the subscription");
        try (GroupConsumer member = join("grown")) {
            ADMIN.addPartitions("grown", 2);
            write("grown", 1, "a", "b");

            assertThat(read(member, 2)).containsExactly("a", "b");
        }
    }

    @Test
    void aTopicCreatedAfterTheSubscriptionIsReadFromItsStart() {
        ADMIN.createTopic("early", 1, 1, Map.of());
        try (GroupConsumer member = join("early", "late")) {
            ADMIN.createTopic("late", 1, 1, Map.of());
            write("late", 0, "a");

            assertThat(read(member, 1)).containsExactly("a");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRecreatedTopicIsReadFromItsStartAndInheritsNoOffset(boolean pollsWhileDeleted) {
        String topic = "recreated-" + pollsWhileDeleted;
        ADMIN.createTopic(topic, 1, 1, Map.of());
        try (GroupConsumer member = join(topic)) {
            write(topic, 0, "old");
            assertThat(read(member, 1)).containsExactly("old");

            ADMIN.deleteTopic(topic);
            while (pollsWhileDeleted && !member.assignment().isEmpty()) {
                assertThat(member.poll(POLL)).isEmpty();
            }
            ADMIN.createTopic(topic, 1, 1, Map.of());
            write(topic, 0, "a", "b");
            member.commitSync();

            assertThat(member.committed(List.of(new TopicPartition(topic, 0)))).isEmpty();
            assertThat(read(member, 2)).containsExactly("a", "b");
        }
    }

    /** A member with default settings that has a position in its first topic. */
    private static GroupConsumer join(String... topics) {
        GroupConsumer member = GroupConsumer.create(
                CLUSTER.clientConfig().with("group.id", topics[0]).with("auto.offset.reset", "latest"));
        member.subscribe(List.of(topics), RebalanceListener.NONE);
        while (member.assignment().isEmpty()) {
            assertThat(member.poll(POLL)).isEmpty();
        }
        member.assignment().forEach(member::position);
        return member;
    }

    private static void write(String topic, int partition, String... values) {
        try (Producer producer = Producer.create(CLUSTER.clientConfig())) {
            for (String value : values) {
                byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
                producer.send(new ProducerRecord(
                                topic, OptionalInt.of(partition), OptionalLong.empty(), null, bytes, List.of()))
                        .join();
            }
        }
    }

    private static List<String> read(GroupConsumer member, int count) {
        List<String> values = new ArrayList<>();
        for (int polls = 0; values.size() < count && polls < 300; polls++) {
            for (ConsumerRecord record : member.poll(POLL)) {
                values.add(new String(Objects.requireNonNull(record.value()), StandardCharsets.UTF_8));
            }
        }
        return values;
    }
}
