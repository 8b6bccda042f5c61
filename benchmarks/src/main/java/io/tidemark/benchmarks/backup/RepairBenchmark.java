// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.backup;

import io.tidemark.benchmarks.load.TopicSpec;
import io.tidemark.benchmarks.peer.SystemOptions;
import io.tidemark.benchmarks.peer.TidemarkSystem;
import io.tidemark.cli.terminal.TemporaryDirectory;
import io.tidemark.client.Header;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Prints how the CPU time of a repair grows with its records, keys and partitions, and what hidden records cost a reader. */
@Command(
        name = "repair",
        description = "The cost of topic retract at two sizes, and of reading past hidden records.",
        showDefaultValues = true)
public final class RepairBenchmark implements Callable<Integer> {
    private static final int VALUE_BYTES = 100;
    private static final int READS = 4;
    private static final int RECORDS_PER_PARTITION = 100;
    private static final double TICKS_PER_S = 100;

    @Option(names = "--records", description = "The bad records of the larger case; the smaller has a tenth.")
    private int records = 1_000_000;

    @Option(names = "--partitions", description = "Those of the larger case.")
    private int partitions = 1_000;

    @Option(names = "--grow", split = ",", paramLabel = "WHAT", description = "Some of records, keys and partitions.")
    private List<Growth> growths = List.of(Growth.values());

    @Option(names = "--work", paramLabel = "DIR", description = "The cluster's data goes here.")
    private Path work = Path.of("benchmarks", "target", "repair");

    private enum Growth {
        RECORDS,
        KEYS,
        PARTITIONS
    }

