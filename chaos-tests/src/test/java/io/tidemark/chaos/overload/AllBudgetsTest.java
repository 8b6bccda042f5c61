// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** All budgets of a real node full at once, in each memory profile. */
@Tag("full")
@Tag("exclusive")
@Timeout(600)
class AllBudgetsTest {
    @ParameterizedTest
    @EnumSource
    void theNodeLivesRefusesClearlyAndRecovers(OverloadRun.Profile profile, @TempDir Path directory)
            throws IOException {
        Path home = Path.of(System.getProperty("tidemark.home"));
        try (OverloadRun run = new OverloadRun(home, directory, AllBudgets.LOAD.nodeCount(), profile)) {
            assertThat(run.apply(AllBudgets.LOAD, new Scale(1, 1)).failures()).isEmpty();
        }
    }
}
