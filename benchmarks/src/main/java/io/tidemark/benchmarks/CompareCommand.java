// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks;

import io.tidemark.benchmarks.load.PhysicalLimits;
import io.tidemark.benchmarks.load.Scenario;
import io.tidemark.benchmarks.peer.Systems;
import io.tidemark.benchmarks.report.Comparison;
import io.tidemark.benchmarks.report.RunResult;
import io.tidemark.benchmarks.turns.LiveClusters;
import io.tidemark.benchmarks.turns.Suite;
import io.tidemark.benchmarks.turns.Turns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code benchmarks compare}: runs the systems in alternating order. Each has its own load generator process, so that no
 * system's load is compiled for another's. The clusters keep running between their turns.
 */
@Command(name = "compare", description = "Run scenarios on each system in turn and make the pages.")
final class CompareCommand implements Callable<Integer> {
    /** The part of a suite's time limit that is kept for removing data and writing the pages. */
    private static final Duration CLEANUP = Duration.ofSeconds(20);

    private static final String HOME = "tidemark.home";

    @Mixin
    private RunOptions options = new RunOptions();

    @Spec
    private @Nullable CommandSpec spec;

    @Option(
            names = "--suite",
            description =
                    "quick (10 minutes; the default), durable (45), clients (30), outages (20), builds (9), queues (10), tiering (30) or"
                            + " production (90). Other options override the suite's choices.")
    private Suite suite = Suite.QUICK;

    @Option(names = "--pairs", description = "The most turns of each system in a scenario.")
    private int pairs;

    @Option(names = "--visit-warm-up-s", description = "The longest warm-up of a cluster, in seconds.")
    private int warmUpCapSeconds;

    @Option(
            names = "--systems",
            split = ",",
            description = "Systems in the order of the first pair; kafka-tuned runs failover only.")
    private List<String> systems = new ArrayList<>();

    @Option(names = "--time-limit-min", description = "Begin no pair that would not end within so many minutes.")
    private int timeLimitMinutes;

    @Option(
            names = "--markdown",
            paramLabel = "FILE",
            description = "Where the table goes; default report.md under --work.")
    private @Nullable Path markdown;

    @Override
    public Integer call() throws IOException, InterruptedException {
        // Parses the arguments again, now that the defaults are known.
        Map<String, String> defaults = suite.defaults();
        CompareCommand configured = new CompareCommand();
        new CommandLine(configured)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setDefaultValueProvider(
                        argument -> argument instanceof OptionSpec option ? defaults.get(option.longestName()) : null)
                .parseArgs(typedArguments().toArray(String[]::new));
        return configured.runSuite();
    }

    private CommandLine commandLine() {
        return Objects.requireNonNull(spec).commandLine();
    }

    private List<String> typedArguments() {
        return commandLine().getParseResult().originalArgs().stream()
                .dropWhile("compare"::equals)
                .toList();
    }

    /** Checks the names and downloads Kafka before anything is measured. */
    private void prepare() throws IOException, InterruptedException {
        try {
            options.scenarios();
            for (String system : systems) {
                Systems.clientJvmOptions(system, options.setup());
            }
        } catch (IllegalArgumentException e) {
            throw new ParameterException(commandLine(), e.getMessage(), e);
        }
        Files.createDirectories(options.work());
    }

    private int runSuite() throws IOException, InterruptedException {
        prepare();
        long startNanos = System.nanoTime();
        options.addSuiteDefaults();
        int firstPair = recordSetup("alternating turns of "
                        + options.times().measured().toSeconds() + " s on clusters that stay running")
                + 1;
        options.fillPageCache();
        Path data = Files.createTempDirectory(options.work(), "clusters-");
        Map<String, List<String>> commands = new TreeMap<>();
        for (String system : systems) {
            List<String> command = runCommand(Systems.clusterOf(system, systems), firstPair);
            command.add("--worker-data=" + data);
            commands.put(system, command);
        }
        Duration limit = Duration.ofMinutes(timeLimitMinutes).minus(CLEANUP).minusNanos(System.nanoTime() - startNanos);
        try (LiveClusters clusters = new LiveClusters(commands, data, options.resultFile(), limit)) {
            boolean isComplete = clusters.run(new Turns.Plan(systems, scenarios(), firstPair, pairs, warmUpCapSeconds));
            if (options.profile() != null) {
                clusters.stopGracefully();
            }
            return isComplete ? 0 : 1;
        } finally {
            writePages();
        }
    }

    /** Records the method and the machine's limits, and returns the last pair that the result file already had. */
    private int recordSetup(String order) throws IOException, InterruptedException {
        Map<String, String> facts = options.facts();
        facts.put("order", order);
        options.resultFile().append(RunResult.method(facts));

        int earlier = options.resultFile().read().stream()
                .mapToInt(RunResult::pair)
                .max()
                .orElse(0);
        options.resultFile()
                .append(new RunResult(
                        "machine", "physical-limits", earlier + 1, limits(), new TreeMap<>(), new TreeMap<>()));
        return earlier;
    }

    private SortedMap<String, Double> limits() throws IOException, InterruptedException {
        PhysicalLimits limits = new PhysicalLimits(options.work());
        SortedMap<String, Double> metrics = new TreeMap<>();
        if (systems.contains("kafka") && scenarios().contains("tuned-1k") && suite != Suite.BUILDS) {
            options.fillPageCache();
            metrics.putAll(limits.measureReplication());
        }
        if (scenarios().contains("steady-1k")) {
            metrics.putAll(limits.measureSteadyReplication());
        }
        metrics.putAll(limits.measure());
        return metrics;
    }

    private List<String> scenarios() {
        return options.scenarios().stream().map(Scenario::name).toList();
    }

    private List<String> runCommand(String system, int pair) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>();
        words.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        words.addAll(Systems.clientJvmOptions(system, options.setup()));
        String home = System.getProperty(HOME);
        if (home != null) {
            words.add("-D" + HOME + "=" + home);
        }
        words.addAll(List.of(BenchmarksMain.class.getName(), "run", "--system=" + system, "--pair=" + pair));
        words.addAll(options.arguments());
        return words;
    }

    private void writePages() throws IOException {
        ReportCommand.write(
                new Comparison(options.resultFile().read()),
                "java -jar benchmarks/target/benchmarks.jar compare " + String.join(" ", typedArguments()),
                markdown == null ? options.work().resolve("report.md") : markdown,
                options.work().resolve("report.html"),
                options.profile());
    }
}
