// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Broker 1 falls out of sync. Then the rack of brokers 0 and 2 loses its power. */
class RackPowerSimulationTest {
    @Test
    void theReplicaInTheOtherRackIsElectedWithoutLoss() {
        assertThat(Scenario.run(
                        config -> config.minIsr() == 2 && !config.unclean() && !config.flushed(),
                        "1200 CONFIG -1 31 0",
                        "3000 ISOLATE 1 0 3500",
                        "6000 POWER_RACK 0 0 3000"))
                .containsKeys("config min.insync.racks", "election: eligible leader replica")
                .doesNotContainKeys(
                        "election: unclean",
                        "election: last known leader",
                        "election: longest log of those that report");
    }
}
