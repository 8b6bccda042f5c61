// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** One {@code tidemark backup} command with a 256 MiB heap. It fails if that is not enough. */
public final class BackupProcess implements AutoCloseable {
    private final long startNanos = System.nanoTime();
    private final Process process;

    /** The command's output and its run time, including the start of the JVM. */
    public record Finished(JsonObject json, double seconds) {}

    /** Starts the command. */
    public BackupProcess(LogSystem cluster, Path repository, String... arguments) throws IOException {
        List<String> words = new ArrayList<>(List.of("backup"));
        words.addAll(List.of(arguments));
        words.addAll(List.of("--repo", repository.toString(), "-o", "json"));
        ProcessBuilder builder =
                new ProcessBuilder(cluster.commandLine(words)).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().remove("TIDEMARK_BACKUP_PASSPHRASE");
        builder.environment().merge("TIDEMARK_JVM_OPTIONS", " -Xmx256m -XX:+ExitOnOutOfMemoryError", String::concat);
        process = builder.start();
    }

    /** Runs the command to its end. */
    public static Finished run(LogSystem cluster, Path repository, String... arguments)
            throws IOException, InterruptedException {
        try (BackupProcess command = new BackupProcess(cluster, repository, arguments)) {
            String output = new String(command.process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (command.process.waitFor() != 0) {
                throw new IOException(
                        "backup " + arguments[0] + " exited with " + command.process.exitValue() + ": " + output);
            }
            return new Finished(
                    JsonParser.parseString(output).getAsJsonObject(), (System.nanoTime() - command.startNanos) / 1e9);
        }
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
