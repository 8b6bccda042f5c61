// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks;

import io.tidemark.benchmarks.report.Comparison;
import io.tidemark.benchmarks.report.ResultFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code benchmarks tls}: a short {@code compare} of a secured cluster with a plaintext one and with Kafka over TLS. */
@Command(
        name = "tls",
        description = "Compare throughput with TLS everywhere against plaintext and against Kafka with TLS.")
final class TlsCommand implements Callable<Integer> {
    private static final Set<String> METRICS = Set.of("mbPerSecond", "nodeCpuSecondsPerGb", "clientCpuSecondsPerGb");

    @Option(names = "--work", paramLabel = "DIR", description = "Directory for data, Kafka's libraries and results.")
    private Path work = Path.of("benchmarks", "target", "compare");

    @Option(names = "--scenarios", description = "Throughput scenarios of `compare`. Default: ${DEFAULT-VALUE}.")
    private String scenarios = "throughput-1k";

    @Option(names = "--rounds", description = "Runs of each system. Default: ${DEFAULT-VALUE}.")
    private int rounds = 3;

    @Option(names = "--warm-up-s", description = "Seconds of load on each new cluster. Default: ${DEFAULT-VALUE}.")
    private int warmUpSeconds = 30;

    @Option(names = "--measure-s", description = "Measured seconds per scenario. Default: ${DEFAULT-VALUE}.")
    private int measureSeconds = 10;

    @Option(names = "--time-limit-min", description = "Start no round that would end later. Default: ${DEFAULT-VALUE}.")
    private int timeLimitMinutes = 8;

    @Override
    public Integer call() throws IOException {
        Path results = Files.createTempFile(Files.createDirectories(work), "tls-", ".jsonl");
        int exitCode = new CommandLine(new CompareCommand())
                .execute(
                        "--systems=tidemark,tidemark-tls,kafka-tls",
                        "--scenarios=" + scenarios,
                        "--pairs=" + rounds,
                        "--visit-warm-up-s=" + warmUpSeconds,
                        "--measure-s=" + measureSeconds,
                        "--time-limit-min=" + timeLimitMinutes,
                        "--work=" + work,
                        "--results=" + results);
        System.out.println(
                "| Scenario | Metric | tidemark-tls | Compared with | Its value | Ratio (interval) | Rounds |");
        System.out.println("|---|---|---|---|---|---|---|");
        for (Comparison.Row row : new Comparison(new ResultFile(results).read()).rows()) {
            if (METRICS.contains(row.metric())) {
                System.out.printf(
                        Locale.ROOT,
                        "| %s | %s | %.1f | %s | %.1f | %.2f (%.2f to %.2f) | %d |%n",
                        row.scenario(),
                        row.metric(),
                        row.own().median(),
                        row.peer(),
                        row.other().median(),
                        row.ratio().median(),
                        row.ratio().low(),
                        row.ratio().high(),
                        row.ratio().count());
            }
        }
        System.out.println("Raw results: " + results);
        return exitCode;
    }
}
