// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class MirrorSimulationTest {
    @Test
    @Timeout(600)
    void aMirrorKeepsItsInvariantsUnderFaultsOnBothClustersAndTheLink() {
        boolean full = Boolean.getBoolean("tidemark.full");
        List<String> lines = new ArrayList<>();

        boolean passed = MirrorSimulation.campaign(1, full ? 40 : 1, 0, false, false, lines::add);

        assertThat(passed).as("%s", lines).isTrue();
        assertThat(String.join("\n", lines)).contains("COPYING", "group offset");
        if (full) {
            assertThat(String.join("\n", lines))
                    .contains(
                            "compared with its source",
                            "clamped",
                            "overtaken",
                            "SOURCE_TRUNCATED",
                            "SOURCE_UNAVAILABLE",
                            "TARGET_UNAVAILABLE");
        }
    }

    @Test
    @Tag("full")
    @Timeout(600)
    void aMirrorHoldsOnlyCommittedRecordsAndItsCutWholeTransactions() {
        List<String> lines = new ArrayList<>();

        boolean passed = MirrorSimulation.campaign(1, 10, 0, false, true, lines::add);

        assertThat(passed).as("%s", lines).isTrue();
        assertThat(String.join("\n", lines)).contains("cut holds a transaction");
    }

    @Test
    @Tag("full")
    void aSeedRepeatsExactly() {
        assertThat(MirrorSimulation.run(1, false, false)).isEqualTo(MirrorSimulation.run(1, false, false));
    }
}
