// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.turns;

import io.tidemark.benchmarks.report.ResultFile;
import io.tidemark.benchmarks.report.RunResult;
import io.tidemark.cli.terminal.TemporaryDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One load generator process and cluster per system. Closing it, or the JVM's shutdown, kills them and removes their data. */
public final class LiveClusters implements Clusters, AutoCloseable {
    private static final long DRAIN_WINDOW_MS = 300;
    private static final double DRAIN_LIMIT_SECONDS = 20;
    private static final double QUIET_CORES = 0.3;
    private static final long QUIET_FREED_BYTES = 1 << 20;
    private static final long MIN_FREE_BYTES = 10_000_000_000L;

    private final Map<String, List<String>> commands;
    private final Path data;
    private final ResultFile results;
    private final long deadlineNanos;
    private final Map<List<String>, WorkerProcess> workers = new ConcurrentHashMap<>();

    /**
     * Starts nothing yet.
     *
     * @param commands the command line of each system's worker; systems with equal commands share the worker and its cluster
     * @param data the temporary directory that those commands put their clusters in
     */
    public LiveClusters(Map<String, List<String>> commands, Path data, ResultFile results, Duration limit) {
        this.commands = Map.copyOf(commands);
        this.data = data;
        this.results = results;
        this.deadlineNanos = System.nanoTime() + limit.toNanos();
        Runtime.getRuntime().addShutdownHook(new Thread(this::close, "stop-clusters"));
    }

    /** Returns whether every scenario was measured on every system. */
    public boolean run(Turns.Plan plan) throws IOException, InterruptedException {
        return new Turns(plan, this, results).run();
    }

    @Override
    public void start(String system) throws IOException, InterruptedException, TimeoutException {
        List<String> command = Objects.requireNonNull(commands.get(system));
        if (!workers.containsKey(command)) {
            WorkerProcess worker = new WorkerProcess(command);
            workers.put(command, worker);
            worker.call(Worker.START, secondsLeft());
        }
    }

    @Override
    public void startProfiles() throws IOException, InterruptedException, TimeoutException {
        for (WorkerProcess worker : workers.values()) {
            worker.call(Worker.PROFILE, secondsLeft());
        }
    }

    @Override
    public RunResult turn(String system, String scenario, int pair)
            throws IOException, InterruptedException, TimeoutException {
        if (data.toFile().getUsableSpace() < MIN_FREE_BYTES) {
            throw new IOException("less than 10 GB of disk is free: free some, or choose another --work directory");
        }
        List<String> command = Objects.requireNonNull(commands.get(system));
        WorkerProcess worker = Objects.requireNonNull(workers.get(command));
        List<ProcessHandle> others = workers.entrySet().stream()
                .filter(each -> !each.getKey().equals(command))
                .flatMap(each -> each.getValue().processes().stream())
                .toList();
        CpuTimes othersBefore = CpuTimes.ofProcesses(others);
        CpuTimes ownBefore = CpuTimes.ofProcesses(worker.processes());
        CpuTimes compilersBefore = CpuTimes.ofCompilers(worker.processes());
        double leftAtStart = secondsLeft();
        RunResult result = ResultFile.fromJson(worker.call(Worker.turnRequest(scenario, system), leftAtStart));
        double leftAtEnd = secondsLeft();
        List<ProcessHandle> own = worker.processes();
        SortedMap<String, Double> metrics = new TreeMap<>(result.metrics());
        metrics.put(
                "turnOthersCpuPercent",
                percent(CpuTimes.ofProcesses(others).secondsSince(othersBefore), leftAtStart - leftAtEnd));
        metrics.put(
                COMPILER_PERCENT,
                percent(
                        CpuTimes.ofCompilers(own).secondsSince(compilersBefore),
                        CpuTimes.ofProcesses(own).secondsSince(ownBefore)));
        if (!drain(own) && pair > 0 && secondsLeft() > 0) {
            results.append(RunResult.warning(scenario + ": " + system + " was still busy when the next turn began"));
        }
        metrics.put("turnDrainMs", (leftAtEnd - secondsLeft()) * 1e3);
        print(system + " " + (pair == 0 ? "warm-up" : String.valueOf(pair)) + " " + scenario, metrics);
        return new RunResult(system, scenario, pair, metrics, result.settings(), result.curves());
    }

    private static double percent(double part, double total) {
        return total > 0 ? 100 * part / total : 0;
    }

    private void print(String turn, Map<String, Double> metrics) {
        System.out.println("[" + Math.round(secondsLeft()) + " s left] " + turn
                + metrics.entrySet().stream()
                        .map(each -> String.format(Locale.ROOT, " %s=%.2f", each.getKey(), each.getValue()))
                        .collect(Collectors.joining()));
    }

    /** Waits until the processes are idle and have stopped deleting files, then syncs the file system. False if that times out. */
    private boolean drain(List<ProcessHandle> processes) throws IOException, InterruptedException {
        double leftAtLimit = Math.max(0, secondsLeft() - DRAIN_LIMIT_SECONDS);
        while (secondsLeft() > leftAtLimit) {
            CpuTimes before = CpuTimes.ofProcesses(processes);
            long freeBefore = data.toFile().getUsableSpace();
            TimeUnit.MILLISECONDS.sleep(DRAIN_WINDOW_MS);
            double cores = CpuTimes.ofProcesses(processes).secondsSince(before) * 1e3 / DRAIN_WINDOW_MS;
            if (cores <= QUIET_CORES && data.toFile().getUsableSpace() - freeBefore <= QUIET_FREED_BYTES) {
                return new ProcessBuilder("sync", "-f", data.toString())
                        .start()
                        .waitFor((long) Math.ceil(secondsLeft() - leftAtLimit), TimeUnit.SECONDS);
            }
        }
        return false;
    }

    @Override
    public double secondsLeft() {
        return (deadlineNanos - System.nanoTime()) / 1e9;
    }

    /** Shuts the clusters down gracefully, which makes the profiler write its flame graphs. */
    public void stopGracefully() throws IOException, InterruptedException {
        for (WorkerProcess worker : workers.values()) {
            worker.stopGracefully();
        }
    }

    @Override
    public synchronized void close() {
        workers.values().forEach(WorkerProcess::kill);
        workers.clear();
        if (Files.exists(data)) {
            keepLogs();
            TemporaryDirectory.delete(data);
        }
    }

    private void keepLogs() {
        try (Stream<Path> logs =
                Files.find(data, 3, (file, attributes) -> file.toString().endsWith(".log"))) {
            Path kept = Files.createDirectories(data.resolveSibling("logs"));
            for (Path log : logs.toList()) {
                Files.move(log, kept.resolve(data.relativize(log).toString().replace('/', '-')));
            }
        } catch (IOException | UncheckedIOException e) {
            System.err.println("Failed to keep the nodes' logs: " + e);
        }
    }
}
