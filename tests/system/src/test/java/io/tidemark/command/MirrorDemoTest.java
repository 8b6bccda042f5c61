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
@Timeout(400)
class MirrorDemoTest {
    /** The demo starts nine processes. It reports a stall itself after two minutes, and must get that far. */
    private static final int LIMIT_SECONDS = 380;

    @Test
    void accountsForEveryRecordOfARunningApplicationAndLeavesNothingBehind(@TempDir Path directory) throws IOException {
        Path temporary = Files.createDirectories(directory.resolve("tmp"));

        Distribution.Ended demo = Distribution.built()
                .run(
                        directory,
                        Map.of("TIDEMARK_JVM_OPTIONS", "-Djava.io.tmpdir=" + temporary),
                        List.of("demo", "--scenario", "mirror"),
                        LIMIT_SECONDS);

        assertThat(demo.exitCode()).as(demo.out() + demo.err()).isZero();
        assertThat(demo.out()).contains("PASSED: without a restart");
        assertThat(temporary).isEmptyDirectory();
    }
}
