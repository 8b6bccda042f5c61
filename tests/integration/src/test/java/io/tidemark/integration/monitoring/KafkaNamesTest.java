// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.monitoring;

import static io.tidemark.integration.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.metadata.ratis.FreePorts;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The values under Kafka's names follow what clients do. */
@Timeout(120)
@Tag("ci")
class KafkaNamesTest {
    private static final String TOPICS = "kafka_server_brokertopicmetrics_";
    private static final String ORDERS = "_total{topic=\"orders\"}";

    private final String address = "127.0.0.1:" + FreePorts.take(1).get(0);

    @Test
    void trafficIsCountedByTopicUntilTheTopicIsDeleted() {
        try (EmbeddedCluster cluster = EmbeddedCluster.of(
                        1, Map.of("metrics.listener", address, "metrics.kafka.names.enable", "true"));
                Admin admin = Admin.create(cluster.clientConfig());
                Producer producer = Producer.create(cluster.clientConfig());
                Consumer consumer = Consumer.create(cluster.clientConfig().with("auto.offset.reset", "earliest"))) {
            admin.createTopic("orders", 1, 1, Map.of("cleanup.policy", "compact"));
            for (int record = 0; record < 3; record++) {
                producer.send(ProducerRecord.of("orders", new byte[1], new byte[100]))
                        .join();
            }
            assertThatThrownBy(() -> producer.send(ProducerRecord.of("orders", null, new byte[1]))
                            .join())
                    .isInstanceOf(CompletionException.class);
            TopicPartition orders = new TopicPartition("orders", 0);
            consumer.assign(List.of(orders));
            await().until(() -> consumer.poll(Duration.ofMillis(20)).isEmpty() && consumer.position(orders) == 3);

            await().untilAsserted(() -> {
                Map<String, Double> series = series();
                Double size = series.get("kafka_log_log_size{partition=\"0\",topic=\"orders\"}");
                assertThat(series)
                        .containsEntry(TOPICS + "messagesin" + ORDERS, 3.0)
                        .containsEntry(TOPICS + "bytesin" + ORDERS, size)
                        .containsEntry(TOPICS + "bytesout" + ORDERS, size)
                        .containsEntry(TOPICS + "failedproducerequests" + ORDERS, 1.0)
                        .containsEntry(TOPICS + "failedfetchrequests" + ORDERS, 0.0)
                        .containsEntry("kafka_controller_kafkacontroller_offlinepartitionscount", 0.0)
                        .containsEntry("kafka_server_replicamanager_leadercount", 1.0)
                        .anySatisfy((name, value) -> {
                            assertThat(name).contains("connection_count{listener=\"DEFAULT-");
                            assertThat(value).isPositive();
                        });
            });

            admin.deleteTopic("orders");

            await().untilAsserted(() -> assertThat(series())
                    .containsEntry(TOPICS + "messagesin_total", 3.0)
                    .doesNotContainKey(TOPICS + "messagesin" + ORDERS));
        }
    }

    /** Fails if a series is listed twice. */
    private Map<String, Double> series() throws IOException {
        try (InputStream in =
                URI.create("http://" + address + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .collect(Collectors.toMap(
                            line -> line.substring(0, line.lastIndexOf(' ')),
                            line -> Double.valueOf(line.substring(line.lastIndexOf(' ')))));
        }
    }
}
