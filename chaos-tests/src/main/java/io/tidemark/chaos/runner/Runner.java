// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.runner;

import io.tidemark.chaos.process.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/**
 * Runs a workload with consecutive seeds, saves each result at once and prints a summary. The exit code is 0 if the workload
 * passed, 1 if it did not, and 2 for a usage error. A run is never repeated within an invocation.
 */
@Command(mixinStandardHelpOptions = true, sortOptions = false)
public final class Runner implements Callable<Integer> {
    private static final String DIRTY = "-dirty";
    private static final String COMMIT = commit(Path.of(""));
    private static final String WORKLOAD = "workload";

    @Option(names = "--home", description = "directory of the distribution (${DEFAULT-VALUE})")
    private Path home = Path.of("cli", "target", "tidemark");

    @Option(names = "--dir", description = "directory for the results and the runs' files (target/${COMMAND-NAME})")
    private @Nullable Path directory;

    @Option(names = "--seed", description = "the first seed (random, but 1 for known-bad)")
    private long firstSeed;

    @Option(names = "--runs", description = "number of seeds (1, but 15 for campaign and 10 for known-bad)")
    private @Nullable Integer runs;

    @Option(
            names = "--time-limit",
            paramLabel = "MINUTES",
            description = "start no further seed after this time; without --runs, continue until then")
    private double limitMinutes = Double.POSITIVE_INFINITY;

    @Option(names = "--stop-at-anomaly", description = "start no further seed after a run that was not good")
    private boolean stopsAtAnomaly;

    @Option(names = "--summary", description = "run nothing, and print the summary of the saved results")
    private boolean onlySummary;

    private final Workload workload;
    private final CommandLine commandLine;
    private final List<RunResult> results = new ArrayList<>();
    private int index;

    private Runner(Workload workload) {
        this.workload = workload;
        this.firstSeed = workload.defaultSeed();
        this.commandLine = new CommandLine(this).addMixin(WORKLOAD, workload).setCaseInsensitiveEnumValuesAllowed(true);
    }

    /** Runs a workload and returns the exit code. */
    public static int execute(Workload workload, String... arguments) {
        return new Runner(workload).commandLine.execute(arguments);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if ((runs != null && runs < 1) || !(limitMinutes > 0)) {
            throw new CommandLine.ParameterException(commandLine, "--runs and --time-limit must be above 0");
        }
        try {
            workload.validate();
        } catch (IllegalArgumentException e) {
            throw new CommandLine.ParameterException(commandLine, e.getMessage(), e);
        }
        Files.createDirectories(directory());
        if (!onlySummary) {
            runSeeds();
        }
        String summary = Summary.of(COMMIT, saved().read(COMMIT));
        Files.writeString(directory().resolve("summary.md"), summary);
        System.out.println("\n" + summary);
        return onlySummary || (!results.isEmpty() && workload.passes(results)) ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private void runSeeds() throws IOException, InterruptedException {
        System.out.println("first seed " + firstSeed + "; files in " + directory());
        int seeds = Objects.requireNonNullElse(
                runs, Double.isFinite(limitMinutes) ? Integer.MAX_VALUE : workload.defaultRuns());
        long startNanos = System.nanoTime();
        for (index = 0; index < seeds; index++) {
            int before = results.size();
            workload.run(this);
            boolean isLate = (System.nanoTime() - startNanos) / 60e9 >= limitMinutes;
            boolean stops = stopsAtAnomaly && !results.stream().allMatch(RunResult::isGood);
            if (results.size() == before || isLate || stops) {
                return;
            }
        }
    }

    /** The current seed. */
    public long seed() {
        return firstSeed + index;
    }

    /** The number of seeds before the current one. */
    public int index() {
        return index;
    }

    /** The parent of the runs' directories. */
    public Path directory() {
        return directory == null ? Path.of("target", commandLine.getCommandName()) : directory;
    }

    /**
     * Does one run of the current seed in a new directory.
     *
     * @param selection options that select this run alone; they replace the user's in the command that repeats it
     */
    public RunResult run(String name, Map<String, String> selection, Run.Step work)
            throws IOException, InterruptedException {
        String command = command(selection);
        Optional<RunResult> earlier = saved().read(COMMIT).stream()
                .filter(result -> workload.resumes() && result.isConclusive() && command.equals(result.command()))
                .findFirst();
        RunResult result = earlier.isPresent()
                ? earlier.get()
                : new Run(home, newDirectory(name), seed()).perform(COMMIT, name, command, work);
        requireNoShutdown();
        if (earlier.isEmpty()) {
            saved().add(result);
        }
        results.add(result);
        System.out.println(result.line() + "\n" + Summary.totals(results));
        return result;
    }

    /** Throws if a signal is ending this JVM. The signal also ends the nodes, so the run's findings would be false. */
    private static void requireNoShutdown() {
        Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
    }

    private ResultsFile saved() {
        return new ResultsFile(directory().resolve("results.jsonl"));
    }

    private Path newDirectory(String name) {
        String base = "run-" + seed() + "-" + name;
        Path folder = directory().resolve(base);
        for (int number = 2; Files.exists(folder); number++) {
            folder = directory().resolve(base + "-" + number);
        }
        return folder;
    }

    private String command(Map<String, String> selection) {
        List<String> words = new ArrayList<>(
                List.of("chaos-tests/chaos", commandLine.getCommandName(), "--runs=1", "--seed=" + seed()));
        new TreeMap<>(selection).forEach((option, value) -> words.add(option + "=" + value));
        for (OptionSpec option : Objects.requireNonNull(
                        commandLine.getCommandSpec().mixins().get(WORKLOAD))
                .options()) {
            if (!selection.containsKey(option.longestName())) {
                option.originalStringValues().forEach(value -> words.add(option.longestName() + "=" + value));
            }
        }
        words.add("--dir=NEW-FOLDER");
        return words.stream().map(Runner::quoted).collect(Collectors.joining(" "));
    }

    private static String quoted(String word) {
        return word.matches("[\\w,.:/=+-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    /** The commit of the checkout that contains a directory, with a suffix if the sources differ from it. */
    static String commit(Path within) {
        String at = within.toAbsolutePath().toString();
        try {
            String commit = Shell.run("git", "-C", at, "describe", "--always", "--dirty", "--abbrev=12", "--exclude=*")
                    .strip();
            // A source that git does not track yet is still built.
            String unknown = Shell.run("git", "-C", at, "ls-files", "--others", "--exclude-standard", ":/*/src/*");
            return unknown.isBlank() || commit.endsWith(DIRTY) ? commit : commit + DIRTY;
        } catch (IOException e) {
            return "unknown";
        }
    }
}
