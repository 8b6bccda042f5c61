// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static io.tidemark.simulator.simulation.cluster.SimSites.THIRD;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulator.simulation.SiteOutage.Kind;
import io.tidemark.simulator.simulation.SiteOutage.Step;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class SiteSimulationTest {
    @Test
    @Tag("ci")
    void oneSiteLeadsAfterACutThoughTheThirdVoterWasTheController() {
        Simulation.Outcome outcome = run(1, List.of(new SiteOutage(Kind.CUT, 0, THIRD, Step.NONE)));

        assertThat(outcome.coverage()).containsKey("sites: the leaders are checked without the link");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    @Tag("full")
    void theIntactSiteLeadsAfterACutThoughTheOtherHadTheController(int site) {
        Simulation.Outcome outcome = run(1, List.of(new SiteOutage(Kind.BROKER_THEN_CUT, site, site, Step.NONE)));

        assertThat(outcome.coverage()).containsKey("sites: one site has the minimum ISR of every partition");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void everyOutageIsSurvivedWithTheControllerInEachSite(Kind kind) {
        run(
                1,
                IntStream.rangeClosed(0, THIRD)
                        .mapToObj(place -> new SiteOutage(kind, place % 2, place, Step.NONE))
                        .toList());
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    @Tag("full")
    void theOperatorActsWhileASiteIsAway(Step step) {
        run(2, List.of(new SiteOutage(Kind.SILENCE, 0, 0, step), new SiteOutage(Kind.DISKS, 1, 1, step)));
    }

    @ParameterizedTest
    @ValueSource(longs = {409764019, 409764047, 409764108, 1413128070})
    @Tag("full")
    void rareSchedulesAreSurvived(long seed) {
        assertThat(SiteSimulation.run(seed, false, false).violation()).isNull();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 776954526, 776954531})
    @Tag("full")
    void transactionsContinue(long seed) {
        assertThat(SiteSimulation.run(seed, true, false).violation()).isNull();
    }

    private static Simulation.Outcome run(long seed, List<SiteOutage> outages) {
        Simulation.Outcome outcome = SiteSimulation.run(seed, outages, false, false);
        assertThat(outcome.violation()).isNull();
        return outcome;
    }
}
