// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.engine.log.DiskFullException;
import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.TestBatches;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import net.openhft.chronicle.core.io.BackgroundResourceReleaser;
import net.openhft.chronicle.core.io.IOTools;
import net.openhft.chronicle.queue.AppenderListener;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A log whose queue cannot map another block. */
@Timeout(200)
class OutOfMappingsTest {
    private static final int BLOCK_BYTES = 8 << 20;
    private static final int VALUE_BYTES = 4_000;

    @Test
    @Tag("full")
    void aProcessWithoutAddressSpaceRefusesRecords(@TempDir Path directory) throws Exception {
        List<String> command = new ArrayList<>(List.of("sh", "-c", "ulimit -v 4000000 && exec \"$@\"", "sh"));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(argument -> argument.startsWith("--add-") || argument.startsWith("-Dchronicle"))
                .forEach(command::add);
        command.addAll(List.of("-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(
                List.of("-cp", System.getProperty("java.class.path"), getClass().getName(), directory.toString()));
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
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

    public static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        for (String next : List.of("append", "crash")) {
            LogFiles files = new LogFiles(Files.createDirectory(directory.resolve(next)), LogConfig.DEFAULT);
            LogFiles.openQueue(files.log());
            append(files, VALUE_BYTES);
            fillBlockWithoutAddressSpace(files, directory.resolve("filler"));
            assertIntact(files, next);
        }
    }

    /** The queue calls its listener as the last step of a commit, when the file already holds the whole record. */
    @ParameterizedTest
    @CsvSource({"append,3", "crash,3", "close,3", "append,1024", "crash,1024"})
    void aRecordWhoseCommitFailsIsRefusedAndLeavesNoTrace(String next, int records, @TempDir Path directory)
            throws Exception {
        LogFiles files = new LogFiles(directory, LogConfig.DEFAULT);
        LogFiles.openQueue(files.log());
        files.fill(records);
        Object queue = files.log();
        for (String name : List.of("appender", "writer", "queue")) {
            queue = field(queue, name).get(queue);
        }
        AppenderListener failing = (wire, index) -> {
            throw new UncheckedIOException(new IOException("Map failed"));
        };
        field(queue, "appenderListener").set(queue, failing);

        assertThatThrownBy(() -> append(files, VALUE_BYTES)).isInstanceOf(DiskFullException.class);

        assertThat(files.log().logEndOffset()).isEqualTo(records);
        assertIntact(files, next);
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static void assertIntact(LogFiles files, String next) throws IOException {
        long end = files.log().logEndOffset();
        if (next.equals("crash")) {
            files.reopenAfterCrash();
        } else if (next.equals("close")) {
            files.reopenClean();
        }
        assertThat(files.opened().damaged()).as(files.opened().detail()).isFalse();
        assertThat(files.log().logEndOffset()).isEqualTo(end);
        files.assertSound();
        files.close();
    }

    private static void append(LogFiles files, int valueBytes) throws IOException {
        long end = files.log().logEndOffset();
        files.log().append(TestBatches.batch(end, 1, 0, 1000, valueBytes), end);
    }

    private static void fillBlockWithoutAddressSpace(LogFiles files, Path filler) throws IOException {
        BackgroundResourceReleaser.releasePendingResources();
        Deque<ByteBuffer> held = new ArrayDeque<>();
        try (RandomAccessFile file = new RandomAccessFile(filler.toFile(), "rw")) {
            file.setLength(BLOCK_BYTES / 2);
            try {
                while (true) {
                    held.add(file.getChannel().map(FileChannel.MapMode.READ_ONLY, 0, BLOCK_BYTES / 2));
                }
            } catch (IOException exhausted) {
                // The JVM needs a little for itself.
                IOTools.clean(held.remove());
            }
            assertThatThrownBy(() -> files.fill(BLOCK_BYTES / 1_000)).isInstanceOf(DiskFullException.class);
        } finally {
            held.forEach(IOTools::clean);
        }
    }
}
