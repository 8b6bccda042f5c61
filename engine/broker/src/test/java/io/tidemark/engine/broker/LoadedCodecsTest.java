// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.record.BatchBuilder;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.Compression;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** In a process of its own, because a JVM loads each native library once. */
@Timeout(60)
class LoadedCodecsTest {
    @Test
    void needNoFileAfterTheStartAndLeaveNoneBehind(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + Files.createDirectory(directory.resolve("temporary")),
                        "-cp",
                        System.getProperty("java.class.path"),
                        getClass().getName())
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
        NativeCodecs.load();
        Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
        Files.delete(temporary);
        Files.createFile(temporary);

        for (Compression codec : Compression.values()) {
            BatchBuilder batch = new BatchBuilder(codec);
            batch.append(0, null, new byte[10_000], List.of());
            assertThat(BatchRecords.of(batch.build(0, 0))).hasSize(1);
        }
    }
}
