// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.drill;

import io.tidemark.cli.health.Findings;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.client.admin.Admin;
import io.tidemark.diagnostics.Diagnostics;
import io.tidemark.diagnostics.Finding;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The operator's shell commands that really stop and start a broker, since only they know what runs it. */
final class StopCommands {
    static final Duration TIMEOUT = Duration.ofMinutes(10);

    /** A signal ends this process after 30 seconds, and the start command must be running by then. */
    private static final Duration STOP_GRACE = Duration.ofSeconds(15);

    @Option(
            names = "--stop-command",
            paramLabel = "COMMAND",
            description =
                    "Really stop the broker with this shell command instead of silencing it, if 'broker can-stop' agrees. {id} stands for its id, and $$BROKER_HOST has its host.")
    private @Nullable String stop;

    @Option(
            names = "--start-command",
            paramLabel = "COMMAND",
            description =
                    "The shell command that starts it again. It also runs if the drill fails or is interrupted, but not if this process is killed.")
    private @Nullable String start;

    boolean isGiven() {
        if ((stop == null) != (start == null)) {
            throw CommandException.usage("--stop-command and --start-command need each other");
        }
        return stop != null;
    }

    /** Throws unless the node can stop without interrupting reads, writes or the quorum. */
    static void requireStoppable(Admin admin, DrillTarget target) {
        List<Finding> blockers = new Diagnostics(admin).stopBlockers(target.id());
        if (!blockers.isEmpty()) {
            throw DrillTarget.unsafe(
                    Findings.summaries(blockers), "wait until 'tidemark broker can-stop " + target.id() + "' passes");
        }
    }

    /** Does not wait, so that a slow stop is watched while it happens. */
    Process stop(DrillTarget target) {
        return launch(Objects.requireNonNull(stop), target);
    }

    /** Ends the stop command first, which could otherwise undo the start. Throws if either has failed. */
    void start(Process stopping, DrillTarget target) {
        boolean interrupted = Thread.interrupted();
        try {
            // The drill has already waited for the stop command, unless it was interrupted or has failed.
            String problems = problem("--stop-command", stopping, STOP_GRACE);
            problems += problem("--start-command", launch(Objects.requireNonNull(start), target), TIMEOUT);
            if (!problems.isEmpty()) {
                throw CommandException.failed(problems + "check that broker " + target.id() + " is running");
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** The host comes from the cluster, so it never becomes part of the command's text. Standard output stays the report's. */
    private static Process launch(String command, DrillTarget target) {
        ProcessBuilder shell = new ProcessBuilder(
                        "sh", "-c", "exec >&2 </dev/null\n" + command.replace("{id}", Integer.toString(target.id())))
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        shell.environment().put("BROKER_HOST", target.broker().getEndpoint().getHost());
        try {
            return shell.start();
        } catch (IOException e) {
            throw CommandException.failed("cannot run sh for broker " + target.id() + ": " + e.getMessage());
        }
    }

    private static String problem(String option, Process command, Duration timeout) {
        Process ended = command.onExit()
                .completeOnTimeout(command, timeout.toSeconds(), TimeUnit.SECONDS)
                .join();
        if (ended.isAlive()) {
            ended.descendants().forEach(ProcessHandle::destroy);
            ended.destroy();
            return option + " did not end in time, and was terminated; ";
        }
        return ended.exitValue() == 0 ? "" : option + " exited with " + ended.exitValue() + "; ";
    }
}
