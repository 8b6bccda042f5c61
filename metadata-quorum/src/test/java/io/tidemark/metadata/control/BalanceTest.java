// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.v1.BalancerMode.BALANCER_MODE_BALANCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.BalancerMoveRecord;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class BalanceTest {
    @Test
    void aFourthBrokerGetsItsShareOfReplicasAndLeadersAndThenNothingMoves() {
        BalancedCluster cluster = new BalancedCluster(BALANCER_MODE_BALANCE, "", "", "");
        cluster.topic("orders", 60, 3);
        cluster.topic("payments", 20, 3);
        cluster.cluster.start(3, "");
        cluster.run(40);

        assertThat(cluster.replicas(3)).isBetween(54L, 60L).isEqualTo(cluster.moves.size());
        assertThat(cluster.partitions())
                .filteredOn(each -> each.replicas().get(0) == 3)
                .hasSizeBetween(18, 22);
        assertThat(cluster.waits()).isEmpty();
        cluster.assertSettled();
    }

    @Test
    void racksComeBeforeEvenCounts() {
        BalancedCluster cluster = new BalancedCluster(BALANCER_MODE_BALANCE, "a", "a", "a", "b");
        cluster.topic("orders", 12, 2, Collections.nCopies(12, List.of(0, 1)));
        cluster.run(30);

        assertThat(IntStream.range(0, 4).mapToLong(cluster::replicas)).containsExactly(4L, 4L, 4L, 12L);
        cluster.assertSettled();
    }

    @Test
    void aFullDiskShedsItsLargestReplicaAndIsNotRefilled() {
        BalancedCluster cluster = new BalancedCluster(BALANCER_MODE_BALANCE, "", "");
        UUID topic = cluster.topic("orders", 4, 1, List.of(List.of(0), List.of(0), List.of(1), List.of(1)));
        List<Long> sizes = List.of(30L, 55L, 50L, 50L);
        IntStream.range(0, 4).forEach(number -> cluster.sizes.put(new PartitionKey(topic, number), sizes.get(number)));
        cluster.diskBytes.put(0, 100L);
        cluster.run(10);

        assertThat(cluster.usedBytes(0)).isEqualTo(30);
        assertThat(cluster.moves).hasSize(1);
        cluster.assertSettled();
    }

    @Test
    void waitsWhileAReplicaIsOutOfSync() {
        BalancedCluster cluster = new BalancedCluster(BALANCER_MODE_BALANCE, "", "", "");
        cluster.topic("orders", 12, 3);
        cluster.copies = false;
        cluster.cluster.restartKilled(2);
        cluster.cluster.start(3, "");
        cluster.run(10);

        assertThat(cluster.moves).isEmpty();
        assertThat(cluster.waits()).singleElement().asString().contains("out of sync");
    }

    @Property(tries = 25, shrinking = ShrinkingMode.OFF)
    void everyLayoutComesToRestWithoutLosingARackOrOverfillingADisk(@ForAll long seed) {
        Random random = new Random(seed);
        int brokers = 3 + random.nextInt(5);
        int racks = 1 + random.nextInt(3);
        BalancedCluster cluster = new BalancedCluster(
                BALANCER_MODE_BALANCE,
                IntStream.range(0, brokers)
                        .mapToObj(id -> "r" + random.nextInt(racks))
                        .toArray(String[]::new));
        List<Integer> ids = new ArrayList<>(
                IntStream.range(0, 3 + random.nextInt(brokers - 2)).boxed().toList());
        for (int number = 0; number < 24; number++) {
            Collections.shuffle(ids, random);
            List<Integer> replicas = List.copyOf(ids.subList(0, 1 + random.nextInt(3)));
            UUID topic = cluster.topic("t" + number, 1, replicas.size(), List.of(replicas));
            cluster.sizes.put(new PartitionKey(topic, 0), (long) random.nextInt(100));
        }
        IntStream.range(0, brokers).forEach(id -> cluster.diskBytes.put(id, 300L + random.nextInt(1_500)));
        List<Long> racksBefore =
                cluster.partitions().stream().map(cluster::racks).toList();
        List<Long> usedBefore =
                IntStream.range(0, brokers).mapToObj(cluster::usedBytes).toList();

        cluster.run(60);

        cluster.assertSettled();
        for (int number = 0; number < racksBefore.size(); number++) {
            assertThat(cluster.racks(cluster.partitions().get(number))).isGreaterThanOrEqualTo(racksBefore.get(number));
        }
        cluster.diskBytes.forEach((id, total) ->
                assertThat(cluster.usedBytes(id)).isLessThanOrEqualTo(Math.max(usedBefore.get(id), total * 3 / 4)));
    }

    /** Also prints the processor time of a pass. */
    @Test
    @Tag("full")
    void aPassOverTenThousandPartitionsStartsOnlyWhatTheBrokersCanTake() {
        for (int brokers : List.of(4, 30, 100)) {
            BalancedCluster cluster = new BalancedCluster(
                    BALANCER_MODE_BALANCE, Collections.nCopies(brokers, "").toArray(String[]::new));
            IntStream.range(0, 10).forEach(topic -> cluster.topic("t" + topic, 1_000, 3));
            cluster.run(1);
            assertThat(measure(brokers + " brokers, balanced", cluster)).isEmpty();
            cluster.cluster.start(brokers, "");
            assertThat(measure(brokers + " brokers, one added", cluster))
                    .hasSizeBetween(1, 4)
                    .allMatch(move -> move.getReplicasList().contains(brokers));
            cluster.decommission(0);
            assertThat(measure(brokers + " brokers, one leaving", cluster)).hasSizeBetween(1, 4 * brokers);
        }
    }

    private static List<BalancerMoveRecord> measure(String what, BalancedCluster cluster) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long[] passMs = new long[15];
        Optional<ClusterCommand> step = Optional.empty();
        for (int pass = 0; pass < passMs.length; pass++) {
            cluster.nowMs += 5_000;
            long startNs = threads.getCurrentThreadCpuTime();
            step = cluster.due();
            passMs[pass] = (threads.getCurrentThreadCpuTime() - startNs) / 1_000_000;
        }
        Arrays.sort(passMs);
        System.out.println("Planning pass, " + what + ": median " + passMs[7] + " ms, at most " + passMs[14] + " ms");
        return step.map(command -> ((BalancerCommands.Step) command).step().getMovesList())
                .orElse(List.of());
    }
}
