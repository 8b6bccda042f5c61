// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.v1.BalancerMode.BALANCER_MODE_OFF;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.command.ClusterCommand.CreateTopic;
import io.tidemark.metadata.command.ClusterCommand.DeleteTopic;
import io.tidemark.metadata.command.ClusterCommand.ReassignPartitions;
import io.tidemark.metadata.command.ClusterCommand.ReplicaChange;
import io.tidemark.metadata.command.ClusterCommand.UndeleteTopic;
import io.tidemark.metadata.command.ClusterCommand.UnregisterBroker;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.AlterBalancerRequest;
import io.tidemark.v1.BalancerSettings;
import io.tidemark.v1.DecommissionRecord;
import io.tidemark.v1.ErrorCode;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class DecommissionTest {
    private final BalancedCluster five = new BalancedCluster(BALANCER_MODE_OFF, "a", "b", "c", "a", "b");

    @Test
    void emptiesBrokersAcrossARestartAndAControllerChangeAndKeepsTheRacks() {
        five.topic("orders", 30, 3);
        five.topic("single", 10, 1);
        assertThat(five.decommission(3, 4).isOk()).isTrue();
        five.run(2);
        five.cluster.restartKilled(3);
        five.changeController();
        five.run(30);

        assertThat(five.replicas(3) + five.replicas(4)).isZero();
        assertThat(five.partitions())
                .allMatch(each -> five.racks(each) == each.isr().size());
        five.assertSettled();
    }

    @Test
    void aDecommissionedBrokerGetsNoReplicaUntilItIsUnregisteredAndReturns() {
        PartitionKey key = new PartitionKey(five.topic("first", 1, 1, List.of(List.of(0))), 0);
        five.decommission(4);
        five.topic("orders", 20, 3);
        assertThat(five.cluster
                        .submit(new CreateTopic("x", new UUID(5, 5), 1, 1, new TreeMap<>(), List.of(List.of(4))))
                        .message())
                .contains("broker 4 is decommissioned");
        five.cluster.submit(new ReassignPartitions(List.of(new ReplicaChange(key, List.of(4)))));
        assertThat(five.replicas(4)).isZero();
        assertThat(Evacuation.plan(five.cluster.image, List.of(0))).isNotEmpty().noneMatch(move -> move.replicas()
                .contains(4));

        five.cluster.fence(4);
        five.cluster.ok(new UnregisterBroker(five.cluster.life(4)));
        five.cluster.start(4, "b");
        five.topic("later", 5, 1);
        assertThat(five.replicas(4)).isEqualTo(1);
    }

    @Test
    void theTiersConfirmationLastsOnlyAsLongAsItsDecommission() {
        five.decommission(4);
        five.cluster.ok(new BalancerCommands.Alter(AlterBalancerRequest.newBuilder()
                .addAllTierChecked(List.of(3, 4))
                .build()));
        five.decommission(4);
        assertThat(five.cluster.image.rows(BalancerCommands.DECOMMISSIONS).values())
                .extracting(DecommissionRecord::getTierChecked)
                .containsExactly(true);

        five.cluster.ok(new BalancerCommands.Alter(
                AlterBalancerRequest.newBuilder().addRecommission(4).build()));
        five.decommission(4);
        assertThat(five.cluster.image.rows(BalancerCommands.DECOMMISSIONS).values())
                .extracting(DecommissionRecord::getTierChecked)
                .containsExactly(false);
    }

    @Test
    void aBrokerThatWasUnregisteredFirstIsEmptiedAndItsIdIsFreed() {
        five.topic("orders", 10, 3);
        five.cluster.fence(4);
        five.cluster.ok(new UnregisterBroker(five.cluster.life(4)));
        assertThat(five.decommission(4).isOk()).isTrue();
        five.run(10);

        assertThat(five.replicas(4)).isZero();
        assertThat(five.cluster.image.rows(BalancerCommands.DECOMMISSIONS)).isEmpty();
    }

    @Test
    void isRefusedAsAWholeIfTooFewBrokersOrRacksWouldRemain() {
        five.topic("orders", 10, 3);

        assertThat(five.decommission(0, 1, 2, 3, 4).message()).startsWith("no broker would remain");
        assertThat(five.decommission(2, 3, 4).message()).startsWith("2 broker(s) would remain, and topic orders has 3");
        assertThat(five.decommission(2).message()).startsWith("2 rack(s) would remain");
        assertThat(five.decommission(4, 9).message()).startsWith("broker 9 is not registered");
        assertThat(five.cluster.image.rows(BalancerCommands.DECOMMISSIONS)).isEmpty();

        five.alter(AlterBalancerRequest.newBuilder()
                .addDecommission(2)
                .addDecommission(9)
                .setAllowFewerRacks(true)
                .setIgnoreUnknown(true));
        five.run(10);
        assertThat(five.replicas(2)).isZero();
        assertThat(five.decommission(3, 4).isOk())
                .as("an earlier decommission counts")
                .isFalse();
    }

    @Test
    void cancellingEndsTheRunningMoves() {
        five.topic("orders", 10, 3);
        long held = five.replicas(4);
        five.copies = false;
        five.decommission(4);
        five.run(3);
        assertThat(five.partitions()).anyMatch(PartitionImage::isMoving);

        five.alter(AlterBalancerRequest.newBuilder().addRecommission(4).addRecommission(9));
        five.run(3);

        assertThat(five.replicas(4)).isEqualTo(held);
        five.assertSettled();
    }

    @Test
    void waitsForTheOnlyOtherBrokerOfTheRack() {
        five.topic("orders", 1, 3, List.of(List.of(0, 4, 2)));
        five.cluster.fence(1);
        five.decommission(4);
        five.run(5);
        assertThat(five.waits()).singleElement().asString().contains("the rack that the partition needs");

        five.cluster.unfence(1);
        five.run(5);
        assertThat(five.partitions().get(0).replicas()).containsExactlyInAnyOrder(0, 1, 2);
    }

    @Test
    void aDeletedTopicDoesNotBlockADecommissionAndMovesIfItIsRestored() {
        UUID topic = five.topic("orders", 1, 1, List.of(List.of(4)));
        five.cluster.ok(new DeleteTopic(topic, 3_600_000L));
        five.decommission(4);
        five.run(5);
        assertThat(five.waits()).isEmpty();

        five.cluster.ok(new UndeleteTopic(topic, ""));
        five.run(5);
        assertThat(five.replicas(4)).isZero();
    }

    @Test
    void invalidSettingsChangeNothing() {
        for (BalancerSettings.Builder invalid : List.of(
                BalancerSettings.newBuilder().setModeValue(9),
                BalancerSettings.newBuilder().setLostAfterMs(-1),
                BalancerSettings.newBuilder().setThrottleBytesPerS(-1),
                BalancerSettings.newBuilder().setDiskMaxPercent(101))) {
            assertThat(five.alter(AlterBalancerRequest.newBuilder()
                                    .setSet(invalid)
                                    .addDecommission(4))
                            .error())
                    .isEqualTo(ErrorCode.ERROR_CODE_INVALID_CONFIG);
            assertThat(five.cluster.last.delta()).isNull();
        }
    }
}
