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
class TwoSitesDemoTest {
    @Test
    void provesTheBalancesWithoutASiteAndLeavesNothingBehind(@TempDir Path directory) throws IOException {
        Path temporary = Files.createDirectories(directory.resolve("tmp"));

        Distribution.Ended demo = Distribution.built()
                .run(
                        directory,
                        Map.of("TIDEMARK_JVM_OPTIONS", "-Djava.io.tmpdir=" + temporary),
                        List.of("demo", "--scenario", "two-sites"));

        assertThat(demo.exitCode()).as(demo.out() + demo.err()).isZero();
        assertThat(demo.out().lines().filter(line -> line.contains("add up to 60,000,000 of 60,000,000")))
                .hasSize(2);
        assertThat(demo.out()).contains("has lost site east");
        assertThat(temporary).isEmptyDirectory();
    }
}
