// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulator.simulation.cluster.SimBroker;
import org.junit.jupiter.api.Test;

class CutOffSimulationTest {
    @Test
    void aLeaderThatHearsNobodySendsItsClientsAway() {
        assertThat(Scenario.run(config -> config.partitions() == 2, "2000 ISOLATE 0 0 7000", "2000 ISOLATE 1 0 7000"))
                .containsKey(SimBroker.WITHDRAWN);
    }
}
