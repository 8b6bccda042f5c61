// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks;

import io.tidemark.benchmarks.peer.SystemOptions;
import io.tidemark.benchmarks.sites.SiteComparison;
import io.tidemark.benchmarks.sites.SiteFailovers;
import io.tidemark.benchmarks.sites.SiteSoak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code benchmarks sites}. */
@Command(
        name = "sites",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description =
                "Measure one cluster across two sites, in network namespaces, and print a Markdown table. Needs root.")
final class SitesCommand implements Callable<Integer> {
    enum Part {
        FAILOVER,
        SOAK,
        COMPARE
    }

    @Parameters(description = "One of ${COMPLETION-CANDIDATES}.", showDefaultValue = CommandLine.Help.Visibility.NEVER)
    private Part part = Part.COMPARE;

    @Option(names = "--rounds", description = "failover: how often each fault occurs.")
    private int rounds = 3;

    @Option(names = "--rest-s", description = "failover: how long the cluster is whole before each fault.")
    private int restSeconds = 15;

    @Option(names = "--soak-s", description = "soak: its length.")
    private int soakSeconds = 1800;

    @Option(
            names = "--measure-s",
            description = "compare: the length of each of its 24 turns, after a quarter as much warm-up.")
    private int measureSeconds = 10;

    @Option(names = "--work", paramLabel = "DIR", description = "Data and fetched libraries go here.")
    private Path work = Path.of("benchmarks", "target", "compare");

    @Option(names = "--heap", description = "Heap of each node.")
    private String heap = "1g";

    @Mixin
    private SetupOptions setup = new SetupOptions();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (rounds < 1 || restSeconds < 1 || soakSeconds < 1 || measureSeconds < 1) {
            System.err.println("--rounds, --rest-s, --soak-s and --measure-s must be at least 1");
            return CommandLine.ExitCode.USAGE;
        }
        Path directory = Files.createDirectories(work.toAbsolutePath());
        setup.addSuiteDefaults();
        SystemOptions options = new SystemOptions(directory, heap, null, setup.setup(directory));
        switch (part) {
            case FAILOVER -> SiteFailovers.run(options, rounds, Duration.ofSeconds(restSeconds), System.out);
            case SOAK -> SiteSoak.run(options, Duration.ofSeconds(soakSeconds), System.out);
            case COMPARE -> SiteComparison.run(options, Duration.ofSeconds(measureSeconds), System.out);
        }
        System.out.println();
        MachineFacts.collect().forEach((name, value) -> System.out.println("- " + name + ": " + value));
        return 0;
    }
}
