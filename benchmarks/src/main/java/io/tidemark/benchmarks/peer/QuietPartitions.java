// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.peer;

import io.tidemark.benchmarks.load.LoadProducer;
import io.tidemark.benchmarks.load.LogSystem;
import io.tidemark.benchmarks.load.ProducerSettings;
import io.tidemark.benchmarks.load.TopicSpec;
import io.tidemark.benchmarks.report.MedianInterval;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code benchmarks quiet-partitions}. Each record is sent alone, so that it costs the consumer one fetch. */
@Command(
        name = "quiet-partitions",
        showDefaultValues = true,
        description = "Compare what a record costs a Kafka consumer of many quiet partitions and of one.")
public final class QuietPartitions implements Callable<Integer> {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final byte[] VALUE = new byte[100];
    private static final long INTERVAL_NS = 4_000_000;
    /** The first fetches open the session. */
    private static final int UNMEASURED_RECORDS = 20;

    @Option(names = "--partitions", description = "Partitions of the large topic.")
    private int partitions = 1_000;

    @Option(names = "--records", description = "Records of each turn, at 250 per second. A round has four turns.")
    private int records = 1_000;

    @Option(names = "--rounds", description = "Measured rounds.")
    private int rounds = 7;

    @Option(names = "--warm-up-records", description = "Records for each topic before the rounds, without pauses.")
    private int warmUpRecords = 20_000;

    @Option(names = "--work", paramLabel = "DIR", description = "The node's data goes here.")
    private Path work = Path.of("benchmarks", "target", "compare");

    /** The cost of one record. */
    private record Cost(double bytes, double cpuMicros) {}

    private record Sample(Cost consumed, Cost onlyWritten) {
        double consumerCpuMicros() {
            return consumed.cpuMicros() - onlyWritten.cpuMicros();
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (partitions < 2 || records < 1 || rounds < 1 || warmUpRecords < 1) {
            System.err.println("--partitions must be at least 2, and the other numbers at least 1");
            return CommandLine.ExitCode.USAGE;
        }
        List<TopicSpec> topics = List.of(new TopicSpec("one", 1, false), new TopicSpec("many", partitions, false));
        List<List<Sample>> samples = List.of(new ArrayList<>(), new ArrayList<>());
        SystemOptions options = new SystemOptions(work.toAbsolutePath(), "1g", null);
        try (LogSystem system = TidemarkSystem.open("tidemark-kafka", options, 1)) {
            system.start();
            for (TopicSpec topic : topics) {
                system.createTopic(topic, LIMIT);
            }
            try (LoadProducer producer = system.producer(new ProducerSettings(16_384, 0))) {
                System.err.println("warming up");
                topics.forEach(topic -> new Turns(system, producer, topic).consumed(warmUpRecords, 0));
                for (int round = 0; round < rounds; round++) {
                    System.err.println("round " + (round + 1) + " of " + rounds);
                    for (int side : round % 2 == 0 ? List.of(0, 1) : List.of(1, 0)) {
                        Turns turns = new Turns(system, producer, topics.get(side));
                        samples.get(side)
                                .add(new Sample(
                                        turns.consumed(records, INTERVAL_NS), turns.run(null, records, INTERVAL_NS)));
                    }
                }
            }
        }
        System.out.printf(
                Locale.ROOT,
                "| For one record | 1 partition | %d partitions | Ratio | Its range |%n|---|---|---|---|---|%n",
                partitions);
        printRow("Consumer's requests and responses, bytes", samples, sample -> sample.consumed()
                .bytes());
        printRow("Broker CPU with the write, microseconds", samples, sample -> sample.consumed()
                .cpuMicros());
        printRow("Broker CPU of the write alone, microseconds", samples, sample -> sample.onlyWritten()
                .cpuMicros());
        printRow("Broker CPU for the consumer, microseconds", samples, Sample::consumerCpuMicros);
        return 0;
    }

    private static void printRow(String name, List<List<Sample>> samples, ToDoubleFunction<Sample> figure) {
        List<Double> one = samples.get(0).stream().map(figure::applyAsDouble).toList();
        List<Double> many = samples.get(1).stream().map(figure::applyAsDouble).toList();
        MedianInterval ratio = MedianInterval.ofRatios(many, one);
        System.out.printf(
                Locale.ROOT,
                "| %s | %.0f | %.0f | %.2f | %.2f to %.2f |%n",
                name,
                MedianInterval.of(one).median(),
                MedianInterval.of(many).median(),
                ratio.median(),
                ratio.low(),
                ratio.high());
    }

    private record Turns(LogSystem system, LoadProducer producer, TopicSpec topic) {
        Cost consumed(int count, long intervalNs) {
            try (var consumer = (KafkaLoadConsumer) system.consumer(topic, LogSystem.StartAt.END)) {
                consumer.awaitPositions();
                run(consumer, UNMEASURED_RECORDS, intervalNs);
                return run(consumer, count, intervalNs);
            }
        }

        /** The fixed pace gives all turns the same length, and so the same share of the broker's background work. */
        Cost run(@Nullable KafkaLoadConsumer consumer, int count, long intervalNs) {
            double bytesBefore = consumer == null ? 0 : consumer.networkBytes();
            Duration cpuBefore = brokerCpu();
            long startNs = System.nanoTime();
            for (int number = 0; number < count; number++) {
                LockSupport.parkNanos(startNs + number * intervalNs - System.nanoTime());
                write(number % topic.partitionCount());
                if (consumer != null) {
                    read(consumer);
                }
            }
            double cpuMicros = brokerCpu().minus(cpuBefore).toNanos() / 1e3;
            double bytes = consumer == null ? 0 : consumer.networkBytes() - bytesBefore;
            return new Cost(bytes / count, cpuMicros / count);
        }

        private void write(int partition) {
            CompletableFuture<@Nullable Throwable> outcome = new CompletableFuture<>();
            producer.send(topic.name(), partition, VALUE, outcome::complete);
            Throwable failure =
                    outcome.orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
            if (failure != null) {
                throw new IllegalStateException("failed to write to " + topic.name(), failure);
            }
        }

        private void read(KafkaLoadConsumer consumer) {
            AtomicInteger received = new AtomicInteger();
            consumer.poll(LIMIT, value -> received.incrementAndGet());
            if (received.get() != 1) {
                throw new IllegalStateException("read " + received + " records from " + topic.name() + " instead of 1");
            }
        }

        private Duration brokerCpu() {
            return system.nodes().get(0).info().totalCpuDuration().orElseThrow();
        }
    }
}
