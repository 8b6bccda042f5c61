// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.peer;

import io.tidemark.cli.cluster.NodeProcess;
import io.tidemark.cli.terminal.TemporaryDirectory;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;

/**
 * The node processes of one system in one directory. None outlives this process unless that is killed outright, and the
 * directory is removed at the end.
 */
final class NodeProcesses implements AutoCloseable {
    private static final Duration STOP_LIMIT = Duration.ofSeconds(30);

    private final Path directory;
    private final IntFunction<List<String>> prefixes;
    private final SortedMap<Integer, NodeProcess> running = new TreeMap<>();
    private final Thread hook = new Thread(this::killAll, "end-nodes");

    NodeProcesses(Path directory) throws IOException {
        this(directory, nodeId -> List.of());
    }

    NodeProcesses(Path directory, List<Machine> machines) throws IOException {
        this(directory, nodeId -> machines.get(nodeId - 1).prefix());
    }

    private NodeProcesses(Path directory, IntFunction<List<String>> prefixes) throws IOException {
        this.prefixes = prefixes;
        this.directory = Files.createDirectories(directory);
        Runtime.getRuntime().addShutdownHook(hook);
    }

    Path directory() {
        return directory;
    }

    /** The directory of a node. */
    Path directory(int nodeId) throws IOException {
        return Files.createDirectories(directory.resolve("node-" + nodeId));
    }

    /** Starts a node; its output goes to {@code output.log} in its directory. */
    synchronized void start(int nodeId, List<String> command, Map<String, String> environment) throws IOException {
        List<String> words = new ArrayList<>(prefixes.apply(nodeId));
        words.addAll(command);
        // Not NodeLaunch.process: Kafka must not get Tidemark's environment, and a distribution's script sets its own.
        ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
        builder.directory(directory(nodeId).toFile());
        builder.environment().putAll(environment);
        File log = directory(nodeId).resolve("output.log").toFile();
        builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log));
        running.put(nodeId, NodeProcess.start(builder));
    }

    /** Starts a Tidemark node through the launcher of a distribution, as an operator would. */
    void startTidemark(int nodeId, Path home, Path config, List<String> jvmOptions) throws IOException {
        start(
                nodeId,
                List.of(
                        "bash",
                        home.resolve("tidemark").toString(),
                        "server",
                        "--config",
                        config.toString(),
                        "--until-input-ends"),
                Map.of(
                        "JAVA_HOME",
                        System.getProperty("java.home"),
                        "TIDEMARK_JVM_OPTIONS",
                        temporaryFiles(nodeId) + " " + String.join(" ", jvmOptions)));
    }

    /** The JVM option that keeps a node's temporary files in its directory, since a killed JVM does not delete them. */
    String temporaryFiles(int nodeId) throws IOException {
        return "-Djava.io.tmpdir=" + directory(nodeId).toAbsolutePath();
    }

    synchronized boolean isRunning(int nodeId) {
        NodeProcess process = running.get(nodeId);
        // The handle notices an exit before the Process does.
        return process != null && process.handle().isAlive();
    }

    /** Runs a command to its end. */
    static void run(List<String> command, Path log) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        if (process.waitFor() != 0) {
            throw new IOException(command.get(0) + " failed, see " + log);
        }
    }

    synchronized ProcessHandle node(int nodeId) {
        NodeProcess process = running.get(nodeId);
        if (process == null) {
            throw new IllegalStateException("node " + nodeId + " does not run");
        }
        return process.handle();
    }

    synchronized List<ProcessHandle> alive() {
        return running.values().stream()
                .filter(NodeProcess::isAlive)
                .map(NodeProcess::handle)
                .toList();
    }

    /** Fails if a node has exited unexpectedly, which would invalidate the comparison. */
    synchronized void requireAlive() {
        running.forEach((nodeId, process) -> {
            if (!process.isAlive()) {
                throw new IllegalStateException("node " + nodeId + " has ended, see "
                        + directory.resolve("node-" + nodeId).resolve("output.log"));
            }
        });
    }

    /** Stops all gracefully; those that do not leave in time are killed. */
    synchronized void stopAll() throws InterruptedException {
        NodeProcess.stopAll(running.values(), STOP_LIMIT);
        running.clear();
        if (Thread.interrupted()) {
            throw new InterruptedException("interrupted while the nodes were stopping");
        }
    }

    private synchronized void killAll() {
        running.values().forEach(NodeProcess::kill);
    }

    @Override
    public void close() {
        try {
            stopAll();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        TemporaryDirectory.delete(directory);
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The process is ending: the hook finds nothing left to do.
            return;
        }
    }
}
