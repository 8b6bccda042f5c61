// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.simulator.mutation.Change;
import io.tidemark.simulator.mutation.Mutant;
import io.tidemark.simulator.mutation.MutantClassLoader;
import io.tidemark.simulator.mutation.Site;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("scaled")
class MirrorSimulationTest {
    private static final String TORN = "readers see whole transactions";

    @Test
    @Timeout(600)
    void aMirrorKeepsItsInvariantsUnderFaultsOnBothClustersAndTheLink() {
        boolean full = Boolean.getBoolean("tidemark.full");
        List<String> lines = new ArrayList<>();

        boolean passed = MirrorSimulation.campaign(1, full ? 40 : 1, 0, false, false, lines::add);

        assertThat(passed).as("%s", lines).isTrue();
        assertThat(String.join("\n", lines)).contains("COPYING", "group offset");
        if (full) {
            assertThat(String.join("\n", lines))
                    .contains(
                            "compared with its source",
                            "clamped",
                            "overtaken",
                            "SOURCE_TRUNCATED",
                            "SOURCE_UNAVAILABLE",
                            "TARGET_UNAVAILABLE");
        }
    }

    @Test
    @Tag("full")
    @Timeout(600)
    void aMirrorHoldsOnlyCommittedRecordsAndItsCutWholeTransactions() {
        List<String> lines = new ArrayList<>();

        boolean passed = MirrorSimulation.campaign(1, 10, 0, false, true, lines::add);

        assertThat(passed).as("%s", lines).isTrue();
        assertThat(String.join("\n", lines)).contains("cut holds a transaction");
    }

    @Test
    @Tag("full")
    @Timeout(600)
    void withoutTheCutReadersSeePartOfATransaction() throws ReflectiveOperationException {
        Site site = new Site(MirrorCuts.Visibility.class.getName(), "withholds", new Change.Returns(false));
        Method run = Class.forName(
                        MirrorSimulation.class.getName(),
                        true,
                        new MutantClassLoader(new Mutant("no-cut", "", List.of(site))))
                .getDeclaredMethod("run", long.class, boolean.class, boolean.class);
        run.setAccessible(true);
        String outcome = "";

        for (long seed = 1; seed <= 10 && !outcome.contains(TORN); seed++) {
            outcome = String.valueOf(run.invoke(null, seed, false, true));
        }

        assertThat(outcome).contains(TORN);
    }

    @Test
    @Tag("full")
    void aMirrorThatLacksTheStartOfItsSourceReportsAnOldRecoveryPoint() {
        RareCases.assertHandled("mirror SOURCE_STARTS_EARLIER", 244, seed -> MirrorSimulation.run(seed, false, true));
    }

    @Test
    @Tag("full")
    void aDeposedSourceLeaderDoesNotStopACopyThatHasSkippedPastItsLogEnd() {
        assertThat(MirrorSimulation.run(1255111729, false, true).violation()).isNull();
    }

    @Test
    void aRestartedCopierDoesNotCompareASkippedRangeWithALeaderThatStillHasIt() {
        assertThat(MirrorSimulation.run(1105162758, false, true).violation()).isNull();
    }

    @Test
    void aSourceReplicaThatCompactedByALostMarkerAgreesWithItsLeader() {
        assertThat(MirrorSimulation.run(1105162448, false, true).violation()).isNull();
    }

    @Test
    @Tag("full")
    void aMirrorMayCopyATransactionWhoseRecoveredMarkerIsAboveTheHighWatermark() {
        assertThat(MirrorSimulation.run(1410000154, false, true).violation()).isNull();
    }

    @Test
    @Tag("full")
    void theCutMovesAgainAfterTheSourceLosesRecordsThatWereFetchedButNotImported() {
        assertThat(MirrorSimulation.run(823414051, false, true).violation()).isNull();
    }

    @Test
    @Tag("full")
    void aSeedRepeatsExactly() {
        assertThat(MirrorSimulation.run(1, false, false)).isEqualTo(MirrorSimulation.run(1, false, false));
    }
}
