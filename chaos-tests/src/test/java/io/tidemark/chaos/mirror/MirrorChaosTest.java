// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.mirror;

import io.tidemark.chaos.runner.RealRuns;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("full")
class MirrorChaosTest {
    @Test
    @Timeout(900)
    void theTargetStaysAPrefixUnderEveryKindOfFault() throws IOException {
        RealRuns.assertPasses(new MirrorChaos(), "--rounds=5", "--seed=1");
    }
}
