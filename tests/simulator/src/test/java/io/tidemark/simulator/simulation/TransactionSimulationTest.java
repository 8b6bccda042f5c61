// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class TransactionSimulationTest {
    @Test
    void aSampleOfSeedsBreaksNoInvariant() {
        assertThat(run(false, 2).coverage())
                .containsKeys("transactional history judged", "transaction v1 commit", "transaction v2 commit");
    }

    @Test
    @Tag("full")
    void theSameSeedGivesTheSameTrace() {
        Simulation.Outcome first = Replay.of(3, false, true).run(false);
        Simulation.Outcome again = Replay.of(3, false, true).run(true);

        assertThat(again.hash()).isEqualTo(first.hash());
        assertThat(again.coverage()).isEqualTo(first.coverage());
    }

    @Test
    void aSavedPlanKeepsItsTransactions() {
        Replay replay = Replay.of(3, false, true);

        assertThat(Replay.parse(replay.lines())).isEqualTo(replay);
    }

    @Test
    @Tag("full")
    void manySeedsBreakNoInvariantAndReachWhatIsRare() {
        assertThat(run(false, 400).coverage().keySet()).containsAll(Coverage.OF_TRANSACTIONS);
    }

    @Test
    @Tag("full")
    void noRandomConfigurationBreaksAnInvariant() {
        assertThat(run(true, 100).coverage()).containsKey("transactional history judged");
    }

    private static Campaign run(boolean swarm, long seeds) {
        List<String> output = new ArrayList<>();
        Campaign campaign = new Campaign(swarm, true, output::add);
        campaign.run(1, seeds, 0, Runtime.getRuntime().availableProcessors());
        assertThat(campaign.violations()).as(String.join("\n", output)).isEmpty();
        return campaign;
    }
}
