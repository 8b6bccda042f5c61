// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class QueueSimulationTest {
    @Test
    void aSeedBreaksNoInvariant() {
        assertThat(run(false, 1).coverage()).containsKeys("queue history judged", "share acknowledgement stored");
    }

    @Test
    @Tag("full")
    void aSkippedRecordAmongCompactedOnesIsReported() {
        Simulation.Outcome outcome = QueueSimulation.run(3, false, false, (stage, journal) -> journal.stories()
                .keySet()
                .removeIf(record -> record.offset()
                        < stage.oracle().truth(record.key()).originals().compactedEndOffset()));

        assertThat(outcome.violation())
                .isNotNull()
                .extracting(Violation::invariant)
                .isEqualTo("Q3 no record is skipped");
    }

    @Test
    @Tag("full")
    void aDeletedRecordThatCameBackIsExcusedButNotALaterOneBelowThatLogStart() {
        Simulation.Outcome outcome = QueueSimulation.run(45, false, false, (stage, journal) -> journal.stories()
                .keySet()
                .removeIf(record ->
                        record.offset() < stage.oracle().truth(record.key()).deletedEndOffset(0)
                                && record.offset()
                                        >= stage.oracle().truth(record.key()).deletedEndOffset(record.batchEpoch())));

        assertThat(outcome.coverage()).containsKey(QueueSimulation.PASSES_DELETED);
        assertThat(outcome.violation())
                .isNotNull()
                .extracting(Violation::invariant)
                .isEqualTo("Q3 no record is skipped");
    }

    @Test
    void aRecordWhoseAbortWasLostIsExcusedButNotTheOthersOfThatPartition() {
        Simulation.Outcome outcome = QueueSimulation.run(364731390, false, false);
        assertThat(outcome.violation()).isNull();
        assertThat(outcome.coverage()).containsKey(QueueSimulation.PASSES_ABORTED);

        Simulation.Outcome falsified =
                QueueSimulation.run(364731390, false, false, (stage, journal) -> journal.stories()
                        .keySet()
                        .removeIf(record -> record.key().partition() == 1 && record.offset() < 5));
        assertThat(falsified.violation())
                .isNotNull()
                .extracting(Violation::detail)
                .asString()
                .startsWith("careful has passed");
    }

    @Test
    @Tag("full")
    void aPowerLossTakesNoRecordByWhichCompactionHasRemovedAGroupsType() {
        assertThat(QueueSimulation.run(364731768, false, false).violation()).isNull();
    }

    @Test
    @Tag("full")
    void theSameSeedGivesTheSameTrace() {
        assertThat(QueueSimulation.run(3, false, true).hash())
                .isEqualTo(QueueSimulation.run(3, false, false).hash());
    }

    @Test
    @Tag("full")
    void manySeedsBreakNoInvariantAndReachWhatIsRare() {
        assertThat(run(false, 60).coverage().keySet()).containsAll(QueueSimulation.COVERAGE);
    }

    private static Campaign run(boolean swarm, long seeds) {
        List<String> output = new ArrayList<>();
        Campaign campaign = Campaign.ofQueues(swarm, output::add);
        campaign.run(1, seeds, 0, Runtime.getRuntime().availableProcessors());
        assertThat(campaign.violations()).as(String.join("\n", output)).isEmpty();
        return campaign;
    }
}
