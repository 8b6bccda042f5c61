// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.integration.Polling;
import io.tidemark.testkit.EmbeddedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The calls that Kafka's share group tool makes, through its admin client. */
@Tag("full")
class KafkaShareAdminTest {
    private static final TopicPartition JOBS = new TopicPartition("jobs", 0);

    /** KAFKA-20034. */
    @Test
    void theLagIsKnownAfterAResetAndFallsWithAccepts() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.of(2, Map.of("offsets.topic.num.partitions", "1"))) {
            Map<String, Object> config = Map.of("bootstrap.servers", cluster.kafkaBootstrap(), "group.id", "workers");
            try (Admin admin = Admin.create(config);
                    var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
                admin.createTopics(List.of(new NewTopic("jobs", 1, (short) 1)))
                        .all()
                        .get();
                for (String job : List.of("a", "b", "c")) {
                    producer.send(new ProducerRecord<>("jobs", job)).get();
                }
                admin.alterShareGroupOffsets("workers", Map.of(JOBS, 1L)).all().get();
                awaitPosition(admin, 1, 2);

                work(config, admin);
                awaitPosition(admin, 3, 0);

                admin.deleteShareGroupOffsets("workers", Set.of("jobs")).all().get();
                assertThat(offsets(admin)).isEmpty();
                admin.deleteShareGroups(List.of("workers")).all().get();
            }
        }
    }

    private static void work(Map<String, Object> config, Admin admin) throws Exception {
        try (var worker = new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            worker.subscribe(List.of("jobs"));
            List<String> received = new ArrayList<>();
            Polling.await().until(() -> {
                worker.poll(Duration.ofMillis(100)).forEach(job -> received.add(job.value()));
                return received.size() >= 2;
            });
            worker.commitSync();

            assertThat(received).containsExactly("b", "c");
            assertThat(admin.describeShareGroups(List.of("workers")).all().get().values())
                    .singleElement()
                    .satisfies(group -> assertThat(group.groupState()).isEqualTo(GroupState.STABLE))
                    .satisfies(group -> assertThat(group.members()).hasSize(1));
            assertThatThrownBy(() -> admin.alterShareGroupOffsets("workers", Map.of(JOBS, 0L))
                            .all()
                            .get())
                    .hasCauseInstanceOf(GroupNotEmptyException.class);
        }
    }

    private static void awaitPosition(Admin admin, long startOffset, long lag) {
        Polling.await().untilAsserted(() -> assertThat(offsets(admin).get(JOBS))
                .extracting(SharePartitionOffsetInfo::startOffset, SharePartitionOffsetInfo::lag)
                .containsExactly(startOffset, Optional.of(lag)));
    }

    private static Map<TopicPartition, SharePartitionOffsetInfo> offsets(Admin admin) throws Exception {
        return admin.listShareGroupOffsets(Map.of("workers", new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo("workers")
                .get();
    }
}
