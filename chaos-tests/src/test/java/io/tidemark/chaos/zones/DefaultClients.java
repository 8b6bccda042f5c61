// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.zones;

import io.tidemark.chaos.process.NodePlan;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Clients with default settings. They write the current time to a topic, or read and commit it. */
final class DefaultClients implements AutoCloseable {
    static final String PYTHON = System.getenv()
                    .getOrDefault(
                            "TEST_KAFKA_CLIENTS_DIR",
                            System.getProperty("user.home") + "/.cache/tidemark/kafka-clients")
            + "/python/bin/python";

    private static final Duration PACE = Duration.ofMillis(100);
    private static final String LIBRDKAFKA = """
            import os, sys, threading, time, confluent_kafka as kafka
            threading.Thread(target=lambda: (sys.stdin.read(), os._exit(0)), daemon=True).start()  # Ends with the test.
            role, servers, topic = sys.argv[1:]
            if role == "producer":
                producer = kafka.Producer({"bootstrap.servers": servers})
                while True:
                    now = str(int(time.time() * 1000))
                    producer.produce(topic, now, on_delivery=lambda error, sent: error or print(int(sent.value()), flush=True))
                    producer.flush()
                    time.sleep(0.1)
            consumer = kafka.Consumer({"bootstrap.servers": servers, "group.id": "librdkafka"})
            consumer.subscribe([topic])
            while True:
                records = [each for each in consumer.consume(1000, 0.1) if not each.error()]
                try:
                    if records:
                        consumer.commit(asynchronous=False)
                        print(max(int(each.value()) for each in records), flush=True)
                except kafka.KafkaException as failure:
                    print(failure, file=sys.stderr)
            """;

    private final String bootstrap;
    private final Path log;
    private final SortedMap<String, Progress> clients = new TreeMap<>();
    private final List<Thread> threads = new ArrayList<>();
    private final List<Process> processes = new ArrayList<>();
    private final List<Exception> failures = new CopyOnWriteArrayList<>();
    private volatile boolean closed;

    /** The newest record that a client has written, or read and committed, and its longest wait for the next. */
    private static final class Progress {
        private long newestMs;
        private long doneMs;
        private long longestPauseMs;

        synchronized void onDone(long createdMs) {
            long nowMs = System.currentTimeMillis();
            longestPauseMs = doneMs == 0 ? 0 : Math.max(longestPauseMs, nowMs - doneMs);
            doneMs = nowMs;
            newestMs = Math.max(newestMs, createdMs);
        }

        synchronized boolean hasPassed(long timeMs) {
            return newestMs > timeMs;
        }

        synchronized long takePauseMs() {
            long pauseMs = longestPauseMs;
            longestPauseMs = 0;
            return pauseMs;
        }
    }

    private interface Client {
        void run(LongConsumer done) throws Exception;
    }

    DefaultClients(ProcessCluster cluster) {
        this.bootstrap = cluster.nodes().stream().map(NodePlan::kafkaAddress).collect(Collectors.joining(","));
        this.log = cluster.setup().directory().resolve("librdkafka.log");
    }

    void javaProducer(String name, Map<String, Object> extra, String topic) {
        Map<String, Object> config = new HashMap<>(extra);
        config.put("bootstrap.servers", bootstrap);
        boolean isTransactional = config.containsKey("transactional.id");
        start(name, done -> {
            try (var producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
                if (isTransactional) {
                    producer.initTransactions();
                }
                while (pace()) {
                    long nowMs = System.currentTimeMillis();
                    if (isTransactional) {
                        producer.beginTransaction();
                    }

                    producer.send(new org.apache.kafka.clients.producer.ProducerRecord<>(topic, Zones.encode(nowMs)))
                            .get();
                    if (isTransactional) {
                        producer.commitTransaction();
                    }
                    done.accept(nowMs);
                }
            }
        });
    }

    void javaConsumer(String protocol, String topic) {
        Map<String, Object> config =
                Map.of("bootstrap.servers", bootstrap, "group.id", protocol, "group.protocol", protocol);
        start("Java " + protocol + " group", done -> {
            try (var consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                consumer.subscribe(List.of(topic));
                while (pace()) {
                    long newestMs = 0;
                    for (var record : consumer.poll(PACE)) {
                        newestMs = Math.max(newestMs, Zones.decode(record.value()));
                    }
                    if (newestMs > 0) {
                        consumer.commitSync();
                        done.accept(newestMs);
                    }
                }
            }
        });
    }

    void grpcClients(ClientConfig config, String topic) {
        start("Tidemark producer", done -> {
            try (Producer producer = Producer.create(config)) {
                while (pace()) {
                    long nowMs = System.currentTimeMillis();
                    producer.send(ProducerRecord.of(topic, null, Zones.encode(nowMs)))
                            .get();
                    done.accept(nowMs);
                }
            }
        });
        start("Tidemark group", done -> {
            try (GroupConsumer consumer = GroupConsumer.create(config.with("group.id", "tidemark"))) {
                consumer.subscribe(List.of(topic));
                while (pace()) {
                    long newestMs = consumer.poll(PACE).stream()
                            .mapToLong(record -> Zones.decode(record.value()))
                            .max()
                            .orElse(0);
                    if (newestMs > 0) {
                        consumer.commitSync();
                        done.accept(newestMs);
                    }
                }
            }
        });
    }

    /** @param role "producer" or "group" */
    void librdkafka(String role, String topic) throws IOException {
        Process process = new ProcessBuilder(PYTHON, "-c", LIBRDKAFKA, role, bootstrap, topic)
                .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        processes.add(process);
        start("librdkafka " + role, done -> {
            try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
                lines.lines().forEach(line -> done.accept(Long.parseLong(line)));
            }
        });
    }

    private boolean pace() {
        LockSupport.parkNanos(PACE.toNanos());
        return !closed;
    }

    private void start(String name, Client client) {
        Progress progress = new Progress();
        clients.put(name, progress);
        Thread thread = new Thread(
                () -> {
                    try {
                        client.run(progress::onDone);
                    } catch (Exception failure) {
                        if (!closed) {
                            failures.add(new IllegalStateException(name + " failed", failure));
                        }
                    }
                },
                name);
        threads.add(thread);
        thread.start();
    }

    /** The clients that have not finished with a record that was created after this time. Throws if one has failed. */
    List<String> behind(long timeMs) {
        if (!failures.isEmpty()) {
            throw new IllegalStateException(failures.get(0));
        }
        return clients.entrySet().stream()
                .filter(client -> !client.getValue().hasPassed(timeMs))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Each client's longest pause since the last call. */
    SortedMap<String, Long> takePausesMs() {
        SortedMap<String, Long> pauses = new TreeMap<>();
        clients.forEach((name, progress) -> pauses.put(name, progress.takePauseMs()));
        return pauses;
    }

    @Override
    public void close() {
        closed = true;
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        try {
            for (Thread thread : threads) {
                thread.join(Zones.LIMIT.toMillis());
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
