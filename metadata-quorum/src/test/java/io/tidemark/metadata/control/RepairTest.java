// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.metadata.control.BalancedCluster.LOST_MS;
import static io.tidemark.v1.BalancerMode.BALANCER_MODE_OFF;
import static io.tidemark.v1.BalancerMode.BALANCER_MODE_REPAIR;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.ClusterCommand.ReassignPartitions;
import io.tidemark.metadata.command.ClusterCommand.ReplicaChange;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.AlterBalancerRequest;
import io.tidemark.v1.BalancerSettings;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RepairTest {
    private final BalancedCluster five = new BalancedCluster(BALANCER_MODE_REPAIR, "", "", "", "", "");

    @Test
    void aLostBrokerIsRepairedOnceAndStaysRegistered() {
        five.topic("orders", 30, 3);
        long held = five.replicas(4);
        five.cluster.fence(4);
        five.skip(LOST_MS - 20_000);
        assertThat(five.moves).isEmpty();
        assertThat(five.waits()).containsExactly("broker 4 has been down for less than balancer.lost.after.ms");

        five.run(12);
        five.changeController();
        five.run(20);

        assertThat(five.replicas(4)).isZero();
        assertThat(five.moves).hasSize((int) held);
        assertThat(five.partitions()).allMatch(each -> each.isr().size() == 3);
        assertThat(five.cluster.image.brokers()).containsKey(4);
        five.assertSettled();
    }

    @Test
    void aClusterThatNeverEnabledTheBalancerGetsNoStep() {
        BalancedCluster off = new BalancedCluster(BALANCER_MODE_OFF, "", "", "", "");
        off.topic("orders", 8, 3);
        off.cluster.fence(3);
        off.assertSettled();

        off.alter(AlterBalancerRequest.newBuilder()
                .setSet(BalancerSettings.newBuilder().setMode(BALANCER_MODE_REPAIR)));
        off.run(10);
        assertThat(off.replicas(3)).isZero();
    }

    @Test
    void nothingMovesWhileOverAThirdAreDownAndTheLastToReturnGetsItsFullTime() {
        five.topic("orders", 30, 3);
        five.cluster.fence(2, 3, 4);
        five.skip(10 * LOST_MS);
        assertThat(five.waits()).singleElement().asString().startsWith("more than a third");

        five.cluster.unfence(2);
        five.cluster.unfence(3);
        five.skip(LOST_MS / 2);
        assertThat(five.moves).isEmpty();
    }

    @Test
    void aRepairedBrokerDoesNotCountAsPartOfAnOutage() {
        five.topic("orders", 10, 3);
        for (int lost : List.of(4, 3)) {
            five.cluster.fence(lost);
            five.skip(LOST_MS);
            assertThat(five.replicas(lost)).isZero();
        }
    }

    @Test
    void movesAreThrottledAndLimitedAndAreCancelledWhenTheBrokerReturns() {
        five.topic("orders", 100, 3);
        List<List<Integer>> before = five.partitions().stream()
                .map(each -> each.replicas().stream().sorted().toList())
                .toList();
        five.copies = false;
        five.cluster.fence(4);
        five.skip(LOST_MS);
        List<PartitionImage> moving =
                five.partitions().stream().filter(PartitionImage::isMoving).toList();
        assertThat(moving).isNotEmpty().allMatch(each -> each.throttleBytesPerS() == 50_000_000);
        assertThat(moving.stream()
                        .collect(Collectors.groupingBy(PartitionImage::adding))
                        .values())
                .allMatch(received -> received.size() <= 4);

        five.alter(AlterBalancerRequest.newBuilder()
                .setSet(BalancerSettings.newBuilder().setThrottleBytesPerS(7)));
        five.run(2);
        assertThat(five.partitions())
                .filteredOn(PartitionImage::isMoving)
                .hasSameSizeAs(moving)
                .allMatch(each -> each.throttleBytesPerS() == 7);

        five.cluster.unfence(4);
        five.run(2);
        assertThat(five.partitions().stream()
                        .map(each -> each.replicas().stream().sorted().toList()))
                .isEqualTo(before);
    }

    @Test
    void theMostEndangeredPartitionGoesFirstAndALeaderlessOneIsReported() {
        BalancedCluster six = new BalancedCluster(BALANCER_MODE_REPAIR, "", "", "", "", "", "");
        six.topic("safer", 20, 3, Collections.nCopies(20, List.of(0, 1, 5)));
        UUID endangered = six.topic("endangered", 1, 3, List.of(List.of(0, 4, 5)));
        six.topic("gone", 1, 1, List.of(List.of(5)));
        six.cluster.fence(4, 5);
        six.skip(LOST_MS);
        six.run(5);

        assertThat(BalancerCommands.key(six.moves.get(0)).topicId()).isEqualTo(endangered);
        assertThat(six.replicas(5)).isEqualTo(1);
        assertThat(six.waits()).singleElement().asString().contains("no leader");
    }

    @Test
    void aMoveWhoseNewBrokerIsLostGoesElsewhere() {
        BalancedCluster six = new BalancedCluster(BALANCER_MODE_REPAIR, "", "", "", "", "", "");
        six.topic("orders", 1, 3, List.of(List.of(0, 1, 2)));
        six.copies = false;
        six.cluster.fence(2);
        six.skip(LOST_MS);
        six.cluster.fence(3);
        six.copies = true;
        six.skip(LOST_MS);

        assertThat(six.partitions().get(0).isr()).containsExactlyInAnyOrder(0, 1, 4);
        six.assertSettled();
    }

    @Test
    void anOperatorsMoveIsLeftAloneEvenIfItBeganAfterThePlan() {
        PartitionKey key = new PartitionKey(five.topic("orders", 1, 3, List.of(List.of(0, 1, 2))), 0);
        five.copies = false;
        five.cluster.fence(2);
        five.run(5);
        five.nowMs += LOST_MS;
        ClusterCommand planned = five.due().orElseThrow();
        five.cluster.ok(new ReassignPartitions(List.of(new ReplicaChange(key, List.of(0, 4, 2)))));
        PartitionImage operators = five.cluster.partition(key);

        five.cluster.ok(planned);
        assertThat(five.cluster.submit(planned).isOk()).as("a repeated step").isFalse();
        five.run(5);

        assertThat(five.cluster.partition(key)).isEqualTo(operators);
        assertThat(five.waits()).singleElement().asString().contains("operator");
    }

    @Test
    void aRepairFillsNoDiskAndSaysWhyItWaits() {
        BalancedCluster four = new BalancedCluster(BALANCER_MODE_REPAIR, "", "", "", "");
        UUID topic = four.topic("orders", 3, 3, Collections.nCopies(3, List.of(0, 1, 2)));
        IntStream.range(0, 3).forEach(number -> four.sizes.put(new PartitionKey(topic, number), 40L));
        four.diskBytes.put(3, 100L);
        four.cluster.fence(2);
        four.skip(LOST_MS);

        assertThat(four.usedBytes(3)).isEqualTo(80);
        assertThat(four.waits()).singleElement().asString().contains("below 90% of its disk");
    }
}
