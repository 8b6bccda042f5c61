// SPDX-License-Identifier: Apache-2.0
package io.tidemark.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.ratis.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each program copies numbers to the topic "out" in transactions, slowly. While it is busy, a transaction coordinator is killed,
 * and later the program. After the program's restart, a committed reader must find each number once.
 */
@Tag("full")
@Timeout(600)
class ExactlyOnceTest {
    private static final int PARTITIONS = 3;
    private static final int CHUNK = 1_200;

    private static final String WORKER = """
            bootstrap.servers=%s
            listeners=%s
            plugin.discovery=service_load
            group.id=connect-cluster
            exactly.once.source.support=enabled
            key.converter=org.apache.kafka.connect.storage.StringConverter
            value.converter=org.apache.kafka.connect.storage.StringConverter
            offset.storage.topic=connect-offsets
            offset.storage.partitions=3
            config.storage.topic=connect-configs
            status.storage.topic=connect-status
            """;

    /** After a full batch, this connector keeps the file's last lines back until it grows. Its transactions span an interval instead. */
    private static final String CONNECTOR = """
            {"connector.class": "FileStreamSource", "file": "in.txt", "topic": "out", "batch.size": "100000",
             "exactly.once.support": "required", "transaction.boundary": "interval",
             "transaction.boundary.interval.ms": "3000"}""";

    @TempDir
    Path directory = Path.of("");

    private NewCluster cluster;
    private Clients all;
    private Clients committed;
    private int sent;

    @BeforeEach
    void start() throws Exception {
        cluster = new NewCluster(directory, 3);
        all = new Clients(cluster.bootstrap());
        committed = new Clients(cluster.bootstrap(), "read_committed");
        all.admin
                .createTopics(Stream.of("in", "out", "pooled")
                        .map(name -> new NewTopic(name, Optional.of(PARTITIONS), Optional.empty()))
                        .toList())
                .all()
                .get();
    }

    @AfterEach
    void stop() {
        all.close();
        committed.close();
        cluster.close();
    }

    @Test
    void flink() throws Exception {
        Installation flink = Installation.of("flink");
        flink.compile(directory, "flink/ExactCopy.java");
        check(() -> flink.start(directory, "ExactCopy", cluster.bootstrap()), "out", "pooled");
    }

    @Test
    void kafkaStreams() throws Exception {
        Installation kafka = Installation.kafka();
        kafka.compile(directory, "streams/Recount.java");
        check(() -> kafka.start(directory, "Recount", cluster.bootstrap()), "out");
    }

    @Test
    void spring() throws Exception {
        Installation spring = Installation.of("spring");
        spring.compile(directory, "spring/Relay.java");
        Files.write(
                directory.resolve("application.properties"),
                List.of(
                        "spring.kafka.bootstrap-servers=" + cluster.bootstrap(),
                        "spring.kafka.producer.transaction-id-prefix=relay-",
                        "spring.kafka.consumer.auto-offset-reset=earliest",
                        "spring.kafka.consumer.max-poll-records=100",
                        "spring.kafka.consumer.properties.session.timeout.ms=10000"));
        check(() -> spring.start(directory, "relay.Relay"), "out");
    }

    @Test
    void aConnectSource() throws Exception {
        Installation connect = Installation.connect();
        String rest = "http://127.0.0.1:" + FreePorts.take(1).get(0);
        Files.writeString(directory.resolve("worker.properties"), WORKER.formatted(cluster.bootstrap(), rest));
        HttpRequest put = HttpRequest.newBuilder(URI.create(rest + "/connectors/source/config"))
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(CONNECTOR))
                .build();
        HttpClient http = HttpClient.newHttpClient();
        check(
                () -> connect.start(directory, "org.apache.kafka.connect.cli.ConnectDistributed", "worker.properties"),
                () -> assertThat(http.send(put, HttpResponse.BodyHandlers.discarding())
                                .statusCode())
                        .isIn(200, 201),
                "out");
    }

    @Test
    void librdkafka() throws Exception {
        String python =
                Installation.clients().home().resolve("python/bin/python").toString();
        List<String> command = List.of(python, Installation.resource("clients/exact_copy.py"), cluster.bootstrap());
        check(() -> new Program(directory, command), "out");
    }

    @Test
    void kafkaJs() throws Exception {
        String modules = "NODE_PATH=" + Installation.clients().home().resolve("node/node_modules");
        List<String> command =
                List.of("env", modules, "node", Installation.resource("clients/exact-copy.cjs"), cluster.bootstrap());
        check(() -> new Program(directory, command), "out");
    }

    private void check(Callable<Program> start, String... outputs) throws Exception {
        check(start, () -> {}, outputs);
    }

    private void check(Callable<Program> start, ThrowingRunnable configure, String... outputs) throws Exception {
        send();
        try (Program first = start.call()) {
            first.await(configure);
            first.await(() -> assertThat(committed.values("out")).hasSizeGreaterThanOrEqualTo(CHUNK));
            AtomicInteger coordinator = new AtomicInteger();
            first.await(() -> coordinator.set(anyCoordinator()));
            sendAndAwaitStart(first);
            cluster.kill(coordinator.get());
            sendAndAwaitStart(first);
        }
        send();
        try (Program second = start.call()) {
            for (String topic : outputs) {
                second.await(
                        () -> assertThat(numbers(committed, topic).distinct()).hasSizeGreaterThanOrEqualTo(sent));
                assertThat(numbers(committed, topic).sorted().toList())
                        .isEqualTo(IntStream.range(0, sent).boxed().toList());
            }
        }
        System.out.println("Aborted records: " + (all.values("out").size() - sent));
    }

    /** Returns once the program has written a record of the new chunk, committed or not. */
    private void sendAndAwaitStart(Program program) throws IOException {
        int first = sent;
        send();
        program.await(() -> assertThat(numbers(all, "out").anyMatch(number -> number >= first))
                .isTrue());
    }

    /** Appends a chunk to the topic "in" and to the file that Connect reads. */
    private void send() throws IOException {
        List<String> chunk =
                IntStream.range(sent, sent + CHUNK).mapToObj(String::valueOf).toList();
        for (String value : chunk) {
            int partition = sent++ % PARTITIONS;
            var unused = all.producer.send(new ProducerRecord<>("in", partition, String.valueOf(partition), value));
        }
        all.producer.flush();
        Files.write(directory.resolve("in.txt"), chunk, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** That of the id that sorts last, which is the source task's in Connect. */
    private int anyCoordinator() throws Exception {
        String id = all.admin.listTransactions().all().get().stream()
                .map(TransactionListing::transactionalId)
                .max(String::compareTo)
                .orElseThrow();
        return all.admin.describeTransactions(List.of(id)).description(id).get().coordinatorId();
    }

    private static Stream<Integer> numbers(Clients clients, String topic) {
        return clients.values(topic).stream().map(Integer::valueOf);
    }
}
