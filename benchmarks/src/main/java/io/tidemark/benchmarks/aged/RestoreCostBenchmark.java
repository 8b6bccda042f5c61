// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.aged;

import com.google.gson.Gson;
import io.tidemark.backup.repository.Repository;
import io.tidemark.benchmarks.load.TopicSpec;
import io.tidemark.benchmarks.peer.Setup;
import io.tidemark.benchmarks.peer.SystemOptions;
import io.tidemark.benchmarks.peer.TidemarkSystem;
import io.tidemark.cli.terminal.TemporaryDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code benchmarks restore-cost}: prints a Markdown table. */
@Command(
        name = "restore-cost",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description =
                "Restores one small topic from a generated repository of 1,000 partitions, in a 256 MiB heap. Exits with 3 if"
                        + " that reads 1 %% of the index or takes 30 s.")
public final class RestoreCostBenchmark implements Callable<Integer> {
    private static final double SHARE_MAX = 0.01;
    private static final double SECONDS_MAX = 30;
    private static final int RECORDS_MAX = 3_000;
    private static final int DAYS_MAX = 365;
    private static final int MISSED = 3;

    @Option(names = "--days", description = "The age of the repository.")
    private int days = 30;

    @Option(names = "--records", description = "The small topic's records, which are spread evenly over the days.")
    private int records = 720;

    @Option(names = "--request-ms", description = "The time that each request to the store takes.")
    private long requestMs = 30;

    @Option(names = "--work", paramLabel = "DIR", description = "The cluster's data and the repository go here.")
    private Path work = Path.of("benchmarks", "target", "restore-cost");

    @Spec
    @SuppressWarnings("NullAway.Init")
    private CommandSpec spec;

    @Override
    public Integer call() throws Exception {
        if (days < 1 || days > DAYS_MAX || records < 1 || records > RECORDS_MAX || requestMs < 0) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--days must be 1 to " + DAYS_MAX + ", --records 1 to " + RECORDS_MAX
                            + ", and --request-ms at least 0");
        }
        Workload workload = new Workload(days, records);
        Path directory = Files.createTempDirectory(Files.createDirectories(work.toAbsolutePath()), "run-");
        Path repository = directory.resolve("repository");
        try (GeneratedStore store = new GeneratedStore(repository, workload, Duration.ZERO);
                TidemarkSystem cluster = TidemarkSystem.open(nodeOptions(directory), false)) {
            store.history.writeJournal(store);
            WorkloadSource.backUp(workload, store);
            cluster.start();
            cluster.createTopic(new TopicSpec("ready", 3, false), Duration.ofMinutes(3));
            // This stores the generated objects that the measured restore reads.
            SmallRestore.run(store, workload, cluster.bootstrap(), "warm-up");
            Path counts = directory.resolve("counts.json");
            double seconds = measure(repository, cluster.bootstrap(), counts);
            return report(store, new Gson().fromJson(Files.readString(counts), GeneratedStore.Counts.class), seconds);
        } finally {
            TemporaryDirectory.delete(directory);
        }
    }

    /** The start of the nodes is not measured, so they need no class archive. */
    private static SystemOptions nodeOptions(Path directory) {
        Setup.Kafka unused = new Setup.Kafka(Setup.KAFKA_VERSION, directory, false, Map.of());
        return new SystemOptions(directory, "512m", null, new Setup(Setup.RELEASE_HOME, false, Map.of(), unused));
    }

    private double measure(Path repository, String bootstrap, Path counts) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SmallRestore.class.getName(),
                        repository.toString(),
                        String.valueOf(days),
                        String.valueOf(records),
                        String.valueOf(requestMs),
                        bootstrap,
                        counts.toString())
                .inheritIO()
                .start();
        try {
            if (process.waitFor() != 0) {
                throw new IOException("the restore exited with " + process.exitValue() + "; see its output above");
            }
            return (System.nanoTime() - startNanos) / 1e9;
        } finally {
            process.destroyForcibly();
        }
    }

    private static int report(GeneratedStore store, GeneratedStore.Counts counts, double seconds) {
        int indexes = Repository.open(store, null).state().indexes().size();
        double generatedBytes = store.meanIndexBytes(true);
        double share = counts.metadataBytes() / (indexes * generatedBytes);
        System.out.printf(
                Locale.ROOT,
                """
                | Measure | Result | Target |
                |---|---|---|
                | Index, from the mean of the generated objects | %.1f GB in %d objects | |
                | Mean index object: generated, and written by the backup | %.2f and %.2f MB | |
                | Read, apart from packs | %.1f MB, with %d index objects | |
                | Share of the index | %.2f %% | Under 1 %% |
                | Requests | %d | |
                | Time, including the start of the JVM | %.1f s | Under 30 s |
                """,
                indexes * generatedBytes / 1e9,
                indexes,
                generatedBytes / 1e6,
                store.meanIndexBytes(false) / 1e6,
                counts.metadataBytes() / 1e6,
                counts.indexReads(),
                100 * share,
                counts.requests(),
                seconds);
        return share < SHARE_MAX && seconds < SECONDS_MAX ? 0 : MISSED;
    }
}
