// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload;

import io.netty.util.ResourceLeakDetector;
import io.tidemark.chaos.runner.RealRuns;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** All budgets of a real node full at once, in each memory profile. */
@Tag("full")
@Tag("exclusive")
@Timeout(600)
class AllBudgetsTest {
    private final ResourceLeakDetector.Level leakDetection = ResourceLeakDetector.getLevel();

    /** A stack trace for each buffer of the load's many thousand calls fills this JVM's heap. The node is another process. */
    @BeforeEach
    void stopTrackingBuffers() {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
    }

    @AfterEach
    void trackBuffersAgain() {
        ResourceLeakDetector.setLevel(leakDetection);
    }

    @ParameterizedTest
    @EnumSource
    void theNodeLivesRefusesClearlyAndRecovers(OverloadRun.Profile profile) throws IOException {
        RealRuns.assertPasses(new Overload(), "--load=" + AllBudgets.LOAD.name(), "--profile=" + profile);
    }
}
