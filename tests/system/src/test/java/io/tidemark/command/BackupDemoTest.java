// SPDX-License-Identifier: Apache-2.0
package io.tidemark.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Timeout(240)
class BackupDemoTest {
    @Test
    void provesTheRestoreAndLeavesNothingBehind(@TempDir Path directory) throws IOException {
        Path temporary = Files.createDirectories(directory.resolve("tmp"));

        Distribution.Ended demo = Distribution.built()
                .run(
                        directory,
                        Map.of("TIDEMARK_JVM_OPTIONS", "-Djava.io.tmpdir=" + temporary),
                        List.of("demo", "--scenario", "backup", "--pace", "0"));

        assertThat(demo.exitCode()).as(demo.out() + demo.err()).isZero();
        assertThat(demo.out()).contains("42,050 records, SHA-256", "PROVEN");
        assertThat(temporary).isEmptyDirectory();
    }
}
