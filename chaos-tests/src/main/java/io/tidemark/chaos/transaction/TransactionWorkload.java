// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.transaction;

import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.chaos.workload.KafkaConfigs;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.history.PollOperation.Seen;
import io.tidemark.simulator.isolation.Findings;
import io.tidemark.simulator.isolation.IsolationChecker;
import io.tidemark.simulator.isolation.Read;
import io.tidemark.simulator.isolation.Transaction;
import io.tidemark.simulator.isolation.TransactionHistory;
import io.tidemark.wire.ReservedNames;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Runs transactions with the Java client and kafka-clients during a chaos run, and checks their history afterwards. */
public final class TransactionWorkload implements AutoCloseable {
    /** The property that an anomaly violates. */
    public static final String TRANSACTIONS_ARE_ISOLATED = "TransactionsAreIsolated";

    static final int PARTITIONS = 4;
    static final int TIMEOUT_MS = 5_000;

    private static final String TOPIC = "transactions";
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final int COMMITS_MIN = 10;

    private final ProcessCluster cluster;
    private final List<Library> libraries;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Worker> workers = new ArrayList<>();
    private final List<Future<?>> running = new ArrayList<>();
    private volatile boolean stopping;

    /** A workload that has not started. */
    public TransactionWorkload(ProcessCluster cluster) {
        this.cluster = cluster;
        String addresses = cluster.nodes().stream()
                .map(node -> cluster.setup().hasKafka() ? node.kafkaAddress() : node.address())
                .collect(Collectors.joining(","));
        this.libraries = List.of(
                new JavaLibrary(cluster.config(), TOPIC, TIMEOUT_MS),
                new KafkaLibrary(KafkaConfigs.of(cluster.config(), addresses), TOPIC, TIMEOUT_MS));
    }

    static String nameOf(int partition) {
        return TOPIC + "-" + partition;
    }

