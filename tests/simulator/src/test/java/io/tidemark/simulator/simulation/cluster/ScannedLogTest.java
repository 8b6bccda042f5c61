// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.memory.MemoryLog;
import io.tidemark.simulator.simulation.Simulation;
import io.tidemark.simulator.simulation.faults.FaultPlan;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class ScannedLogTest {
    private int compared;

    /** The first seed compacts, trims, truncates, resets logs and undoes resets. The second imports. */
    @ParameterizedTest
    @ValueSource(longs = {246_671_179, 805_831_710})
    void incrementalResultsEqualThoseOfAFullScan(long seed) {
        SimulationConfig config = SimulationConfig.of(seed, true);

        Simulation.Outcome outcome =
                Simulation.observe(seed, config, FaultPlan.of(seed, config), this::compareRepeatedly);

        assertThat(outcome.violation()).isNull();
        assertThat(compared).isPositive();
    }

    private void compareRepeatedly(Stage stage) {
        for (Machine machine : stage.machines()) {
            SimBroker broker = machine.broker();
            if (broker != null) {
                for (var host : broker.hosts()) {
                    if (machine.disk().log(host.key()) instanceof MemoryLog log) {
                        compare(stage.oracle().truth(host.key()), log);
                    }
                }
            }
        }
        stage.world().after(200_000, null, World.TICK, () -> compareRepeatedly(stage));
    }

    private void compare(Truth truth, MemoryLog log) {
        long offset = Math.max(log.logStartOffset(), log.logEndOffset() - 5);
        assertThat(results(truth.scanned(log), offset))
                .isEqualTo(results(new ScannedLog(log, truth.originals()), offset));
        compared++;
    }

    private static List<List<?>> results(ScannedLog log, long offset) {
        return List.of(log.headers(), log.producers(), log.producersBelow(offset));
    }
}
