// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulator.simulation.switches.SwitchRun;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("scaled")
class SwitchSimulationTest {

    @Test
    @Timeout(600)
    void anIncrementalFailbackAndTheSwitchoverBackKeepRecordsAndOffsets() {
        Simulation.Outcome outcome = SwitchSimulation.run(5, false);

        assertThat(outcome.violation()).isNull();
        assertThat(outcome.coverage())
                .containsKeys(
                        "switch redirects a client",
                        "switch keeps unmirrored records",
                        "switch truncates the old source");
    }

    @Test
    @Tag("full")
    @Timeout(600)
    void everyScriptSurvivesACrashOfEitherSideAtEveryStep() {
        List<String> lines = new ArrayList<>();

        // Both rounds crash at every request, each on the side that the other spares.
        boolean passed = SwitchSimulation.campaign(2L * SwitchRun.SCRIPTS, SwitchRun.SCRIPTS, 0, lines::add)
                && SwitchSimulation.campaign(5L * SwitchRun.SCRIPTS, SwitchRun.SCRIPTS, 0, lines::add);

        assertThat(passed).as("%s", lines).isTrue();
        for (String step : List.of("START", "DRAIN", "UNFENCE", "PROMOTE", "FENCE", "WATCH", "REVERSE", "FINISH")) {
            assertThat(String.join("\n", lines))
                    .contains("crashes the source at " + step, "crashes the target at " + step);
        }
    }

    @Test
    @Tag("full")
    @Timeout(600)
    void everyScriptSurvivesFaultsOfTheNetworksAndQuorums() {
        List<String> lines = new ArrayList<>();

        boolean passed = SwitchSimulation.campaign(3L * SwitchRun.SCRIPTS, 2L * SwitchRun.SCRIPTS, 0, lines::add);

        assertThat(passed).as("%s", lines).isTrue();
    }

    @Test
    @Tag("full")
    void aGroupWhoseLastCommitGotNoResponseHasCaughtUp() {
        assertThat(SwitchSimulation.run(1002, false).violation()).isNull();
    }

    @Test
    @Tag("full")
    void aSeedRepeatsExactly() {
        assertThat(SwitchSimulation.run(12, false)).isEqualTo(SwitchSimulation.run(12, false));
    }
}
