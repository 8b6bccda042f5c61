// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.peer;

import io.tidemark.benchmarks.load.LoadConsumer;
import io.tidemark.benchmarks.load.LoadProducer;
import io.tidemark.benchmarks.load.LogSystem;
import io.tidemark.benchmarks.load.ProducerSettings;
import io.tidemark.benchmarks.load.TopicSpec;
import io.tidemark.benchmarks.load.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code benchmarks many-partitions}. */
@Command(
        name = "many-partitions",
        showDefaultValues = true,
        description =
                "Create many partitions, write a record to each, and kill a node. Exits with 1 if a write fails or is lost, or if"
                        + " the load alone makes Tidemark fence or demote a broker or hand over the controller.")
public final class ManyPartitions implements Callable<Integer> {
    private static final int PARTITIONS_PER_TOPIC = 100;
    private static final int WRITES_PER_PARTITION = 3;
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final byte[] VALUE = new byte[100];
    private static final Pattern FALSE_ALARM =
            Pattern.compile("is demoted: |is fenced, |is handing over the leadership");

    @Option(names = "--systems", split = ",", description = "Systems, which run one after the other.")
    private List<String> systems = List.of("tidemark-kafka", "kafka");

    @Option(names = "--topics", description = "Topics of 100 partitions.")
    private int topicCount = 100;

    @Option(names = "--work", paramLabel = "DIR", description = "The nodes' data goes here.")
    private Path work = Path.of("benchmarks", "target", "compare");

    @Option(names = "--profile", paramLabel = "DIR", description = "Write flame graphs here.")
    private @Nullable Path profiles;

    private final AtomicInteger failedWrites = new AtomicInteger();

    private interface Phase {
        void run() throws IOException, InterruptedException;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (topicCount < 1 || !Systems.NAMES.containsAll(systems)) {
            System.err.println("--topics must be at least 1, and --systems among " + Systems.NAMES);
            return CommandLine.ExitCode.USAGE;
        }
        System.out.printf("| System | Phase | Seconds | Failed writes |%n|---|---|---|---|%n");
        List<String> alarms = new ArrayList<>();
        for (String name : systems) {
            try (LogSystem system = Systems.open(name, new SystemOptions(work.toAbsolutePath(), "1g", profiles))) {
                measure(system);
                measureKill(system);
                if (failedWrites.get() == 0) {
                    readAll(system);
                }
                alarms.addAll(falseAlarms(system));
            }
        }
        alarms.forEach(System.err::println);
        return alarms.isEmpty() && failedWrites.get() == 0 ? 0 : 1;
    }

    private List<TopicSpec> topics() {
        return IntStream.range(0, topicCount)
                .mapToObj(number -> new TopicSpec("many-" + number, PARTITIONS_PER_TOPIC, false))
                .toList();
    }

    private void measure(LogSystem system) throws IOException, InterruptedException {
        system.start();
        system.createTopic(new TopicSpec("started", 3, false), LIMIT);
        system.startProfile();
        time(system, "create", () -> {
            for (TopicSpec topic : topics()) {
                system.createTopic(topic, LIMIT);
            }
        });
        time(system, "first write", () -> writeToAll(system));
        time(system, "second write", () -> writeToAll(system));
    }

    private void measureKill(LogSystem system) throws IOException, InterruptedException {
        ProcessHandle killed = system.leaderOf("many-0", 0);
        killed.destroyForcibly();
        killed.onExit().join();
        time(system, "write after kill -9", () -> writeToAll(system));
        time(system, "rejoin", () -> {
            system.start();
            // For an existing topic, this only waits until all its replicas are in sync.
            for (TopicSpec topic : topics()) {
                system.createTopic(topic, LIMIT);
            }
        });
    }

    private void writeToAll(LogSystem system) {
        try (LoadProducer producer = system.producer(ProducerSettings.KAFKA_DEFAULT)) {
            for (TopicSpec topic : topics()) {
                for (int partition = 0; partition < PARTITIONS_PER_TOPIC; partition++) {
                    producer.send(
                            topic.name(), partition, VALUE, failure -> failedWrites.addAndGet(failure == null ? 0 : 1));
                }
            }
            producer.flush();
        }
    }

    private void readAll(LogSystem system) throws InterruptedException {
        int expected = WRITES_PER_PARTITION * PARTITIONS_PER_TOPIC;
        for (TopicSpec topic : topics()) {
            AtomicInteger seen = new AtomicInteger();
            try (LoadConsumer consumer = system.consumer(topic, LogSystem.StartAt.BEGINNING)) {
                Waiting.until("a read of " + expected + " records of " + topic.name(), LIMIT, () -> {
                    consumer.poll(Duration.ofSeconds(1), value -> seen.incrementAndGet());
                    return seen.get() >= expected;
                });
            }
            if (seen.get() > expected) {
                throw new IllegalStateException(topic.name() + " has duplicates: " + seen + " records");
            }
        }
    }

    private void time(LogSystem system, String name, Phase phase) throws IOException, InterruptedException {
        int failedBefore = failedWrites.get();
        long startNs = System.nanoTime();
        phase.run();
        System.out.printf(
                Locale.ROOT,
                "| %s | %s | %.1f | %d |%n",
                system.name(),
                name,
                (System.nanoTime() - startNs) / 1e9,
                failedWrites.get() - failedBefore);
    }

    private static List<String> falseAlarms(LogSystem system) throws IOException {
        List<String> alarms = new ArrayList<>();
        for (int node = 1; node <= TopicSpec.REPLICATION_FACTOR; node++) {
            Files.readAllLines(system.directory().resolve("node-" + node).resolve("output.log")).stream()
                    .filter(FALSE_ALARM.asPredicate())
                    .forEach(alarms::add);
        }
        return alarms;
    }
}
