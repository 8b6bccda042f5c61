// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.runner;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import io.tidemark.chaos.process.ClusterSetup;
import io.tidemark.chaos.process.Network;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.chaos.process.Shell;
import io.tidemark.chaos.process.Storage;
import io.tidemark.chaos.report.Verdict;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * One run: its directory, its clusters and its findings. The directory holds {@code run.json} and the nodes' logs. After a
 * run that was not good, it also holds {@code failure.txt} and the nodes' data. Not thread-safe.
 */
public final class Run {
    /** The property that no node exits by itself, which every run checks. */
    public static final String NODES_GO_ON = "NodesGoOn";

    /** A node's directory is in the run's directory, or in that of one of several clusters. */
    private static final int NODE_FILE_DEPTH = 3;

    private static final Gson GSON =
            new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

    private final Path home;
    private final Path directory;
    private final long seed;
    private final List<ProcessCluster> clusters = new ArrayList<>();
    private final Map<String, Object> facts = new TreeMap<>();
    private final Map<String, Long> counts = new TreeMap<>();
    private final Map<String, Set<String>> violations = new TreeMap<>();
    private final List<String> gaps = new ArrayList<>();
    private final StringWriter traces = new StringWriter();
    private Step report = run -> {};

    /** A workload's part of a run. An exception ends the step and fails the run. */
    public interface Step {
        /** Does the work, and reports its findings to {@code run}. */
        void apply(Run run) throws IOException, InterruptedException;
    }

    Run(Path home, Path directory, long seed) {
        this.home = home.toAbsolutePath();
        this.directory = directory.toAbsolutePath();
        this.seed = seed;
    }

    /** The directory of the distribution. */
    public Path home() {
        return home;
    }

    /** The run's own directory. */
    public Path directory() {
        return directory;
    }

    /** The seed of all the run's choices. */
    public long seed() {
        return seed;
    }

    /** A cluster with default settings in the run's directory. */
    public ClusterSetup setup(int nodeCount) {
        return new ClusterSetup(home, directory, nodeCount, Storage.PLAIN, List.of(), false, Map.of());
    }

    /** Starts a cluster that ends with the run. */
    public ProcessCluster start(ClusterSetup setup, Network network) throws IOException {
        fact(
                "cluster " + (clusters.size() + 1),
                new TreeMap<>(Map.of(
                        "nodes", setup.nodeCount(),
                        "network", network.getClass().getSimpleName(),
                        "storage", setup.storage(),
                        "node settings", setup.config(),
                        "JVM options", setup.jvmOptions(),
                        "agent for clocks and disks", setup.hasSeams())));
        ProcessCluster cluster = ProcessCluster.start(setup, network);
        clusters.add(cluster);
        return cluster;
    }

    /** Writes a fact to {@code run.json} at once, so that a run that hangs has recorded it. */
    public void fact(String name, Object value) throws IOException {
        facts.put(name, value);
        Files.writeString(directory.resolve("run.json"), GSON.toJson(facts) + "\n");
    }

    /** Adds to a figure of the summary. */
    public void count(String what, long amount) {
        counts.merge(what, amount, Long::sum);
    }

    /** Reports that the product violated a property. */
    public void violation(String property, String detail) {
        violations.computeIfAbsent(property, unused -> new LinkedHashSet<>()).add(detail);
    }

    /** Reports a reason why the run is inconclusive. */
    public void unproven(String reason) {
        gaps.add(reason);
    }

    /** Reports the nodes that have exited by themselves. */
    public void checkNodes() {
        for (ProcessCluster cluster : clusters) {
            String site = directory.relativize(cluster.setup().directory()) + " ";
            cluster.selfExits().forEach(exit -> violation(NODES_GO_ON, (site + exit).strip()));
            cluster.endedByThemselves()
                    .forEach(nodeId -> violation(NODES_GO_ON, (site + "node " + nodeId + " ended by itself").strip()));
        }
    }

    /** Sets a final step that runs after the clusters have stopped, even if the run was aborted. */
    public void reportWith(Step last) {
        report = last;
    }

    /** The findings so far. */
    public Verdict verdict() {
        Map<String, List<String>> anomalies = new TreeMap<>();
        violations.forEach((property, details) -> anomalies.put(property, List.copyOf(details)));
        return new Verdict(anomalies, List.copyOf(gaps));
    }

    /** The facts and figures so far, for a report. */
    public Map<String, String> description() {
        Map<String, String> texts = new TreeMap<>();
        facts.forEach((name, value) -> texts.put(name, String.valueOf(value)));
        counts.forEach((name, value) -> texts.put(name, String.valueOf(value)));
        return texts;
    }

    RunResult perform(String commit, String name, String command, Step work) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        Files.createDirectories(directory);
        facts.putAll(Map.of(
                "commit",
                commit,
                "seed",
                seed,
                "name",
                name,
                "java",
                Runtime.version().toString()));
        fact("repeat with", command);
        try {
            guard(work);
            checkNodes();
        } finally {
            for (ProcessCluster cluster : clusters) {
                if (verdict().isGood()) {
                    cluster.forgoData();
                }
                guard(run -> cluster.close());
            }
        }
        guard(report);
        if (verdict().isGood()) {
            deleteData();
        } else {
            writeFailure(command);
        }
        List<String> reasons = new ArrayList<>(violations.keySet());
        reasons.addAll(gaps);
        long seconds = Duration.ofNanos(System.nanoTime() - startNanos).toSeconds();
        return new RunResult(commit, seed, name, command, word(), reasons, counts, seconds, directory.toString());
    }

    private void guard(Step step) throws InterruptedException {
        try {
            step.apply(this);
        } catch (RuntimeException | IOException e) {
            gaps.add(e.toString());
            e.printStackTrace(new PrintWriter(traces));
        }
    }

    /** A violation counts even if the run was then aborted, since both may have the same cause. */
    private String word() {
        if (!violations.isEmpty()) {
            return RunResult.ANOMALIES;
        }
        if (!traces.toString().isEmpty()) {
            return RunResult.BROKEN;
        }
        return gaps.isEmpty() ? RunResult.GOOD : RunResult.INVALID;
    }

    private void deleteData() throws IOException {
        List<Path> found;
        try (Stream<Path> files = Files.find(directory, NODE_FILE_DEPTH, (file, unused) -> isNodeData(file))) {
            found = files.toList();
        }
        for (Path data : found) {
            Shell.run("rm", "-rf", data.toString());
        }
    }

    private boolean isNodeData(Path file) {
        return directory.relativize(file).toString().matches("(.*/)?node-\\d+/(data|disk\\.img)");
    }

    private void writeFailure(String command) throws IOException {
        StringBuilder text = new StringBuilder(word() + "\n\n" + command + "\n\n");
        gaps.forEach(gap -> text.append(gap).append('\n'));
        violations.forEach((property, details) -> {
            text.append('\n').append(property).append('\n');
            details.forEach(detail -> text.append("  ").append(detail).append('\n'));
        });
        Files.writeString(directory.resolve("failure.txt"), text + "\n" + traces);
    }
}
