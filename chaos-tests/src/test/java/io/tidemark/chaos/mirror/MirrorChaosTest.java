// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("full")
class MirrorChaosTest {
    @Test
    @Timeout(900)
    void theTargetStaysAPrefixUnderEveryKindOfFault(@TempDir Path directory) {
        int exitCode = new CommandLine(new MirrorChaos())
                .execute(
                        "--home",
                        System.getProperty("tidemark.home"),
                        "--dir",
                        directory.toString(),
                        "--rounds",
                        "5",
                        "--seed",
                        "1");

        assertThat(exitCode).isZero();
    }
}
