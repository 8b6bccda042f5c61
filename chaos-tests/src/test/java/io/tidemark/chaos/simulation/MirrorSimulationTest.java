// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class MirrorSimulationTest {
    @Test
    void aMirrorKeepsItsInvariantsUnderFaultsOnBothClustersAndTheLink() {
        List<String> lines = new ArrayList<>();

        boolean passed =
                MirrorSimulation.campaign(1, Boolean.getBoolean("tidemark.full") ? 200 : 3, 0, false, lines::add);

        assertThat(passed).as("%s", lines).isTrue();
        assertThat(String.join("\n", lines))
                .contains(
                        "compared with its source", "group offset clamped", "SOURCE_UNAVAILABLE", "TARGET_UNAVAILABLE");
    }

    @Test
    @Tag("full")
    void aSeedRepeatsExactly() {
        assertThat(MirrorSimulation.run(1, false)).isEqualTo(MirrorSimulation.run(1, false));
    }
}