    /** In seconds. The command's CPU time includes the start of its JVM. */
    private record Cost(double commandCpu, double nodesCpu, double elapsed) {
        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%.1f | %.1f | %.1f", commandCpu, nodesCpu, elapsed);
        }
    }

    /** A plain topic has two good records for each bad one, in random order. A compacted one has a good and a bad one for each key. */
    private record Case(String topic, int badRecords, int partitions, boolean isCompacted) {}

    @Override
    public Integer call() throws Exception {
        Path directory = Files.createTempDirectory(Files.createDirectories(work.toAbsolutePath()), "run-");
        try (TidemarkSystem cluster = TidemarkSystem.open(new SystemOptions(directory, "1g", null), false)) {
            cluster.start();
            System.out.println("| Case | Size | Command's CPU s | Nodes' CPU s | Elapsed s | CPU ratio, at most 12 |\n"
                    + "|---".repeat(6) + "|");
            for (Growth growth : growths) {
                switch (growth) {
                    case RECORDS -> compareRecords(cluster);
                    case KEYS -> compare(cluster, filled(cluster, new Case("keys", records, 1, true)), records);
                    case PARTITIONS ->
                        compare(
                                cluster,
                                filled(
                                        cluster,
                                        new Case("partitions", partitions * RECORDS_PER_PARTITION, partitions, true)),
                                partitions);
                }
            }
        } finally {
            TemporaryDirectory.delete(directory);
        }
        return 0;
    }

    private void compareRecords(TidemarkSystem cluster) throws IOException, InterruptedException {
        Case scattered = filled(cluster, new Case("records", records, 1, false));
        double visibleS = readSeconds(cluster, scattered);
        compare(cluster, scattered, records);
        double hiddenS = readSeconds(cluster, scattered);
        System.out.printf(
                Locale.ROOT,
                "A read takes %.2f s, and %.2f s with %,d hidden records: %.2f of its speed, at least 0.5.%n",
                visibleS,
                hiddenS,
                records,
                visibleS / hiddenS);
    }

    private static void compare(TidemarkSystem cluster, Case larger, int size)
            throws IOException, InterruptedException {
        Case smaller = new Case(
                larger.topic + "-small",
                larger.badRecords / 10,
                Math.max(1, larger.partitions / 10),
                larger.isCompacted);
        Cost small = repair(cluster, filled(cluster, smaller));
        System.out.printf(Locale.ROOT, "| %s | %,d | %s | |%n", larger.topic, size / 10, small);
        Cost large = repair(cluster, larger);
        System.out.printf(
                Locale.ROOT,
                "| %s | %,d | %s | %.1f |%n",
                larger.topic,
                size,
                large,
                (large.commandCpu + large.nodesCpu) / (small.commandCpu + small.nodesCpu));
    }

    private static ClientConfig config(TidemarkSystem cluster) {
        return ClientConfig.of(cluster.bootstrap());
    }

    private static Case filled(TidemarkSystem cluster, Case each) throws IOException, InterruptedException {
        Map<String, String> configs = Map.of("cleanup.policy", each.isCompacted ? "compact" : "delete");
        cluster.createTopic(new TopicSpec(each.topic, each.partitions, configs), Duration.ofMinutes(3));
        try (Producer producer = Producer.create(config(cluster))) {
            AtomicReference<Throwable> failure = new AtomicReference<>();
            Random random = new Random(1);
            int bad = each.badRecords;
            for (int left = bad * (each.isCompacted ? 2 : 3); left > 0; left--) {
                boolean isBad = each.isCompacted ? left <= bad : random.nextInt(left) < bad;
                bad -= isBad ? 1 : 0;
                int key = left % each.badRecords;
                var unused = producer.send(new ProducerRecord(
                                each.topic,
                                OptionalInt.of(key % each.partitions),
                                OptionalLong.empty(),
                                bytes("key-" + key),
                                new byte[VALUE_BYTES],
                                List.of(new Header("version", bytes(isBad ? "bad" : "good")))))
                        .whenComplete((written, failed) -> failure.compareAndSet(null, failed));
            }
            producer.flush();
            if (failure.get() != null) {
                throw new IOException("cannot fill topic " + each.topic, failure.get());
            }
        }
        return each;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static Cost repair(TidemarkSystem cluster, Case each) throws IOException, InterruptedException {
        double beforeS = endedChildrenCpuSeconds();
        double nodesBeforeS = runningChildrenCpuSeconds();
        long startNs = System.nanoTime();
        Process command = new ProcessBuilder(cluster.commandLine(List.of(
                        "topic", "retract", each.topic, "--header", "version=bad", "--reason", "benchmark", "--yes")))
                .redirectErrorStream(true)
                .start();
        String output = new String(command.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (command.waitFor() != 0
                || !output.contains("hides " + each.badRecords + " records")
                || (each.isCompacted && !output.contains("Reverted " + each.badRecords + " keys"))) {
            throw new IOException("the repair of " + each.topic + " has failed:\n" + output);
        }
        return new Cost(
                endedChildrenCpuSeconds() - beforeS,
                runningChildrenCpuSeconds() - nodesBeforeS,
                (System.nanoTime() - startNs) / 1e9);
    }

    private static double runningChildrenCpuSeconds() {
        return ProcessHandle.current()
                        .descendants()
                        .mapToLong(node -> node.info()
                                .totalCpuDuration()
                                .orElse(Duration.ZERO)
                                .toMillis())
                        .sum()
                / 1e3;
    }

    /** The fields cutime and cstime. */
    private static double endedChildrenCpuSeconds() throws IOException {
        String stat = Files.readString(Path.of("/proc/self/stat"));
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return (Long.parseLong(fields[13]) + Long.parseLong(fields[14])) / TICKS_PER_S;
    }

    /** The fastest of a few, because the first ones compile the path. */
    private static double readSeconds(TidemarkSystem cluster, Case each) {
        List<TopicPartition> partition = List.of(new TopicPartition(each.topic, 0));
        long bestNs = Long.MAX_VALUE;
        try (Consumer consumer = Consumer.create(config(cluster))) {
            consumer.assign(partition);
            for (int read = 0; read < READS; read++) {
                consumer.seek(partition.get(0), 0);
                long startNs = System.nanoTime();
                while (consumer.position(partition.get(0)) < 3L * each.badRecords) {
                    consumer.poll(Duration.ofSeconds(1));
                }
                bestNs = Math.min(bestNs, System.nanoTime() - startNs);
            }
        }
        return bestNs / 1e9;
    }
}
