// SPDX-License-Identifier: Apache-2.0
package io.tidemark.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.metadata.ratis.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's consumers read uploaded records from a process with the small profile, which the topic exceeds. */
@Tag("full")
@Timeout(400)
class TieredReadersTest {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final int READERS = 200;
    private static final int RECORDS_EACH = 12;
    private static final int RECORD_BYTES = 100_000;
    private static final int RECORDS = READERS * 6 + 100;
    private static final Duration LIMIT = Duration.ofSeconds(150);

    private final Distribution distribution = Distribution.built();
    private final List<Integer> ports = FreePorts.take(2);
    private final String address = "127.0.0.1:" + ports.get(0);
    private final List<Process> nodes = new ArrayList<>();
    private final List<Reader> readers = new ArrayList<>();

    private final class Reader {
        final KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", address, "auto.offset.reset", "none", "enable.metrics.push", "false"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        final long endOffset;
        long offset;

        Reader(long startOffset, int count) {
            offset = startOffset;
            endOffset = startOffset + count;
            consumer.assign(List.of(PARTITION));
            consumer.seek(PARTITION, startOffset);
        }

        /** A reader that is done leaves its next response unread. */
        boolean isDone() {
            if (offset < endOffset) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ZERO)) {
                    assertThat(record.offset()).isEqualTo(offset);
                    assertThat(record.value()).isEqualTo(value(offset++));
                }
            }
            return offset >= endOffset;
        }
    }

    @AfterEach
    void stop() {
        nodes.forEach(node -> node.destroyForcibly().onExit().join());
        readers.forEach(reader -> reader.consumer.close(CloseOptions.timeout(Duration.ZERO)));
    }

    @Test
    void twoHundredReadersOfWhichHalfStallFitTheSmallProfile(@TempDir Path directory) throws IOException {
        try (Admin admin = Admin.create(ClientConfig.of(address))) {
            start(directory, admin);
            admin.createTopic(
                    PARTITION.topic(),
                    1,
                    1,
                    Map.of("remote.storage.enable", "true", "local.retention.bytes", "0", "segment.bytes", "4000000"));
            try (Producer producer = Producer.create(ClientConfig.of(address))) {
                IntStream.range(0, RECORDS)
                        .mapToObj(offset -> producer.send(ProducerRecord.of(PARTITION.topic(), null, value(offset))))
                        .toList()
                        .forEach(CompletableFuture::join);
            }
            await().atMost(LIMIT).ignoreExceptions().until(() -> localStart(admin) > READERS * 6 + RECORDS_EACH);

            IntStream.range(0, READERS)
                    .forEach(number -> readers.add(new Reader(number * 6L, number % 2 == 0 ? 1 : RECORDS_EACH)));
            await().atMost(LIMIT)
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> !nodes.get(0).isAlive()
                            || readers.stream().filter(Reader::isDone).count() == READERS);

            String log = Distribution.text(directory.resolve("out")) + Distribution.text(directory.resolve("err"));
            assertThat(log).doesNotContain("OutOfMemory", " ERROR ");
            assertThat(nodes.get(0).isAlive()).as(log).isTrue();
        }
    }

    private void start(Path directory, Admin admin) throws IOException {
        Path config = Files.write(
                directory.resolve("node.properties"),
                List.of(
                        "node.id=1",
                        "cluster.id=tiered",
                        "format.if.empty=true",
                        "log.dirs=" + directory.resolve("data"),
                        "listeners=" + address,
                        "controller.quorum.voters=1@127.0.0.1:" + ports.get(1) + ":" + ports.get(0),
                        "metrics.listener=",
                        "remote.log.storage.url=" + directory.resolve("store")));
        List<String> small = Files.readAllLines(distribution.home().resolve("conf/jvm-small.options")).stream()
                .filter(line -> line.startsWith("-"))
                .toList();
        nodes.add(distribution
                .command(
                        directory,
                        Map.of("TIDEMARK_JVM_OPTIONS", "-XX:-UseG1GC " + String.join(" ", small)),
                        List.of("server", "--config", config.toString()))
                .start());
        await().atMost(LIMIT).ignoreExceptions().untilAsserted(() -> {
            assertThat(Distribution.text(directory.resolve("out")) + Distribution.text(directory.resolve("err")))
                    .contains("Tiered storage uses");
            assertThat(admin.describeCluster().getBrokersList()).anyMatch(broker -> !broker.getFenced());
        });
    }

    private static long localStart(Admin admin) {
        return admin.describeReplicas(admin.describeCluster().getBrokers(0), List.of(PARTITION.topic()))
                .getReplicas(0)
                .getTier()
                .getLocalStartOffset();
    }

    private static byte[] value(long offset) {
        byte[] value = new byte[RECORD_BYTES];
        new Random(offset).nextBytes(value);
        return value;
    }
}
