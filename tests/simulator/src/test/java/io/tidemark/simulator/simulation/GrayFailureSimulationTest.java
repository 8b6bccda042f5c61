// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Demotion;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.simulator.simulation.cluster.SimNetwork;
import io.tidemark.simulator.simulation.cluster.SimulationConfig;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.simulator.simulation.faults.Fault;
import io.tidemark.simulator.simulation.faults.FaultPlan;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** One long gray failure in an otherwise healthy cluster with the default timeouts. All times are virtual. */
class GrayFailureSimulationTest {
    private static final long FAULT_AT_MS = 4_000;
    private static final long FAULT_MS = 16_000;
    private static final long END_MS = 46_000;
    private static final long SAMPLE_MS = 100;

    private final NavigableMap<Long, ClusterImage> images = new TreeMap<>();
    private final Map<Integer, Long> highWatermarks = new TreeMap<>();
    private final Map<Integer, Long> advancedAtMs = new TreeMap<>();
    private long longestPauseMs;
    private boolean fencedByFirstController;

    @ParameterizedTest
    @CsvSource({"DISK_HANG, 0, STALLED", "DISK_HANG, 1, STALLED", "HALF_OPEN, 0, UNREACHABLE"})
    @Tag("ci")
    void writesResumeAndTheBrokerStaysDemotedUntilItWorks(Fault.Kind kind, int variant, Demotion.State expected) {
        run(List.of(new Fault(FAULT_AT_MS, kind, 1, variant, FAULT_MS)));

        assertThat(leaders(at(FAULT_AT_MS))).contains(1);
        assertThat(longestPauseMs).isBetween(1_000L, 5_000L);
        assertThat(images.subMap(FAULT_AT_MS + 5_000, FAULT_AT_MS + FAULT_MS).values())
                .allSatisfy(image -> {
                    assertThat(leaders(image)).doesNotContain(1);
                    assertThat(Demotion.all(image)).containsOnlyKeys(1);
                });
        assertThat(Demotion.of(at(FAULT_AT_MS + FAULT_MS), 1)).isEqualTo(new Demotion(expected, 1));
        assertThat(Demotion.all(at(END_MS))).isEmpty();
        assertThat(leaders(at(END_MS))).contains(1);
    }

    @Test
    void anUnreachableControllerHandsOver() {
        Simulation.Outcome outcome =
                run(List.of(new Fault(FAULT_AT_MS, Fault.Kind.HALF_OPEN_CONTROLLER, 0, 0, FAULT_MS)));

        assertThat(outcome.coverage()).containsKey("controller hands over");
        assertThat(fencedByFirstController).isFalse();
        // Simulated brokers search for a controller at random, so this only shows that writes resume during the fault.
        assertThat(longestPauseMs).isLessThan(FAULT_MS - 4_000);
    }

    @Tag("full")
    @ParameterizedTest
    @EnumSource(names = {"DISK_HANG", "DISK_SLOW", "HALF_OPEN"})
    void nobodyIsDemotedWhenEveryBrokerHasTheFault(Fault.Kind kind) {
        run(IntStream.range(0, 3)
                .mapToObj(broker -> new Fault(FAULT_AT_MS + 100L * broker, kind, broker, 0, FAULT_MS))
                .toList());

        assertThat(images.values()).allMatch(image -> Demotion.all(image).isEmpty());
    }

    private Simulation.Outcome run(List<Fault> faults) {
        SimulationConfig config = new SimulationConfig(
                3, 1, 3, 2, true, false, 10_000, 1_500, 20_000, -1, -1, END_MS, 0, 64, false, false, false, false);
        Simulation.Outcome outcome = Simulation.observe(1, config, new FaultPlan(faults), stage -> {
            for (long atMs = FAULT_AT_MS; atMs <= END_MS; atMs += SAMPLE_MS) {
                stage.world().after(atMs * 1000, null, World.CLIENT, () -> sample(stage));
            }
        });
        assertThat(outcome.violation()).isNull();
        return outcome;
    }

    private void sample(Stage stage) {
        long nowMs = stage.world().nowMs();
        images.put(nowMs, stage.quorum().image());
        fencedByFirstController |= stage.quorum().leaderNode() == SimNetwork.FIRST_VOTER
                && stage.quorum().image().brokers().values().stream().anyMatch(BrokerImage::fenced);
        TopicImage topic = topic(stage.quorum().image());
        for (int partition = 0; partition < topic.partitions().size(); partition++) {
            Long committed = stage.oracle()
                    .truth(new PartitionKey(topic.topicId(), partition))
                    .highWatermark();
            if (!committed.equals(highWatermarks.put(partition, committed))) {
                advancedAtMs.put(partition, nowMs);
            }
        }
        longestPauseMs = Math.max(longestPauseMs, nowMs - Collections.min(advancedAtMs.values()));
    }

    private ClusterImage at(long timeMs) {
        return requireNonNull(images.get(timeMs));
    }

    private static TopicImage topic(ClusterImage image) {
        return image.topics().values().iterator().next();
    }

    private static List<Integer> leaders(ClusterImage image) {
        return topic(image).partitions().stream().map(PartitionImage::leader).toList();
    }
}
