// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks;

import io.tidemark.benchmarks.load.RunTimes;
import io.tidemark.benchmarks.load.Scenario;
import io.tidemark.benchmarks.load.Scenarios;
import io.tidemark.benchmarks.peer.Setup;
import io.tidemark.benchmarks.peer.SystemOptions;
import io.tidemark.benchmarks.report.ResultFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of all commands that run loads. */
final class RunOptions {
    private static final Duration IDLE = Duration.ofSeconds(5);

    @Option(
            names = "--scenarios",
            split = ",",
            paramLabel = "NAME",
            description = "Scenarios, comma separated; cold start and idle memory are always measured.")
    private List<String> scenarios = new ArrayList<>();

    @Option(names = "--work", paramLabel = "DIR", description = "Data, fetched libraries and results go here.")
    private Path work = Path.of("benchmarks", "target", "compare");

    @Option(names = "--results", paramLabel = "FILE", description = "JSON lines; default a new file under --work.")
    private @Nullable Path results;

    @Option(names = "--heap", description = "Heap of each node.", defaultValue = "1g")
    private String heap = "1g";

    @Option(names = "--warm-up-s", description = "Seconds before anything counts.")
    private double warmUpSeconds;

    @Option(names = "--measure-s", description = "Seconds that count.")
    private int measureSeconds;

    @Option(names = "--catch-up-mb", description = "What the catch-up scenarios read.")
    private long catchUpMb;

    @Option(
            names = "--queue-records",
            description = "The backlog that the queue scenarios drain.",
            defaultValue = "500000")
    private int queueRecords;

    @Option(
            names = "--tier-mib",
            description = "The partition of tier-history and tier-recovery.",
            defaultValue = "1024")
    private int tierMib;

    @Option(names = "--profile", paramLabel = "DIR", description = "Leave a flame graph of each node here.")
    private @Nullable Path profile;

    @Option(names = "--no-cache-fill", description = "Do not fill the page cache first. For trial runs.")
    private boolean skipsCacheFill;

    @Mixin
    private SetupOptions setup = new SetupOptions();

    /** A suite starts a new result file unless one is named, so that its page never mixes builds. */
    void addSuiteDefaults() throws IOException {
        setup.addSuiteDefaults();
        if (results == null) {
            results = Files.createTempFile(work, "suite-", ".jsonl");
        }
        System.out.println("Raw results: " + results);
    }

    /** With the node settings that the scenarios need. */
    private SetupOptions completeSetup() {
        scenarios().forEach(scenario -> setup.add(scenario.needs()));
        return setup;
    }

    Map<String, String> facts() throws IOException {
        Map<String, String> facts = new TreeMap<>(completeSetup().facts());
        facts.put("heap of every node", heap);
        return facts;
    }

    void fillPageCache() throws IOException {
        if (!skipsCacheFill) {
            FullPageCache.of(work).fill();
        }
    }

    Setup setup() {
        return completeSetup().setup(work);
    }

    List<Scenario> scenarios() {
        return Scenarios.named(scenarios);
    }

    ResultFile resultFile() {
        return new ResultFile(Objects.requireNonNullElse(results, work.resolve("results.jsonl")));
    }

    Path work() {
        return work;
    }

    /** Where each node leaves a flame graph; null when none is wanted. */
    @Nullable
    Path profile() {
        return profile;
    }

    SystemOptions system(Path data) {
        return new SystemOptions(data.toAbsolutePath(), heap, profile, setup());
    }

    RunTimes times() {
        return new RunTimes(
                IDLE,
                Duration.ofMillis(Math.round(warmUpSeconds * 1e3)),
                Duration.ofSeconds(measureSeconds),
                catchUpMb,
                queueRecords,
                tierMib);
    }

    /** The same as arguments of {@code run} in another process. */
    List<String> arguments() {
        List<String> words = new ArrayList<>(List.of(
                "--scenarios",
                String.join(",", scenarios),
                "--work",
                work.toString(),
                "--heap",
                heap,
                "--warm-up-s",
                String.valueOf(warmUpSeconds),
                "--measure-s",
                String.valueOf(measureSeconds),
                "--catch-up-mb",
                String.valueOf(catchUpMb),
                "--queue-records",
                String.valueOf(queueRecords),
                "--tier-mib",
                String.valueOf(tierMib)));
        words.addAll(completeSetup().arguments());
        if (skipsCacheFill) {
            words.add("--no-cache-fill");
        }
        if (results != null) {
            words.addAll(List.of("--results", results.toString()));
        }
        if (profile != null) {
            words.addAll(List.of("--profile", profile.toString()));
        }
        return words;
    }
}
