// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.tier;

import io.tidemark.chaos.runner.RealRuns;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("full")
class TierChaosTest {
    @Test
    @Timeout(900)
    void everyRecordIsReadAfterEachKindOfFault() throws IOException {
        RealRuns.assertPasses(new TierChaos(), "--seed=1");
    }
}
