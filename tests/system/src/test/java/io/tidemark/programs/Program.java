// SPDX-License-Identifier: Apache-2.0
package io.tidemark.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.command.Polling;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;
import org.awaitility.core.ThrowingRunnable;

/** A child process. A failed wait reports the end of its output. */
final class Program implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Duration PAUSE = Duration.ofMillis(250);
    private static final int REPORTED_CHARS = 12_000;

    private final Path output;
    private final Process process;

    Program(Path directory, List<String> command) throws IOException {
        output = Files.createTempFile(directory, "output", ".txt");
        process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    /** Repeats a check until it throws nothing. The program must keep running meanwhile. */
    void await(ThrowingRunnable check) throws IOException {
        try {
            Polling.await()
                    .atMost(LIMIT)
                    .pollInterval(PAUSE)
                    .ignoreExceptions()
                    .failFast("the program exited", () -> !process.isAlive())
                    .untilAsserted(check);
        } catch (ConditionTimeoutException | TerminalFailureException failure) {
            throw new AssertionError("the program's output:\n" + tail(), failure);
        }
    }

    /** Waits for exit code 0. */
    void finish() throws IOException, InterruptedException {
        try {
            awaitExit();
            assertThat(process.exitValue()).as("%s", tail()).isZero();
        } finally {
            close();
        }
    }

    /** Sends SIGTERM and waits for the graceful shutdown. */
    void stop() throws IOException, InterruptedException {
        process.destroy();
        awaitExit();
    }

    private void awaitExit() throws IOException, InterruptedException {
        boolean exited = process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS);
        assertThat(exited).as("the program exited; its output:%n%s", tail()).isTrue();
    }

    /** Standard output and standard error so far. */
    String output() throws IOException {
        return new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
    }

    private String tail() throws IOException {
        String all = output();
        return all.substring(Math.max(0, all.length() - REPORTED_CHARS));
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }
}
