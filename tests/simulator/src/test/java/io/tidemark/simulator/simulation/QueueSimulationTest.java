// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulator.simulation.clients.QueueJournal;
import io.tidemark.simulator.simulation.clients.SimShareWorker;
import io.tidemark.simulator.simulation.cluster.SimulationConfig;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.Truth;
import io.tidemark.simulator.simulation.faults.Fault;
import io.tidemark.simulator.simulation.faults.FaultPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class QueueSimulationTest {
    @Test
    void aSeedBreaksNoInvariant() {
        assertThat(run(false, 1).coverage())
                .containsKeys("queue history judged", "share acknowledgement stored", LoneWorkerRun.FINISHED);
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
        // Broker 0 misses the deletions, and is then elected uncleanly.
        FaultPlan plan = new FaultPlan(Stream.of(
                        "1500 KILL 0 0 4500",
                        "3000 DELETE 0 0 0",
                        "4000 DELETE 0 0 0",
                        "5000 DELETE 0 0 0",
                        "6000 KILL 1 0 3000",
                        "6000 KILL 2 0 3000",
                        "6500 UNCLEAN 0 0 0",
                        "7000 UNCLEAN 0 0 0",
                        "7500 UNCLEAN 0 0 0",
                        "8000 UNCLEAN 0 0 0")
                .map(Fault::parse)
                .toList());
        Violation caught = null;
        for (long seed = 1; seed <= 200 && caught == null; seed++) {
            SimulationConfig config = SimulationConfig.of(seed, false, true);
            if (config.brokers() == 3 && config.faultsMs() <= 13_000) {
                Simulation.Outcome outcome = QueueSimulation.run(seed, config, plan, false, (stage, journal) -> {});
                assertThat(outcome.violation()).as("seed %d", seed).isNull();
                if (outcome.coverage().containsKey(QueueSimulation.PASSES_DELETED)) {
                    caught = QueueSimulation.run(seed, config, plan, false, QueueSimulationTest::forgetReusedOffsets)
                            .violation();
                }
            }
        }

        assertThat(caught).isNotNull().extracting(Violation::invariant).isEqualTo("Q3 no record is skipped");
    }

    /** Forgets the records that were written below the log start of an earlier leader. */
    private static void forgetReusedOffsets(Stage stage, QueueJournal journal) {
        journal.stories().keySet().removeIf(record -> {
            Truth truth = stage.oracle().truth(record.key());
            return record.offset() < truth.deletedEndOffset(0)
                    && record.offset() >= truth.deletedEndOffset(record.batchEpoch());
        });
    }

    @Test
    @Tag("ci")
    void aRecordWhoseAbortWasLostIsExcusedButNotTheOthersOfThatPartition() {
        // These faults lose an abort in about one schedule of 300.
        SimulationConfig config = SimulationConfig.of(364731390, false, true);
        FaultPlan plan = QueueFaults.of(364731390, config);
        Simulation.Outcome outcome = QueueSimulation.run(581, config, plan, false, (stage, journal) -> {});
        assertThat(outcome.violation()).isNull();
        assertThat(outcome.coverage()).containsKey(QueueSimulation.PASSES_ABORTED);

        Simulation.Outcome falsified =
                QueueSimulation.run(581, config, plan, false, (stage, journal) -> journal.stories()
                        .keySet()
                        .removeIf(record -> record.key().partition() == 1 && record.offset() < 5));
        assertThat(falsified.violation())
                .isNotNull()
                .extracting(Violation::detail)
                .asString()
                .startsWith("careful has passed");
    }

    @Test
    @Tag("ci")
    void aLeaderThatOpensItsSessionLateHasMissedNoTurn() {
        SimulationConfig config = SimulationConfig.of(364731390, false, true);
        Simulation.Outcome outcome =
                QueueSimulation.run(389, config, QueueFaults.of(364731390, config), false, (stage, journal) -> {});

        assertThat(outcome.violation()).isNull();
        assertThat(outcome.coverage()).containsKey(LoneWorkerRun.FINISHED);
    }

    @Test
    @Tag("full")
    void aPowerLossTakesNoRecordByWhichCompactionHasRemovedAGroupsType() {
        assertThat(QueueSimulation.run(364731768, false, false).violation()).isNull();
    }

    @Test
    @Tag("full")
    void aLeaderThatWithdrawsAndReturnsInTheSameEpochDeliversItsLockedRecordsAgain() {
        // Nobody is elected while the quorum is down, and each isolation ends just after its leader has withdrawn.
        SimulationConfig config = SimulationConfig.of(1060427718, false, true);
        FaultPlan plan = new FaultPlan(Stream.of(2500, 8000)
                .flatMap(atMs -> Stream.of("QUORUM_DOWN 0", "ISOLATE 0", "ISOLATE 1")
                        .map(fault -> Fault.parse(atMs + " " + fault + " 0 4300")))
                .toList());

        Simulation.Outcome outcome = RareCases.assertHandled(
                QueueJournal.ENDED_BY_WITHDRAWAL,
                6,
                seed -> QueueSimulation.run(seed, config, plan, false, (stage, journal) -> {}));

        assertThat(outcome.coverage()).containsKey("queue history judged");
    }

    @Test
    @Tag("full")
    void aRepeatedCommitDoesNotTakeOverRecordsOfTheEpochBeforeWhoseAbortWasLost() {
        Simulation.Outcome outcome = QueueSimulation.run(1060428619, false, false);

        assertThat(outcome.violation()).isNull();
        assertThat(outcome.coverage()).containsKey("queue history judged");
    }

    @Test
    @Tag("full")
    void aPartitionThatWaitsForItsCoordinatorHasMissedNoTurn() {
        for (long seed : List.of(1060428721L, 1060430137L, 1060430445L)) {
            Simulation.Outcome outcome = QueueSimulation.run(seed, false, false);

            assertThat(outcome.violation()).as("seed %d", seed).isNull();
            assertThat(outcome.coverage()).containsKeys(SimShareWorker.AWAITS_STATE, LoneWorkerRun.FINISHED);
        }
    }

    @Test
    @Tag("ci")
    void aLeaderThatLearnsOfItsElectionDuringALongPollServesIt() {
        Simulation.Outcome outcome = QueueSimulation.run(1850414105, false, false);

        assertThat(outcome.violation()).isNull();
        assertThat(outcome.coverage()).containsKey(LoneWorkerRun.FINISHED);
    }

    @Test
    @Tag("full")
    void aBatchThatOvertakesItsProducersFirstOneIsWrittenByItsRetry() {
        Simulation.Outcome outcome = QueueSimulation.run(1060429141, false, false);

        assertThat(outcome.violation()).isNull();
        assertThat(outcome.coverage()).containsKey("transactional history judged");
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
