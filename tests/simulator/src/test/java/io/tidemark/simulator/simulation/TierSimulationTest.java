// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tiered topics under the common fault schedule. */
class TierSimulationTest {
    @Tag("full")
    @Test
    void equalSeedsGiveEqualRuns() {
        Simulation.Outcome outcome = TierSimulation.run(3, false, false, false);

        assertThat(outcome.violation()).isNull();
        assertThat(outcome.coverage()).containsKey("tier root committed");
        assertThat(TierSimulation.run(3, false, false, false).hash()).isEqualTo(outcome.hash());
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyInvariantHolds(boolean transactions) {
        List<String> report = new ArrayList<>();

        boolean passed = TierSimulation.campaign(1, transactions ? 8 : 20, 0, false, transactions, report::add);

        assertThat(passed).as("%s", report).isTrue();
    }

    @Tag("full")
    @Test
    void aLeaderTakesOverAnUploadOfRecordsThatItsDiskLacks() {
        assertThat(TierSimulation.run(192182007, false, true, false).violation())
                .isNull();
    }

    @Tag("full")
    @Test
    void aDelayedRequestToOpenTheTierDoesNotLowerTheLogStart() {
        assertThat(TierSimulation.run(1029928990, false, true, false).violation())
                .isNull();
    }

    @Tag("full")
    @Test
    void theRestOfARootThatWasTakenInPartStaysUntilTheNextUpload() {
        RareCases.assertHandled("tier root taken in part", 103, seed -> TierSimulation.run(seed, false, true, false));
    }

    @Tag("full")
    @Test
    void aPowerLossTakesNoMarkerThatCompactionHasApplied() {
        assertThat(TierSimulation.run(192182500, false, true, false).violation())
                .isNull();
    }
}
