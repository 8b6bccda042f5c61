// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.invariants.LeaselessAcks;
import java.util.Map;
import org.junit.jupiter.api.Test;

class QuorumOutageSimulationTest {
    @Test
    void writesAreAcknowledgedThroughoutAnOutage() {
        Map<String, Long> reached = Scenario.run(config -> true, "2000 QUORUM_DOWN 0 0 8000");

        // The brokers have no lease for more than a third of the time in which the producers write.
        long succeeded = reached.getOrDefault("produce answered ERROR_CODE_UNSPECIFIED", 0L);
        assertThat(reached.get(LeaselessAcks.QUORUM_DOWN)).isGreaterThan(succeeded / 4);
        assertThat(reached).doesNotContainKey(SimBroker.WITHDRAWN);
    }

    @Test
    void whatFencedBrokersAcknowledgeAmongThemselvesSurvivesTheNextElection() {
        Map<String, Long> reached = Scenario.run(
                config -> config.minIsr() == 2,
                "2000 CUT_CONTROL 0 0 5000",
                "2000 CUT_CONTROL 1 0 6000",
                "2000 CUT_CONTROL 2 0 7000");

        assertThat(reached).containsKey(LeaselessAcks.DEPOSED);
    }

    @Test
    void anIsolatedLeaderStopsAcknowledgingWhereAnUncleanElectionCanReplaceIt() {
        Map<String, Long> reached = Scenario.run(
                config -> config.unclean() && config.minIsr() == 1 && config.topics() == 1,
                "2000 KILL 1 0 2000",
                "2000 KILL 2 0 2000",
                "3500 ISOLATE 0 0 6000");

        assertThat(reached).containsKey("election: unclean").doesNotContainKey(LeaselessAcks.AFTER_UNCLEAN);
    }
}
