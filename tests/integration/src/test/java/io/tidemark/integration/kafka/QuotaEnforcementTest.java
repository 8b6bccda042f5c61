// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metadata.Connections;
import io.tidemark.client.metadata.Lane;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.security.QuotaEntity;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.ListTopicsRequest;
import io.tidemark.v1.QuotaChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Quotas through both listeners of one broker. */
@Tag("full")
@Timeout(120)
class QuotaEnforcementTest {
    private static EmbeddedCluster cluster;
    private static Admin admin;

    @BeforeAll
    static void start() {
        cluster = EmbeddedCluster.of(1);
        admin = Admin.create(cluster.clientConfig());
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    private static void limit(long rate) {
        admin.security()
                .alterQuotas(List.of(QuotaChange.newBuilder()
                        .setProducerByteRate(rate)
                        .setConsumerByteRate(rate)
                        .build()));
    }

    @Test
    void aKafkaClientThatIgnoresItsThrottleTimeGainsNothingByReconnecting() throws Exception {
        admin.createTopic("kafka", 1, 1, Map.of());
        var write = KafkaSocket.produceRequest(
                "kafka", MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[20_000])));
        var read = KafkaSocket.fetchRequest("kafka", Uuid.ZERO_UUID, 0);
        try (KafkaSocket first = new KafkaSocket(cluster.kafkaBootstrap());
                KafkaSocket second = new KafkaSocket(cluster.kafkaBootstrap())) {
            DataClients.await(() -> first.list(7, "kafka", -1).errorCode() == 0);
            limit(100);
            assertThat(first.call(9, write, new ProduceResponseData()).throttleTimeMs())
                    .isPositive();
            second.send(KafkaSocket.frame(9, write));
            assertThat(first.call(12, read, new FetchResponseData()).throttleTimeMs())
                    .isPositive();

            var withheld = first.fetch(12, read);
            assertThat(withheld.records().sizeInBytes()).isZero();
            assertThat(withheld.highWatermark()).isEqualTo(1);

            limit(1L << 40);
            assertThat(second.receive(9, new ProduceResponseData()).throttleTimeMs())
                    .isZero();
            assertThat(first.fetch(12, read).highWatermark()).isEqualTo(2);
        }
    }

    @Test
    void throttledJavaClientsGetEveryRecordOnceAndInOrder() {
        admin.createTopic("grpc", 1, 1, Map.of());
        limit(100_000);
        List<Integer> sizes = IntStream.range(100_000, 100_007).boxed().toList();
        try (Producer producer = Producer.create(cluster.clientConfig().with("batch.size", "1024"));
                Consumer consumer = Consumer.create(cluster.clientConfig())) {
            var sent = sizes.stream()
                    .map(size -> producer.send(ProducerRecord.of("grpc", null, new byte[size])))
                    .toList();
            consumer.assign(consumer.partitionsFor("grpc"));
            consumer.seek(new TopicPartition("grpc", 0), 0);
            List<Integer> read = new ArrayList<>();
            while (read.size() < sizes.size()) {
                consumer.poll(Duration.ofSeconds(1))
                        .forEach(record -> read.add(Objects.requireNonNull(record.value()).length));
            }
            sent.forEach(CompletableFuture::join);
            assertThat(read).isEqualTo(sizes);
        }
        limit(1L << 40);
    }

    @Test
    void aRequestQuotaRefusesOnlyTheJavaClientWithItsId() throws Exception {
        admin.security()
                .alterQuotas(List.of(new QuotaEntity(null, "büro")
                        .newChange()
                        .setRequestPercentage(1e-6)
                        .build()));
        try (Connections limited = new Connections("büro");
                Connections other = new Connections("other")) {
            DataClients.await(() ->
                    String.valueOf(catchThrowable(() -> listTopics(limited))).contains("request quota"));
            listTopics(other);
            listTopics(other);
        }
    }

    private static void listTopics(Connections connections) {
        String[] address = Objects.requireNonNull(
                        cluster.clientConfig().values().get("bootstrap.servers"))
                .split(":", -1);
        var node = new NodeAddress(address[0], Integer.parseInt(address[1]));
        assertThat(AdminServiceGrpc.newBlockingStub(connections.channel(node, Lane.CONTROL))
                        .listTopics(ListTopicsRequest.getDefaultInstance()))
                .isNotNull();
    }
}
