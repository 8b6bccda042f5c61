// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks;

import io.tidemark.benchmarks.peer.SwitchScenarios;
import io.tidemark.benchmarks.peer.SystemOptions;
import io.tidemark.benchmarks.peer.TidemarkMirrorPair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code benchmarks switches}. */
@Command(
        name = "switches",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Measure what a group reads again after a failover and what a failback copies.")
final class SwitchesCommand implements Callable<Integer> {
    enum Case {
        REREAD,
        FAILBACK
    }

    @Option(names = "--cases", split = ",", defaultValue = "reread,failback", description = "Cases, in order.")
    private List<Case> cases = new ArrayList<>();

    @Option(names = "--load-s", defaultValue = "10", description = "Seconds at full load before the source is killed.")
    private int loadSeconds;

    @Option(names = "--commit-ms", defaultValue = "100", description = "The group's auto.commit.interval.ms.")
    private int commitIntervalMs;

    @Option(names = "--idle-groups", defaultValue = "0", description = "Further groups, which never move.")
    private int idleGroups;

    @Option(names = "--round-trip-ms", defaultValue = "0", description = "Delay to the source during the load.")
    private int roundTripMs;

    @Option(
            names = "--topic-mb",
            defaultValue = "500",
            description = "Size of the topic that fails back. It needs twice that on disk.")
    private long topicMb;

    @Option(
            names = "--new-records",
            defaultValue = "1000",
            description = "Records that each side takes after the fork.")
    private int newRecords;

    @Option(names = "--work", paramLabel = "DIR", description = "Data goes here.")
    private Path work = Path.of("benchmarks", "target", "compare");

    @Option(names = "--heap", description = "Heap of each process.")
    private String heap = "1g";

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (loadSeconds < 1
                || commitIntervalMs < 1
                || topicMb < 1
                || newRecords < 1
                || idleGroups < 0
                || roundTripMs < 0) {
            System.err.println(
                    "--load-s, --commit-ms, --topic-mb and --new-records must be at least 1, and no value negative");
            return CommandLine.ExitCode.USAGE;
        }
        SystemOptions options = new SystemOptions(Files.createDirectories(work.toAbsolutePath()), heap, null);
        System.out.println("| Figure | Value |\n|---|---|");
        for (Case each : cases) {
            try (TidemarkMirrorPair pair = new TidemarkMirrorPair(options, true)) {
                pair.start();
                SwitchScenarios scenarios = new SwitchScenarios(pair);
                Map<String, Double> figures = each == Case.REREAD
                        ? scenarios.reread(
                                Duration.ofSeconds(loadSeconds),
                                commitIntervalMs,
                                idleGroups,
                                Duration.ofMillis(roundTripMs))
                        : scenarios.failback(topicMb, newRecords);
                figures.forEach(
                        (name, value) -> System.out.println(String.format(Locale.ROOT, "| %s | %.2f |", name, value)));
            }
        }
        System.out.println();
        MachineFacts.collect().forEach((name, value) -> System.out.println("- " + name + ": " + value));
        return 0;
    }
}
