// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** A process on the class path that {@code build/install-kafka} installs. */
public final class KafkaProgram implements AutoCloseable {
    private static final Path HOME = Path.of(
            System.getenv().getOrDefault("TEST_KAFKA_DIR", System.getProperty("user.home") + "/.cache/tidemark/kafka"));

    private final Path output;
    private final Process process;

    /** Starts a main class or source file in a directory. The command is split at spaces. */
    public KafkaProgram(Path directory, String command) throws IOException {
        this(HOME, directory, command);
    }

    /** The same on the class path of Connect and its connectors. */
    static KafkaProgram connect(Path directory, String command) throws IOException {
        return new KafkaProgram(HOME.resolve("connect"), directory, command);
    }

    private KafkaProgram(Path home, Path directory, String command) throws IOException {
        assumeTrue(Files.exists(home.resolve(".complete")), "run build/install-kafka");
        List<String> words = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx384m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + directory,
                "-Dlog4j2.configurationFile=" + home.resolve("log4j2.yaml"),
                "-cp",
                home + "/lib/*"));
        words.addAll(List.of(command.split(" ", -1)));
        output = Files.createTempFile(directory, "output", ".txt");
        process = new ProcessBuilder(words)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    /** Sends the input, waits for exit code 0 and returns the output. */
    public String finish(String input) throws IOException, InterruptedException {
        try (var stdin = process.outputWriter(StandardCharsets.UTF_8)) {
            stdin.write(input);
        }
        assertThat(process.waitFor()).as("%s", Files.readString(output)).isZero();
        return Files.readString(output);
    }

    /** Writes to standard input, and leaves it open. */
    public void send(String input) throws IOException {
        var stdin = process.outputWriter(StandardCharsets.UTF_8);
        stdin.write(input);
        stdin.flush();
    }

    /** Standard output and standard error so far. */
    public String output() throws IOException {
        return Files.readString(output);
    }

    /** Waits for a condition, and reports the output if the process exits or the test times out. */
    void await(Callable<Boolean> condition) throws Exception {
        try {
            DataClients.await(() -> !process.isAlive() || condition.call());
        } catch (InterruptedException timeout) {
            throw new AssertionError(Files.readString(output), timeout);
        }
        assertThat(process.isAlive()).as("%s", Files.readString(output)).isTrue();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
