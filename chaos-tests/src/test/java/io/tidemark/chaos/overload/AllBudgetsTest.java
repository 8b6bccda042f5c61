// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload;

import io.tidemark.chaos.runner.internal.RealRuns;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** All budgets of a real node full at once, in each memory profile. */
@Tag("full")
@Tag("exclusive")
@Timeout(600)
class AllBudgetsTest {
    @ParameterizedTest
    @EnumSource
    void theNodeLivesRefusesClearlyAndRecovers(OverloadRun.Profile profile) throws IOException {
        RealRuns.assertPasses(new Overload(), "--load=" + AllBudgets.LOAD.name(), "--profile=" + profile);
    }
}
