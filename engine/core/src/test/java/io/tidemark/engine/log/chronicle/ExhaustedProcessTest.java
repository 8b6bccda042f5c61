// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.LogFailedException;
import io.tidemark.engine.log.TestBatches;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A log in a process that really has only a few file descriptors left. */
@Tag("full")
@Timeout(200)
class ExhaustedProcessTest {
    private static final int FREE_MAX = 14;

    @Test
    void everyChangeIsDoneOrRefusedAndTheLogStaysIntact(@TempDir Path directory) throws Exception {
        List<String> command = new ArrayList<>(List.of("sh", "-c", "ulimit -n 600 && exec \"$@\"", "sh"));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(argument -> argument.startsWith("--add-"))
                .forEach(command::add);
        command.addAll(List.of("-Xmx128m", "-XX:TieredStopAtLevel=1", "-cp", classPathOfJars(directory)));
        command.addAll(List.of(getClass().getName(), directory.resolve("logs").toString()));
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            int exitCode = process.waitFor();
            assertThat(exitCode).as(Files.readString(output)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    /** A node loads its classes from open jars. Each class in a directory would need a descriptor. */
    private static String classPathOfJars(Path directory) {
        ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
        List<String> jars = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!entry.isEmpty() && Files.isDirectory(Path.of(entry))) {
                String jar = directory.resolve(jars.size() + ".jar").toString();
                assertThat(tool.run(System.out, System.err, "-c", "-0", "-f", jar, "-C", entry, "."))
                        .isZero();
                jars.add(jar);
            } else {
                jars.add(entry);
            }
        }
        return String.join(File.pathSeparator, jars);
    }

    @FunctionalInterface
    private interface Step {
        void run() throws IOException;
    }

    public static void main(String[] arguments) throws IOException {
        LogFiles files = new LogFiles(Path.of(arguments[0]));
        List<Step> steps = List.of(
                () -> append(files, 100),
                () -> append(files, 19_000),
                () -> files.log().flush(),
                () -> files.log().truncateTo(files.log().logEndOffset() - 1, 0),
                () -> files.log().trimTo(files.log().logEndOffset() - 5),
                () -> files.log().rest());
        files.fill(50);
        int refused = 0;
        // The first round has plenty, and opens the jars.
        for (int free = FREE_MAX + 1; free >= 0; free--) {
            for (Step step : steps) {
                for (boolean isIdle : List.of(false, true)) {
                    files.fill(2);
                    if (isIdle) {
                        files.log().rest();
                    }
                    refused += isRefused(files, step, free > FREE_MAX ? Integer.MAX_VALUE : free) ? 1 : 0;
                }
            }
            files.reopenAfterCrash();
            assertThat(files.opened().damaged()).as(files.opened().detail()).isFalse();
        }
        assertThat(refused).isPositive();
        files.assertSound();
        files.close();
    }

    private static void append(LogFiles files, int valueBytes) throws IOException {
        long end = files.log().logEndOffset();
        files.log().append(TestBatches.batch(end, 1, 0, 1000, valueBytes), end);
    }

    private static boolean isRefused(LogFiles files, Step step, int free) throws IOException {
        long end = files.log().logEndOffset();
        Deque<FileChannel> held = takeAllDescriptors();
        release(held, free);
        try {
            step.run();
            return false;
        } catch (IOException refusal) {
            release(held, Integer.MAX_VALUE);
            assertThat(refusal).isNotInstanceOf(LogFailedException.class);
            assertThat(files.log().logEndOffset()).isEqualTo(end);
            step.run();
            return true;
        } finally {
            release(held, Integer.MAX_VALUE);
        }
    }

    private static Deque<FileChannel> takeAllDescriptors() {
        Deque<FileChannel> held = new ArrayDeque<>();
        try {
            while (true) {
                held.add(FileChannel.open(Path.of("/dev/null")));
            }
        } catch (IOException exhausted) {
            return held;
        }
    }

    private static void release(Deque<FileChannel> held, int count) throws IOException {
        for (int i = 0; i < count && !held.isEmpty(); i++) {
            held.remove().close();
        }
    }
}
