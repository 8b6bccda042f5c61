// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cluster;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.engine.log.BootId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One run of a node's process, for local clusters, demos, chaos tests and benchmarks. For a local cluster, a file records the
 * process id and start time, so that a later process with the same id is not mistaken for it. Thread-safe.
 */
public final class NodeProcess {
    // Places among the fields that follow a process's name in /proc/PID/stat. Its birth is in ticks since the boot.
    private static final int LINUX_STATE = 1;
    private static final int LINUX_THREADS = 18;
    private static final int LINUX_BIRTH = 20;

    private static final long POLL_MS = 10;

    private static final String UNKNOWN = "unknown";
    private static final Duration KILL_LIMIT = Duration.ofSeconds(10);

    /** The exit code of a JVM that has run its shutdown hooks after SIGTERM. */
    private static final int TERMINATED = 128 + 15;

    private final ProcessHandle handle;
    /**
     * Referenced so that garbage collection does not close the child's standard input, which would stop an attached
     * node.
     */
    private final @Nullable Process child;

    private NodeProcess(ProcessHandle handle, @Nullable Process child) {
        this.handle = handle;
        this.child = child;
    }

    /** Starts a process, usually one of {@link NodeLaunch#process}. Keep the result referenced while the node runs. */
    public static NodeProcess start(ProcessBuilder builder) throws IOException {
        Process child = builder.start();
        return new NodeProcess(child.toHandle(), child);
    }

    /** Starts a node with its output appended to its log file. */
    static NodeProcess start(LocalNode node, NodeCommandLine commandLine) throws IOException {
        ProcessBuilder builder = NodeLaunch.process(commandLine.of(node), node.directory(), node.logFile());
        if (commandLine.isDetached()) {
            builder.redirectInput(Path.of("/dev/null").toFile());
        }
        NodeProcess process = start(builder);
        Files.writeString(node.processFile(), process.pid() + "\n" + birthOf(process.handle) + "\n");
        return process;
    }

    /** The node's process if it runs. */
    static Optional<NodeProcess> find(LocalNode node) {
        if (!Files.exists(node.processFile())) {
            return Optional.empty();
        }
        try {
            List<String> lines = Files.readAllLines(node.processFile());
            String birth = lines.get(1);
            return ProcessHandle.of(Long.parseLong(lines.get(0)))
                    .filter(handle -> !birth.equals(UNKNOWN) && birth.equals(birthOf(handle)))
                    .map(handle -> new NodeProcess(handle, null))
                    .filter(NodeProcess::isAlive);
        } catch (IOException | NumberFormatException | IndexOutOfBoundsException e) {
            throw CommandException.failed(
                    node.processFile() + " is corrupt: stop node " + node.nodeId() + " manually and delete that file");
        }
    }

    /** The operating system's view of the process. */
    public ProcessHandle handle() {
        return handle;
    }

    /** The process id. */
    public long pid() {
        return handle.pid();
    }

    /**
     * On Linux the JDK derives the start instant from the wall clock as it is now, so a step of that clock changes it, such as after
     * a sleep of the machine. Ticks since the boot do not change.
     */
    private static String birthOf(ProcessHandle handle) {
        return statOf(handle)
                .map(fields -> BootId.current() + "+" + fields[LINUX_BIRTH])
                .or(() -> handle.info().startInstant().map(Instant::toString))
                .orElse(UNKNOWN);
    }

    private static Optional<String[]> statOf(ProcessHandle handle) {
        try {
            String stat = Files.readString(Path.of("/proc", String.valueOf(handle.pid()), "stat"));
            // The name before may hold blanks and brackets.
            return Optional.of(stat.substring(stat.lastIndexOf(')') + 1).split(" ", -1));
        } catch (IOException absent) {
            return Optional.empty();
        }
    }

    /** The JDK calls a process alive until it is reaped, which the first process of a container does late or never. */
    private boolean isZombie() {
        return statOf(handle)
                .filter(fields -> fields[LINUX_STATE].equals("Z") && fields[LINUX_THREADS].equals("1"))
                .isPresent();
    }

    /** Sends SIGKILL and returns at once. */
    public void kill() {
        handle.destroyForcibly();
    }

    /**
     * Sends SIGKILL to all at once, and returns when they have exited.
     *
     * @throws IllegalStateException if one does not exit
     */
    public static void killAll(Collection<NodeProcess> processes) {
        processes.forEach(NodeProcess::kill);
        for (NodeProcess process : processes) {
            if (!process.hasEndedWithin(KILL_LIMIT)) {
                throw new IllegalStateException("process " + process.pid() + " did not exit");
            }
        }
    }

    /** Sends SIGTERM to all at once, and kills those that still run after {@code limit}. Returns how many it killed. */
    public static int stopAll(Collection<NodeProcess> processes, Duration limit) {
        // Process.destroy would also close the standard input, which halts an attached node.
        processes.forEach(process -> process.handle.destroy());
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        int killed = 0;
        for (NodeProcess process : processes) {
            if (!process.hasEndedWithin(Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime())))) {
                process.kill();
                process.hasEndedWithin(KILL_LIMIT);
                killed++;
            }
        }
        return killed;
    }

    /** Whether it was started by this JVM and has exited with the code of a graceful shutdown. */
    public boolean hasExitedGracefully() {
        return child != null && !child.isAlive() && (child.exitValue() == 0 || child.exitValue() == TERMINATED);
    }

    /** Sends any signal by number or name. */
    public void signal(String signal) throws IOException, InterruptedException {
        Process shell = new ProcessBuilder(
                        "sh", "-c", "kill -s \"$0\" \"$1\"", signalName(signal), String.valueOf(pid()))
                .redirectErrorStream(true)
                .start();
        String said = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (shell.waitFor() != 0) {
            throw CommandException.failed(
                    "cannot send signal " + signal + " to process " + pid() + ": " + said.strip());
        }
    }

    private static String signalName(String signal) {
        return switch (signal) {
            case "1" -> "HUP";
            case "2" -> "INT";
            case "3" -> "QUIT";
            case "9" -> "KILL";
            case "15" -> "TERM";
            case "18" -> "CONT";
            case "19" -> "STOP";
            default -> signal.startsWith("SIG") ? signal.substring(3) : signal;
        };
    }

    /** Whether it runs, frozen or not. */
    public boolean isAlive() {
        return child == null ? !isZombie() && handle.isAlive() : child.isAlive();
    }

    private boolean hasEndedWithin(Duration limit) {
        try {
            if (child != null) {
                return child.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
            }
            long deadlineNanos = System.nanoTime() + limit.toNanos();
            while (isAlive() && System.nanoTime() - deadlineNanos < 0) {
                Thread.sleep(POLL_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return !isAlive();
    }
}
