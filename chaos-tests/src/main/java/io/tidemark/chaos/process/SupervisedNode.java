// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.process;

import io.tidemark.cli.cluster.NodeLaunch;
import io.tidemark.cli.cluster.NodeProcess;
import io.tidemark.cli.terminal.Home;
import io.tidemark.cli.terminal.JavaCommandLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One node across restarts, and whether it may exit. It exits with the harness. Only its queries are thread-safe. */
final class SupervisedNode {
    private final NodePlan node;
    private final List<String> command;
    private volatile @Nullable NodeProcess process;
    private volatile boolean isEndExpected = true;

    SupervisedNode(NodePlan node, List<String> command) {
        this.node = node;
        this.command = List.copyOf(command);
    }

    /** Starts the node. Returns false if it is already running. */
    boolean start() throws IOException {
        if (isAlive()) {
            return false;
        }
        process = NodeProcess.start(NodeLaunch.process(command, node.directory(), node.logFile()));
        isEndExpected = false;
        return true;
    }

    /** Whether the node is currently allowed to exit by itself. */
    void expectEnd(boolean may) {
        isEndExpected = may;
    }

    boolean isAlive() {
        NodeProcess current = process;
        return current != null && current.isAlive();
    }

    /** Whether the node exited by itself. */
    boolean hasEndedByItself() {
        return !isEndExpected && !isAlive();
    }

    long pid() {
        NodeProcess current = process;
        return current == null ? -1 : current.pid();
    }

    /**
     * The kernel's state letter for the process: R or S while it runs, T while it is stopped, and empty once it has
     * exited.
     */
    String state() throws IOException {
        try {
            String stat = Files.readString(Path.of("/proc", String.valueOf(pid()), "stat"));
            return stat.substring(stat.lastIndexOf(')') + 2, stat.lastIndexOf(')') + 3);
        } catch (NoSuchFileException e) {
            return "";
        }
    }

    /** Records that the harness is about to stop the node, and returns its process if that is running. */
    Optional<NodeProcess> toEnd() {
        isEndExpected = true;
        return Optional.ofNullable(process).filter(NodeProcess::isAlive);
    }

    void signal(String signal) throws IOException, InterruptedException {
        Objects.requireNonNull(process, "the node was never started").signal(signal);
    }

    /** The command line of a node. It has the small memory profile unless {@code jvmOptions} names an options file. */
    static List<String> command(Path home, Path configFile, List<String> jvmOptions) {
        JavaCommandLine java = NodeLaunch.jvm(new Home(home));
        if (jvmOptions.stream().noneMatch(option -> option.startsWith("@"))) {
            java.options("jvm-small.options");
        }
        classArchive(home).forEach(java::option);
        // A killed JVM does not delete the native libraries that it has unpacked.
        java.option("-Djava.io.tmpdir=" + configFile.toAbsolutePath().getParent());
        jvmOptions.forEach(java::option);
        return java.running("server", "--config", configFile.toString(), "--until-input-ends");
    }

    /** Options for the launcher's class archive, if it has made one. A JVM ignores an archive that does not match. */
    private static List<String> classArchive(Path home) {
        try (Stream<Path> files = Files.find(home.resolve("cds"), 2, (file, unused) -> file.endsWith("node.jsa"))) {
            return files.findFirst()
                    .map(archive ->
                            List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:cds=off", "-Xlog:cds+dynamic=off"))
                    .orElse(List.of());
        } catch (IOException noArchives) {
            return List.of();
        }
    }
}
