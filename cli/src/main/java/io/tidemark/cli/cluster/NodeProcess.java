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
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The process of a local node. A file records its id and start time, so that a later process with the same id is not
 * mistaken for it. Thread-safe.
 */
final class NodeProcess {
    /** Place of a process's birth among what follows its name in Linux' {@code /proc/PID/stat}, in ticks since the boot. */
    private static final int LINUX_BIRTH = 20;

    private static final String UNKNOWN = "unknown";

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

    /** Starts a node with its output appended to its log file. */
    static NodeProcess start(LocalNode node, NodeCommandLine commandLine) throws IOException {
        ProcessBuilder builder = NodeLaunch.process(commandLine.of(node), node.directory(), node.logFile());
        if (commandLine.isDetached()) {
            builder.redirectInput(Path.of("/dev/null").toFile());
        }
        Process child = builder.start();
        NodeProcess process = new NodeProcess(child.toHandle(), child);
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
                    .filter(ProcessHandle::isAlive)
                    .filter(handle -> !birth.equals(UNKNOWN) && birth.equals(birthOf(handle)))
                    .map(handle -> new NodeProcess(handle, null));
        } catch (IOException | NumberFormatException | IndexOutOfBoundsException e) {
            throw CommandException.failed(
                    node.processFile() + " is corrupt: stop node " + node.nodeId() + " manually and delete that file");
        }
    }

    long pid() {
        return handle.pid();
    }

    /**
     * On Linux the JDK derives the start instant from the wall clock as it is now, so a step of that clock changes it, such as after
     * a sleep of the machine. Ticks since the boot do not change.
     */
    private static String birthOf(ProcessHandle handle) {
        String stat;
        try {
            stat = Files.readString(Path.of("/proc", String.valueOf(handle.pid()), "stat"));
        } catch (IOException absent) {
            return handle.info().startInstant().map(Instant::toString).orElse(UNKNOWN);
        }
        // The name before may hold blanks and brackets.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 1).split(" ", -1);
        return BootId.current() + "+" + fields[LINUX_BIRTH];
    }

    /** Ends it as {@code kill -9} does, without any chance to write or say anything. */
    void kill() {
        handle.destroyForcibly();
    }

    /** Asks it to leave gracefully. */
    void terminate() {
        handle.destroy();
    }

    /** Sends any signal by number or name. */
    void signal(String signal) throws IOException, InterruptedException {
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

    boolean isAlive() {
        return handle.isAlive();
    }

    /** Whether it has ended within a time. */
    boolean hasEndedWithin(Duration limit) {
        try {
            if (child != null) {
                return child.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
            }
            handle.onExit().get(limit.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return !handle.isAlive();
        }
    }
}
