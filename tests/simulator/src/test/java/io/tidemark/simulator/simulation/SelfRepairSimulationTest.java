// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.command.ClusterCommand.CreateTopic;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.simulator.simulation.cluster.SimulationConfig;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.simulator.simulation.faults.Fault;
import io.tidemark.simulator.simulation.faults.FaultPlan;
import io.tidemark.simulator.simulation.faults.SelfRepair;
import io.tidemark.simulator.simulation.invariants.Rollbacks;
import io.tidemark.v1.AlterBalancerRequest;
import io.tidemark.v1.BalancerMode;
import io.tidemark.v1.BalancerSettings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SelfRepairSimulationTest {
    /** {@code -Dsimulation.seeds=2000} runs more. */
    private static final int SEEDS = Integer.getInteger("simulation.seeds", 200);

    @Test
    @Tag("ci")
    void aSampleOfSeedsBreaksNoInvariant() {
        assertThat(run(3)).contains("balancer starts or changes a move");
    }

    @Test
    @Tag("full")
    void noSeedBreaksAnInvariantAndTogetherTheyReachEveryDecision() {
        assertThat(run(SEEDS))
                .contains(
                        "balancer starts or changes a move",
                        "balancer cancels a move",
                        "command RequestStop ERROR_CODE_UNSPECIFIED",
                        "command RequestStop ERROR_CODE_NOT_ENOUGH_REPLICAS");
    }

    @Test
    void theWaitForAnIntactReplicaCountsFromTheRegistrationOfABrokerThatHasSinceRestarted() {
        // The last fault restarts broker 0 just before the controller's wait ends.
        FaultPlan plan = new FaultPlan(
                Stream.of("3000 KILL 1 0 9000", "3000 KILL 2 0 9000", "3000 ROLLBACK 0 0 500", "8330 KILL 0 0 1")
                        .map(Fault::parse)
                        .toList());

        Simulation.Outcome outcome = Simulation.run(6, SimulationConfig.of(6, false), plan, false);

        assertThat(outcome.violation()).isNull();
        assertThat(outcome.coverage()).containsKey(Rollbacks.WAITED_ACROSS_RESTART);
    }

    /** Runs the first seeds that have a spare broker, and returns what they reached. */
    private static Set<String> run(int seeds) {
        Map<String, Long> reached = new TreeMap<>();
        Map<Long, Violation> violations = new TreeMap<>();
        LongStream.iterate(Long.getLong("simulation.first", 1), seed -> seed + 1)
                .filter(seed -> SimulationConfig.of(seed, false).brokers() > 3)
                .limit(seeds)
                .forEach(seed -> {
                    SimulationConfig config = SimulationConfig.of(seed, false);
                    Simulation.Outcome outcome = Simulation.run(seed, config, SelfRepair.plan(seed, config), false);
                    outcome.coverage().forEach((what, times) -> reached.merge(what, times, Long::sum));
                    if (outcome.violation() != null) {
                        violations.put(seed, outcome.violation());
                    }
                });
        assertThat(violations).isEmpty();
        return reached.keySet();
    }

    @Test
    @Tag("full")
    void aFourthBrokerGetsItsShareAndThenNothingMovesForAnHour() {
        long seed = LongStream.iterate(1, each -> each + 1)
                .filter(each -> SimulationConfig.of(each, false).brokers() == 4)
                .findFirst()
                .orElseThrow();
        Stage stage = Simulation.empty(seed, SimulationConfig.of(seed, false), new FaultPlan(List.of()));
        World world = stage.world();
        world.runUntil(TimeUnit.SECONDS.toMicros(5));
        MetadataClient metadata =
                requireNonNull(stage.machines().get(0).broker()).metadata();
        List<List<Integer>> onThree = IntStream.range(0, 16)
                .mapToObj(number -> List.of(number % 3, (number + 1) % 3, (number + 2) % 3))
                .toList();
        metadata.submit(new CreateTopic("orders", new UUID(1, 1), 16, 3, new TreeMap<>(), onThree), 5_000);
        metadata.submit(
                new BalancerCommands.Alter(AlterBalancerRequest.newBuilder()
                        .setSet(BalancerSettings.newBuilder().setMode(BalancerMode.BALANCER_MODE_BALANCE))
                        .build()),
                5_000);

        world.runUntil(TimeUnit.MINUTES.toMicros(1));
        ClusterImage balanced = stage.quorum().image();
        assertThat(requireNonNull(balanced.topic("orders")).partitions())
                .noneMatch(PartitionImage::isMoving)
                .filteredOn(partition -> partition.isr().contains(3))
                .as("of a share of 12")
                .hasSizeBetween(11, 12);

        world.runUntil(TimeUnit.MINUTES.toMicros(61));
        assertThat(BalancerCommands.status(stage.quorum().image())).isEqualTo(BalancerCommands.status(balanced));
        assertThat(stage.quorum().image().topics()).isEqualTo(balanced.topics());
        assertThat(world.violation()).isNull();
    }
}
