// SPDX-License-Identifier: Apache-2.0
package io.tidemark.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.engine.broker.Node;
import io.tidemark.engine.broker.NodeConfig;
import io.tidemark.metadata.ratis.DirectoryFormat;
import io.tidemark.metadata.ratis.FreePorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** Real nodes in this JVM: brokers 1 and 2, a separate voter, and a topic with one partition on both brokers. */
final class SplitCluster implements AutoCloseable {
    static final int VOTER = 3;
    static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final Path directory;
    private final Map<String, String> settings;
    private final List<Integer> ports = FreePorts.take(4);
    private final Map<Integer, Node> running = new TreeMap<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();

    SplitCluster(Path directory, Map<String, String> settings) {
        this.directory = directory;
        this.settings = settings;
    }

    void bootstrap() throws Exception {
        for (int id : List.of(VOTER, 1, 2)) {
            DirectoryFormat.format(data(id), "split", id);
            start(id);
        }
        awaitReady(1);
        awaitReady(2);
        try (Admin admin = Admin.create(clientConfig())) {
            admin.createTopic(ORDERS.topic(), 1, 2, Map.of("min.insync.replicas", "2"));
        }
    }

    Path data(int id) {
        return directory.resolve("node-" + id);
    }

    ClientConfig clientConfig() {
        return ClientConfig.of("127.0.0.1:" + ports.get(1) + ",127.0.0.1:" + ports.get(2));
    }

    void start(int id) throws Exception {
        Map<String, String> all = new TreeMap<>(settings);
        all.put("node.id", String.valueOf(id));
        all.put("process.roles", id == VOTER ? "quorum" : "broker");
        all.put("log.dirs", data(id).toString());
        all.put("listeners", "127.0.0.1:" + ports.get(id));
        all.put("controller.quorum.voters", VOTER + "@127.0.0.1:" + ports.get(0) + ":" + ports.get(VOTER));
        running.put(id, Node.start(NodeConfig.load(null, Map.of(), all), (reason, cause) -> faults.add(reason)));
    }

    Node node(int id) {
        return Objects.requireNonNull(running.get(id));
    }

    void awaitReady(int id) {
        await("node " + id + " is ready", () -> node(id).notReady().isEmpty());
    }

    static void await(String what, BooleanSupplier condition) {
        Awaitility.await(what)
                .dontCatchUncaughtExceptions()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptionsInstanceOf(Exception.class)
                .until(condition::getAsBoolean);
    }

    /** Writes the numbers of the range and waits for their acknowledgements. */
    static void write(Producer producer, int from, int to) throws Exception {
        var sends = IntStream.range(from, to)
                .mapToObj(number -> producer.send(ProducerRecord.of(
                        ORDERS.topic(), null, String.valueOf(number).getBytes(StandardCharsets.UTF_8))))
                .toList();
        for (var send : sends) {
            send.get(60, TimeUnit.SECONDS);
        }
    }

    /** Requires that the consumer reads exactly the numbers of the range next. */
    static void assertReads(Consumer consumer, int from, int to) {
        List<Integer> read = new ArrayList<>();
        await("records " + from + " to " + to + " are read", () -> {
            consumer.poll(Duration.ofMillis(100))
                    .forEach(record -> read.add(Integer.valueOf(
                            new String(Objects.requireNonNull(record.value()), StandardCharsets.UTF_8))));
            return read.size() >= to - from;
        });
        assertThat(read).isEqualTo(IntStream.range(from, to).boxed().toList());
    }

    void assertHolds(int records) {
        try (Consumer consumer = Consumer.create(clientConfig())) {
            consumer.assign(List.of(ORDERS));
            consumer.seekToBeginning(List.of(ORDERS));
            assertReads(consumer, 0, records);
        }
    }

    @Override
    public void close() {
        running.values().forEach(Node::abandon);
        assertThat(faults).isEmpty();
    }
}