    /** Creates the topic with the run's configs, gives the coordinators' topic the same durability, and starts the workers. */
    public void start(Map<String, String> runConfigs, long seed) {
        cluster.createTopic(TOPIC, PARTITIONS, runConfigs);
        ProcessCluster.await(
                "a transaction coordinator",
                LIMIT,
                () -> succeeds(() -> libraries.get(0).writer("first").close()));
        // Coordinators then load their transactions from a compacted log.
        Map<String, String> configs = new TreeMap<>(Map.of("segment.ms", "5000", "min.cleanable.dirty.ratio", "0.01"));
        if (runConfigs.containsKey("durability")) {
            configs.put("durability", runConfigs.get("durability"));
        }
        try (Admin admin = Admin.create(cluster.config())) {
            ProcessCluster.await(
                    "the configs of " + ReservedNames.TRANSACTION_TOPIC,
                    LIMIT,
                    () -> succeeds(() -> admin.alterConfigs(ReservedNames.TRANSACTION_TOPIC, configs, List.of())));
        }
        AtomicLong values = new AtomicLong();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            Worker worker = new Worker(libraries.get(partition % 2), partition, new Random(seed + partition), values);
            workers.add(worker);
            running.add(threads.submit(() -> worker.run(() -> stopping)));
        }
    }

    /**
     * Waits until every replica of the data and of the coordinators' state is in sync.
     *
     * @throws IllegalStateException if one is not within the limit
     */
    public void awaitInSync(Duration limit) {
        cluster.awaitWhole(TOPIC, limit);
        cluster.awaitWhole(ReservedNames.TRANSACTION_TOPIC, limit);
    }

    /**
     * Stops the workers, reads everything with both libraries and checks the history. The counts and the history go to {@code
     * transactions.txt} in the run's directory.
     *
     * @param violations receives each anomaly
     * @param gaps receives the reasons why the run is inconclusive
     * @throws IllegalStateException if a worker hangs or the final reads do not finish
     */
    public void finish(Consumer<String> violations, Consumer<String> gaps) throws IOException, InterruptedException {
        stop(violations);
        TransactionHistory history = history();
        Findings findings = IsolationChecker.check(history);
        findings.anomalies()
                .forEach((anomaly, examples) ->
                        examples.forEach(example -> violations.accept(anomaly + ": " + example)));
        List<String> lines = new ArrayList<>(List.of(findings.counts().toString()));
        for (Worker worker : workers) {
            Map<Outcome, Long> outcomes = worker.history().stream()
                    .collect(Collectors.groupingBy(Transaction::outcome, TreeMap::new, Collectors.counting()));
            lines.add(worker.id() + " " + outcomes + " " + worker.errors());
            if (outcomes.getOrDefault(Outcome.OK, 0L) < COMMITS_MIN) {
                gaps.accept(worker.id() + " committed fewer than " + COMMITS_MIN + " transactions");
            }
        }
        history.transactions().forEach(transaction -> lines.add(transaction.toString()));
        Files.write(cluster.setup().directory().resolve("transactions.txt"), lines);
    }

    private void stop(Consumer<String> violations) throws InterruptedException {
        stopping = true;
        for (Future<?> worker : running) {
            try {
                worker.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            } catch (ExecutionException failed) {
                violations.accept("a worker failed: " + failed.getCause());
            } catch (TimeoutException late) {
                throw new IllegalStateException("a transactional worker hangs", late);
            }
        }
    }

    private TransactionHistory history() {
        Map<String, TransactionHistory.FinalRead> partitions = new TreeMap<>();
        List<Read> reads = new ArrayList<>();
        long deadlineNanos = System.nanoTime() + LIMIT.toNanos();
        try (var stable = io.tidemark.client.consumer.Consumer.create(cluster.config());
                var all = io.tidemark.client.consumer.Consumer.create(
                        cluster.config().with("isolation.level", "read_uncommitted"))) {
            for (int number = 0; number < PARTITIONS; number++) {
                TopicPartition partition = new TopicPartition(TOPIC, number);
                long highWatermark;
                long stableOffset;
                do {
                    LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
                    highWatermark = end(all, partition);
                    stableOffset = end(stable, partition);
                } while (stableOffset < highWatermark && System.nanoTime() < deadlineNanos);
                partitions.put(
                        nameOf(number),
                        new TransactionHistory.FinalRead(
                                read(libraries.get(0), number, stableOffset), stableOffset, highWatermark));
                reads.add(
                        new Read(nameOf(number), 0, stableOffset, read(libraries.get(1), number, stableOffset), true));
            }
        }
        Map<String, Long> offsets = new TreeMap<>();
        workers.forEach(worker -> ProcessCluster.await(
                "a stable offset of group " + worker.id(),
                LIMIT,
                () -> succeeds(() -> offsets.put(worker.id(), worker.committedOffset()))));
        return new TransactionHistory(
                workers.stream().flatMap(worker -> worker.history().stream()).toList(), reads, partitions, offsets);
    }

    private static long end(io.tidemark.client.consumer.Consumer consumer, TopicPartition partition) {
        return Objects.requireNonNull(consumer.endOffsets(List.of(partition)).get(partition));
    }

    private static List<Seen> read(Library library, int partition, long endOffset) {
        List<Seen> records = new ArrayList<>();
        try (Library.Reader reader = library.reader("final-read", partition)) {
            reader.seek(0);
            ProcessCluster.await("the " + library.name() + " client to read " + nameOf(partition), LIMIT, () -> {
                records.addAll(reader.poll(Duration.ofMillis(100)));
                return reader.position() >= endOffset;
            });
        }
        return records;
    }

    private static boolean succeeds(Runnable call) {
        try {
            call.run();
            return true;
        } catch (TidemarkException | org.apache.kafka.common.KafkaException failed) {
            return false;
        }
    }

    @Override
    public void close() {
        stopping = true;
        threads.shutdownNow();
        for (int i = 0; i < running.size(); i++) {
            if (running.get(i).isDone()) {
                workers.get(i).close();
            }
        }
    }
}
