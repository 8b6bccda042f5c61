// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.backup;

import io.tidemark.benchmarks.load.TopicSpec;
import io.tidemark.benchmarks.peer.SystemOptions;
import io.tidemark.benchmarks.peer.TidemarkSystem;
import io.tidemark.cli.terminal.TemporaryDirectory;
import io.tidemark.text.Sizes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code benchmarks backup}: prints a Markdown table with one row for each case. */
@Command(
        name = "backup",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description =
                "Backup against compress-and-hash, restore against produce, and the recovery point, in a 256 MiB heap.")
public final class BackupBenchmark implements Callable<Integer> {
    private static final Duration TOPIC_LIMIT = Duration.ofMinutes(3);
    private static final long WARM_UP_BYTES_MAX = 1_000_000_000;

    @Option(
            names = "--cases",
            split = ",",
            paramLabel = "SIZE:PARTITIONS",
            description = "A case needs four times its size on disk.")
    private List<String> cases = new ArrayList<>(List.of("1GB:6", "10GB:6", "1GB:1000"));

    @Option(names = "--follow-s", description = "How long to sample the recovery point in each case; 0 skips it.")
    private int followSeconds = 30;

    @Option(names = "--work", paramLabel = "DIR", description = "The cluster's data and the repositories go here.")
    private Path work = Path.of("benchmarks", "target", "backup");

    @Option(names = "--heap", description = "Heap of each node.")
    private String heap = "1g";

    @Option(
            names = "--pairs",
            description =
                    "Compare with the release of build/install-release instead, in so many alternating turns of each.")
    private int pairs;

    private record Case(long bytes, int partitions) {
        static Case parse(String text) {
            String[] parts = text.split(":", 2);
            return new Case(Sizes.parseBytes(parts[0]), parts.length == 1 ? 6 : Integer.parseInt(parts[1]));
        }
    }

    @Override
    public Integer call() throws Exception {
        List<Case> parsed = cases.stream().map(Case::parse).toList();
        if (pairs > 0) {
            for (Case each : parsed) {
                compareWithRelease(each);
            }
            return 0;
        }
        System.out.println(
                "Rates are in MB/s, for whole commands including the start of the JVM. Restore includes reading back."
                        + " The recovery point is the worst at " + RecoveryPoint.RECORDS_PER_S + " records/s.\n");
        System.out.println(
                "| MB | Partitions | Compression | Compress and hash | Backup | Ratio | Produce | Restore | Ratio | Recovery point |");
        System.out.println("|---".repeat(10) + "|");
        for (Case each : parsed) {
            Path directory = newDirectory();
            try (TidemarkSystem cluster = TidemarkSystem.open(new SystemOptions(directory, heap, null), false)) {
                cluster.start();
                try (Orders orders = new Orders(cluster.bootstrap())) {
                    warmUp(cluster, orders, each, directory.resolve("warm-up"));
                    String rates = throughput(cluster, orders, each, directory.resolve("once"));
                    System.out.println(rates + recoveryPoint(cluster, orders, each, directory.resolve("follow")));
                }
            } finally {
                TemporaryDirectory.delete(directory);
            }
        }
        return 0;
    }

    private Path newDirectory() throws IOException {
        return Files.createTempDirectory(Files.createDirectories(work.toAbsolutePath()), "case-");
    }

    private void compareWithRelease(Case size) throws Exception {
        Path directory = newDirectory();
        SystemOptions options = new SystemOptions(directory, heap, null);
        try (TidemarkSystem release = TidemarkSystem.openRelease(options);
                TidemarkSystem build = TidemarkSystem.open(options, false)) {
            ReleasePairs.print(pairs, prepare(build, size, directory), prepare(release, size, directory));
        } finally {
            TemporaryDirectory.delete(directory);
        }
    }

    private static RoundTrip prepare(TidemarkSystem cluster, Case size, Path directory) throws Exception {
        cluster.start();
        try (Orders orders = new Orders(cluster.bootstrap())) {
            warmUp(cluster, orders, size, directory.resolve(cluster.name() + "-warm-up"));
            Path repository = directory.resolve(cluster.name());
            TopicSpec topic = createTopic(cluster, size, repository);
            return new RoundTrip(cluster, topic, orders.fill(topic, size.bytes()), repository);
        }
    }

    /** Lets the brokers and the producer compile all three paths. The measured commands still start cold. */
    private static void warmUp(TidemarkSystem cluster, Orders orders, Case size, Path repository) throws Exception {
        throughput(cluster, orders, new Case(Math.min(size.bytes(), WARM_UP_BYTES_MAX), 6), repository);
    }

    private static String throughput(TidemarkSystem cluster, Orders orders, Case size, Path repository)
            throws Exception {
        TopicSpec topic = createTopic(cluster, size, repository);
        long startNanos = System.nanoTime();
        long records = orders.fill(topic, size.bytes());
        double produceSeconds = (System.nanoTime() - startNanos) / 1e9;
        RoundTrip.Turn turn = new RoundTrip(cluster, topic, records, repository).run();
        cluster.deleteTopic(topic.name());
        double baselineSeconds = CompressAndHash.seconds(turn.repository());
        double megabytes = turn.megabytes();
        return String.format(
                Locale.ROOT,
                "| %.0f | %d | %.1fx | %.0f | %.0f | %.2f | %.0f | %.0f | %.2f |",
                megabytes,
                size.partitions(),
                turn.compression(),
                megabytes / baselineSeconds,
                megabytes / turn.backupSeconds(),
                baselineSeconds / turn.backupSeconds(),
                megabytes / produceSeconds,
                megabytes / turn.restoreSeconds(),
                produceSeconds / turn.restoreSeconds());
    }

    private String recoveryPoint(TidemarkSystem cluster, Orders orders, Case size, Path repository)
            throws IOException, InterruptedException {
        return followSeconds == 0
                ? " not measured |"
                : String.format(
                        Locale.ROOT,
                        " %.1f s |",
                        RecoveryPoint.worstSeconds(
                                cluster, orders, createTopic(cluster, size, repository), repository, followSeconds));
    }

    private static TopicSpec createTopic(TidemarkSystem cluster, Case size, Path repository)
            throws InterruptedException {
        TopicSpec topic = new TopicSpec(String.valueOf(repository.getFileName()), size.partitions());
        cluster.createTopic(topic, TOPIC_LIMIT);
        return topic;
    }
}
