// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.gray;

import io.tidemark.chaos.runner.RealRuns;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class GrayFailoverTest {
    /** The bound only distinguishes a failover from the end of the fault; {@code chaos gray} measures the pause. */
    @Test
    void writesResumeDuringTheFaultWhenTheNodeAlsoLeadsTheQuorum() throws IOException {
        RealRuns.assertPasses(
                new GrayFailover(),
                "--faults=HALF_OPEN,HUNG_WRITE",
                "--victims=CONTROLLER",
                "--seconds=25",
                "--bound-ms=24000");
    }
}
