// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulator.simulation.clients.SimArchiver;
import io.tidemark.simulator.simulation.cluster.SimNetwork;
import io.tidemark.simulator.simulation.cluster.SimulationConfig;
import io.tidemark.simulator.simulation.faults.Fault;
import io.tidemark.simulator.simulation.faults.FaultPlan;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TransferSimulationTest {
    @Test
    void completenessHoldsWhileLeadershipMovesBetweenSkewedClocks() {
        FaultPlan plan = new FaultPlan(Stream.of(
                        "1500 CLOCK_JUMP 0 3 0",
                        "1500 CLOCK_JUMP 1 -3 0",
                        "3000 LEAD 0 0 1000",
                        "4500 LEAD 0 0 1000",
                        "6000 LEAD 0 0 1000",
                        "7500 LEAD 0 0 1000")
                .map(Fault::parse)
                .toList());
        SimulationConfig config = new SimulationConfig(
                3, 1, 1, 2, false, false, 2_000, 900, 5_000, -1, -1, 9_000, 0, 64, false, false, false, false);
        Simulation.Outcome outcome = Simulation.observe(Simulation.TRANSFER_EVERY, config, plan, stage -> {
            var unused = new SimArchiver(stage, SimNetwork.FIRST_CLIENT + 70, "topic0", true);
        });
        assertThat(outcome.violation()).isNull();
        assertThat(outcome.coverage())
                .containsKeys(
                        "election: preferred replica",
                        "idle partition reported complete",
                        "import committed",
                        "end sealed");
    }
}
