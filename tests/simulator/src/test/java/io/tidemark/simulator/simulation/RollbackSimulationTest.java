// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulator.simulation.invariants.Rollbacks;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RollbackSimulationTest {
    /** Broker 2 is down, so that 0 and 1 are the only eligible replicas. */
    private static Map<String, Long> run(String rollback) {
        return Scenario.run(config -> config.minIsr() == 2 && !config.unclean(), "1500 KILL 2 0 3000", rollback);
    }

    @Test
    void anUndetectedRollbackLosesToTheIntactReplicaThatStartsLater() {
        assertThat(run("3000 ROLLBACK 0 1 3000"))
                .containsKey(Rollbacks.PASSED_OVER)
                .doesNotContainKey(Rollbacks.BEYOND_GUARANTEE);
    }

    @Test
    void aDetectedRollbackIsNotElectedEvenAfterTheWait() {
        assertThat(run("3000 ROLLBACK 0 2 7000"))
                .containsKey("a replica becomes a last known one")
                .doesNotContainKey(Rollbacks.BEYOND_GUARANTEE);
    }

    @Test
    void aLogBelowItsCheckpointedHighWatermarkIsDetected() {
        assertThat(Scenario.run(config -> config.minIsr() == 3, "6000 ROLLBACK 0 3 2000"))
                .containsKey("a replica becomes a last known one");
    }

    @Test
    void theWaitForAnIntactReplicaIsBounded() {
        assertThat(run("3000 ROLLBACK 0 1 7000")).containsKey(Rollbacks.BEYOND_GUARANTEE);
    }
}
