// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.serialization.Serde;
import io.tidemark.client.serialization.TypedProducer;
import io.tidemark.testkit.ClusterSecurity;
import io.tidemark.testkit.EmbeddedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Large batches pass through mapped files, on both protocols and between replicas. */
@Tag("full")
@Timeout(180)
class LargeBatchesTest {
    private static final String TOPIC = "large";
    private static final int RECORDS = 80;
    private static final int WRITERS = 4;

    /** Its first characters are its number. */
    private static String value(int number) {
        Random random = new Random(number);
        byte[] bytes = new byte[number % 10 == 0 ? 50 : 30_000 + random.nextInt(100_000)];
        random.nextBytes(bytes);
        return number + ":" + HexFormat.of().formatHex(bytes);
    }

    private static void assertComplete(List<String> read) {
        List<Integer> numbers = read.stream()
                .map(value -> Integer.parseInt(value.substring(0, value.indexOf(':'))))
                .toList();
        assertThat(numbers)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, RECORDS).boxed().toList());
        assertThat(IntStream.range(0, RECORDS)).allMatch(i -> read.get(i).equals(value(numbers.get(i))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFormerFollowerServesWhatBothProtocolsWroteAtOnce(boolean secure) throws Exception {
        EmbeddedCluster.Builder nodes =
                EmbeddedCluster.builder().brokers(2).voters(1).set("broker.stall.timeout.ms", "0");
        try (EmbeddedCluster cluster = (secure ? nodes.secure() : nodes).start();
                Admin admin = Admin.create(cluster.clientConfig())) {
            Map<String, Object> kafka = secure ? cluster.security().kafkaSettings(ClusterSecurity.ADMIN) : Map.of();
            int leader = admin.createTopic(TOPIC, 1, 2, Map.of("min.insync.replicas", "2"))
                    .getPartitions(0)
                    .getLeader();
            write(cluster, kafka);
            read(cluster, kafka);

            cluster.stop(leader);
            read(cluster, kafka);
            assertThat(cluster.faults()).isEmpty();
        }
    }

    /** The first batch of each transaction waits in the pool for its grant, while other producers reuse the memory around it. */
    @ParameterizedTest
    @ValueSource(strings = {"producer", "lz4"})
    void concurrentTransactionsAreStampedAndRecompressedWithoutMixingTheirBatches(String compression) throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.builder()
                        .brokers(2)
                        .voters(1)
                        .set("broker.stall.timeout.ms", "0")
                        .set("transaction.state.log.num.partitions", "1")
                        .start();
                var admin = AdminClient.create(Map.of("bootstrap.servers", cluster.kafkaBootstrap()))) {
            Map<String, String> configs = Map.of(
                    "compression.type",
                    compression,
                    "message.timestamp.type",
                    "LogAppendTime",
                    "min.insync.replicas",
                    "2");
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 2).configs(configs)))
                    .all()
                    .get();
            IntStream.range(0, WRITERS)
                    .mapToObj(writer -> CompletableFuture.runAsync(
                            () -> writeTransactions(cluster, writer), work -> new Thread(work).start()))
                    .toList()
                    .forEach(CompletableFuture::join);

            read(cluster, Map.of("isolation.level", "read_committed"));
            assertThat(cluster.faults()).isEmpty();
        }
    }

    private static void writeTransactions(EmbeddedCluster cluster, int writer) {
        try (var kafka = DataClients.producer(cluster.kafkaBootstrap(), Map.of("transactional.id", "t" + writer))) {
            kafka.initTransactions();
            for (int i = 2 * writer; i < RECORDS; i += 2 * WRITERS) {
                kafka.beginTransaction();
                Future<?> unused = kafka.send(new ProducerRecord<>(TOPIC, value(i + 1)));
                unused = kafka.send(new ProducerRecord<>(TOPIC, value(i)));
                kafka.commitTransaction();
            }
        }
    }

    private static void write(EmbeddedCluster cluster, Map<String, Object> settings) throws Exception {
        try (var kafka = DataClients.producer(cluster.kafkaBootstrap(), settings);
                Producer grpc = Producer.create(cluster.clientConfig())) {
            var typed = new TypedProducer<>(grpc, Serde.STRING, Serde.STRING);
            List<Future<?>> writes = new ArrayList<>();
            for (int i = 0; i < RECORDS; i += 2) {
                writes.add(kafka.send(new ProducerRecord<>(TOPIC, value(i))));
                writes.add(typed.send(TOPIC, "key", value(i + 1)));
            }
            for (Future<?> write : writes) {
                write.get();
            }
        }
    }

    private static void read(EmbeddedCluster cluster, Map<String, Object> settings) {
        try (var kafka = DataClients.consumer(cluster.kafkaBootstrap(), TOPIC, settings);
                Consumer grpc = Consumer.create(cluster.clientConfig().with("auto.offset.reset", "earliest"))) {
            assertComplete(DataClients.values(kafka, RECORDS));
            grpc.assign(grpc.partitionsFor(TOPIC));
            List<String> read = new ArrayList<>();
            while (read.size() < RECORDS) {
                grpc.poll(Duration.ofMillis(100)).forEach(record -> read.add(new String(record.value(), UTF_8)));
            }
            assertComplete(read);
        }
    }
}
