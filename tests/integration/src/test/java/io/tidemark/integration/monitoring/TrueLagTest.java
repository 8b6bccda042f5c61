// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.monitoring;

import static io.tidemark.integration.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.admin.GroupLag;
import io.tidemark.client.admin.RetractionClient;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The lag that the admin client, and therefore the command and the console, report. */
@Timeout(120)
@Tag("ci")
class TrueLagTest {
    private static final EmbeddedCluster CLUSTER = EmbeddedCluster.of(
            1, Map.of("offsets.topic.num.partitions", "1", "transaction.state.log.num.partitions", "1"));
    private static final Admin ADMIN = Admin.create(CLUSTER.clientConfig());
    private static final GroupAdmin GROUPS = GroupAdmin.create(CLUSTER.clientConfig());

    @AfterAll
    static void stop() {
        GROUPS.close();
        ADMIN.close();
        CLUSTER.close();
    }

    @Test
    void recordsBehindAnOpenTransactionAreLagAndAbortedOnesAreNot() {
        ADMIN.createTopic("held", 1, 1, Map.of());
        try (TransactionalProducer producer =
                TransactionalProducer.create(CLUSTER.clientConfig().with("transactional.id", "held"))) {
            producer.begin();
            producer.send(ProducerRecord.of("held", null, new byte[1])).join();
            producer.commit();
            producer.begin();
            producer.send(ProducerRecord.of("held", null, new byte[1])).join();
            producer.send(ProducerRecord.of("held", null, new byte[1])).join();

            for (long committed : List.of(1L, 2L, 3L)) {
                await().untilAsserted(() -> {
                    GroupLag lag = lagAt("held", committed);
                    assertThat(lag.endOffset()).isEqualTo(4);
                    assertThat(lag.records()).isEqualTo(Math.min(2, 4 - committed));
                    assertThat(lag.lagMs().orElse(0)).isPositive();
                });
            }

            producer.abort();
            await().untilAsserted(
                            () -> assertThat(lagAt("held", 1)).isEqualTo(new GroupLag(1, 0, 1, OptionalLong.of(0))));
        }
    }

    @Test
    void markersAndAbortedRecordsBetweenOthersAreNoLag() {
        ADMIN.createTopic("mixed", 1, 1, Map.of());
        try (TransactionalProducer producer =
                        TransactionalProducer.create(CLUSTER.clientConfig().with("transactional.id", "mixed"));
                Console console = new Console(CLUSTER.clientConfig())) {
            for (int i = 0; i < 5; i++) {
                producer.begin();
                IntStream.range(0, 3)
                        .mapToObj(unused -> producer.send(ProducerRecord.of("mixed", null, new byte[1])))
                        .toList()
                        .forEach(CompletableFuture::join);
                if (i % 2 == 0) {
                    producer.commit();
                } else {
                    producer.abort();
                }
            }

            await().untilAsserted(() -> {
                assertThat(lagAt("mixed", 1).endOffset()).isEqualTo(20);
                assertThat(lagAt("mixed", 1).records()).isEqualTo(8);
                assertThat(console.get("groups?q=mixed")).contains("\"lag\":\"8\"");
            });
        }
    }

    @Test
    void aRecordFromTheFutureHasNoAge() {
        ADMIN.createTopic("early", 1, 1, Map.of());
        try (Producer producer = Producer.create(CLUSTER.clientConfig())) {
            OptionalLong timeMs = OptionalLong.of(System.currentTimeMillis() + 1_800_000);
            producer.send(new ProducerRecord("early", OptionalInt.of(0), timeMs, null, new byte[1], List.of()))
                    .join();
        }

        assertThat(lagAt("early", 0)).isEqualTo(new GroupLag(0, 0, 1, OptionalLong.empty()));
    }

    @Test
    void retractedRecordsAreNoLag() {
        ByteString topicId = ADMIN.createTopic("repaired", 1, 1, Map.of()).getTopicId();
        try (Producer producer = Producer.create(CLUSTER.clientConfig());
                RetractionClient retractions = new RetractionClient(CLUSTER.clientConfig());
                Console console = new Console(CLUSTER.clientConfig())) {
            IntStream.range(0, 110)
                    .mapToObj(unused -> producer.send(ProducerRecord.of("repaired", null, new byte[1])))
                    .toList()
                    .forEach(CompletableFuture::join);
            RetractedSpan.Builder span = RetractedSpan.newBuilder().setArrivedUntilMs(Long.MAX_VALUE);
            retractions.change(
                    RetractionChange.RETRACTION_CHANGE_RETRACT,
                    List.of(Retraction.newBuilder()
                            .setId("a")
                            .setTopicId(topicId)
                            .addSpans(span.setStartOffset(20).setEndOffset(80))
                            .addSpans(span.setStartOffset(100).setEndOffset(110))
                            .build()));

            assertThat(lagAt("repaired", 100)).isEqualTo(new GroupLag(100, 0, 110, OptionalLong.of(0), 10));
            assertThat(lagAt("repaired", 99).records()).isEqualTo(1);
            assertThat(lagAt("repaired", 10).records()).isEqualTo(30);
            assertThat(console.get("groups?q=repaired")).contains("\"lag\":\"30\"");
        }
    }

    private static GroupLag lagAt(String topic, long committed) {
        GROUPS.alterGroupOffsets(topic, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(committed)));
        return GROUPS.lag(GROUPS.describeGroup(topic)).values().iterator().next();
    }
}
