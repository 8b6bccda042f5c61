// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NativeCodecsTest {
    private final Properties system = new Properties();

    @Test
    void usesTheDataDirectoryIfTheTemporaryOneIsUnusable(@TempDir Path data) throws IOException {
        Path own = Files.createDirectory(data.resolve("native"));
        Files.createFile(own.resolve("left-by-a-killed-process.so"));
        system.setProperty("java.io.tmpdir", data.resolve("missing").toString());
        system.setProperty("ZstdTempFolder", "chosen");

        NativeCodecs.prepare(system, data);

        assertThat(system)
                .containsEntry("org.xerial.snappy.tempdir", own.toString())
                .containsEntry("ZstdTempFolder", "chosen");
        assertThat(own).isEmptyDirectory();
    }

    @Test
    void changesNothingOtherwise(@TempDir Path data) {
        system.setProperty("java.io.tmpdir", data.toString());

        NativeCodecs.prepare(system, data);

        assertThat(system).hasSize(1);
        assertThat(data).isEmptyDirectory();
    }
}
