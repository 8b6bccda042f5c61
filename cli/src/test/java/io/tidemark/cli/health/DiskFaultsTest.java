// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.cli.CommandRun;
import io.tidemark.cli.NetworkClients;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.testkit.EmbeddedCluster;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An operator follows the advice of {@code cluster health} after a fault that no replica can repair. */
@Timeout(120)
class DiskFaultsTest {
    private static final int RECORDS = 8;

    private final EmbeddedCluster cluster = EmbeddedCluster.builder()
            .nodes(1)
            .brokers(1)
            .settings(Map.of("offsets.topic.num.partitions", "1", "offsets.topic.replication.factor", "1"))
            .set("transaction.state.log.num.partitions", "1")
            .set("transaction.orphan.check.interval.ms", "200")
            .start();

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    @Tag("ci")
    void recordsThatTheOnlyCopyHasDroppedAreReportedUntilThatIsAcknowledged() throws IOException {
        write("--replication-factor 1 --config segment.ms=1");
        int holder = files(1, ".cq4").isEmpty() ? 2 : 1;
        cluster.stop(holder);
        Path segment = files(holder, ".cq4").get(1);
        Files.delete(segment);
        Files.delete(Path.of(segment.toString().replace(".cq4", ".index")));
        start(holder);
        eventually(3, "cluster health -o json", "PARTITION_RECORDS_LOST");
        cluster.stop(holder);
        start(holder);

        String report = eventually(3, "cluster health", "has lost records");
        assertThat(run("doctor orders").out()).contains("has lost records").doesNotContain("unclean election");

        Files.delete(Path.of(report.replaceAll("(?s).*delete (\\S+) on that broker.*", "$1")));
        eventually(0, "cluster health", "healthy");
    }

    @Test
    @Tag("full")
    void recordsThatAnotherReplicaStillHasAreNotReportedAsLost() throws IOException {
        write("--replication-factor 2 --config segment.ms=1");
        cluster.stop(2);
        Files.delete(files(2, ".cq4").get(files(2, ".cq4").size() - 2));
        for (Path index : files(2, ".index")) {
            Files.delete(index);
        }
        start(2);

        eventually(0, "cluster health", "healthy");
        await().untilAsserted(() ->
                assertThat(cluster.dataDirectory(2).resolve("lost-records")).isEmptyDirectory());
    }

    @Test
    @Tag("full")
    void theAdviceForABatchThatIsCorruptEverywhereLosesOnlyWhatItNames() throws IOException {
        write("--replication-factor 1");
        int holder = files(1, ".cq4").isEmpty() ? 2 : 1;
        cluster.stop(holder);
        corrupt(files(holder, ".cq4").get(0), value(3));
        start(holder);
        assertThat(run("consume orders --max " + RECORDS).exitCode()).isNotZero();
        eventually(0, "topic alter orders --replication-factor 2", "");

        String advice = eventually(3, "cluster health", "[3, 4)");
        eventually(0, "group reset readers --topic orders --partition 0 --to 4 --yes", "");
        assertThat(eventually(0, "consume orders --group readers --max 4", "")
                        .lines()
                        .filter(line -> line.startsWith("record-")))
                .containsExactly(value(4), value(5), value(6), value(7));
        eventually(0, "topic trim orders --partition 0 --before 4 --yes", "offset 4");
        eventually(0, "cluster health", "healthy");
        eventually(0, "partition reassign --verify", "");

        // The corrupt batch is still in the file, from which a start rebuilds the producer state.
        cluster.stop(holder);
        for (Path snapshot : files(holder, ".state")) {
            Files.delete(snapshot);
        }
        start(holder);
        eventually(0, "cluster health", "healthy");
        assertThat(eventually(0, "consume orders --max 4", "").lines().filter(line -> line.startsWith("record-")))
                .containsExactly(value(4), value(5), value(6), value(7));
        assertThat(advice).contains("tidemark group reset", "tidemark topic trim", "every earlier record");
    }

    @Test
    @Tag("full")
    void aMarkerThatIsCorruptEverywhereHidesItsTransactionUntilItIsTrimmed() throws IOException {
        write("--replication-factor 2");
        try (TransactionalProducer producer =
                TransactionalProducer.create(cluster.clientConfig().with("transactional.id", "app"))) {
            producer.begin();
            producer.send(record(RECORDS)).join();
            producer.abort();
        }
        eventually(0, "consume orders --from 8 --isolation-level read_uncommitted --max 1", value(RECORDS));
        try (Producer producer = Producer.create(cluster.clientConfig());
                Consumer consumer = Consumer.create(cluster.clientConfig())) {
            List<TopicPartition> orders = List.of(new TopicPartition("orders", 0));
            await().until(() -> consumer.endOffsets(orders).containsValue(RECORDS + 2L));
            producer.send(record(RECORDS + 2)).join();
        }
        for (int id : List.of(2, 1)) {
            cluster.stop(id);
            corrupt(files(id, ".cq4").get(0), "txn");
            for (Path snapshot : files(id, ".state")) {
                Files.delete(snapshot);
            }
        }
        cluster.start(1);
        start(2);
        eventually(3, "cluster health", "[9, 10)");

        String read = "consume orders --isolation-level read_committed";
        assertThat(eventually(1, read, value(RECORDS - 1))).doesNotContain(value(RECORDS));
        eventually(0, read + " --from 10", value(RECORDS + 2));
        eventually(0, "topic trim orders --partition 0 --before 10 --yes", "offset 10");
        eventually(0, "cluster health", "healthy");
    }

    private void write(String options) {
        eventually(0, "topic create orders --partitions 1 " + options, "");
        try (Producer producer = Producer.create(cluster.clientConfig())) {
            IntStream.range(0, RECORDS).forEach(i -> producer.send(record(i)).join());
        }
    }

    private static ProducerRecord record(int offset) {
        byte[] value = value(offset).getBytes(StandardCharsets.UTF_8);
        return new ProducerRecord("orders", OptionalInt.of(0), OptionalLong.empty(), null, value, List.of());
    }

    private static String value(int offset) {
        return "record-" + offset;
    }

    private void start(int nodeId) {
        cluster.start(nodeId);
        cluster.awaitReady();
    }

    private List<Path> files(int nodeId, String suffix) throws IOException {
        try (Stream<Path> all = Files.walk(cluster.dataDirectory(nodeId).resolve("topics"))) {
            return all.filter(path -> path.toString().contains("/orders-0.")
                            && path.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }

    private static void corrupt(Path segment, String value) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            byte[] head = new byte[(int) Math.min(file.length(), 1 << 20)];
            file.readFully(head);
            file.seek(new String(head, StandardCharsets.ISO_8859_1).indexOf(value));
            file.write('x');
        }
    }

    private CommandRun run(String line) {
        return CommandRun.of(
                new NetworkClients(), (line + " --bootstrap-server " + cluster.bootstrapServers()).split(" ", -1));
    }

    private String eventually(int exitCode, String line, String expected) {
        AtomicReference<String> printed = new AtomicReference<>("");
        await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
            CommandRun ended = run(line);
            printed.set(ended.out() + ended.err());
            assertThat(printed.get()).contains(expected);
            assertThat(ended.exitCode()).as("%s%n%s", line, printed).isEqualTo(exitCode);
        });
        return Objects.requireNonNull(printed.get());
    }
}
