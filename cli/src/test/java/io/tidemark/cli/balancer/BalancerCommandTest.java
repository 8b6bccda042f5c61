// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.balancer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.CommandRun;
import io.tidemark.cli.FakeCluster;
import io.tidemark.v1.AlterBalancerRequest;
import io.tidemark.v1.BalancerBroker;
import io.tidemark.v1.BalancerMode;
import io.tidemark.v1.BalancerMove;
import io.tidemark.v1.BalancerSettings;
import io.tidemark.v1.BalancerWait;
import io.tidemark.v1.DescribeBalancerResponse;
import io.tidemark.v1.MoveGoal;
import io.tidemark.v1.TierRecord;
import io.tidemark.v1.TopicDescription;
import org.junit.jupiter.api.Test;

class BalancerCommandTest {
    private final FakeCluster cluster = new FakeCluster();

    @Test
    void waitsUntilCurrentMetadataShowsTheBrokerEmpty() {
        cluster.brokerCount = 2;
        cluster.balancer.add(status(broker(0)).setMetadataIndex(9).build());
        cluster.balancer.add(status(broker(2)).build());
        cluster.balancer.add(status(broker(0)).build());

        CommandRun run = CommandRun.of(cluster, "broker", "decommission", "3", "--wait");

        assertThat(run.exitCode()).isZero();
        assertThat(run.err()).contains("broker 3 has 2 replica(s)");
        assertThat(run.out()).isEqualTo("Brokers [3] are empty and can be stopped.\n");
    }

    @Test
    void anEmptyBrokerThatStillVotesIsNotCalledSafeToStop() {
        cluster.balancer.add(status(broker(0)).build());

        CommandRun run = CommandRun.of(cluster, "broker", "decommission", "3", "--wait");

        assertThat(run.exitCode()).isZero();
        assertThat(run.out()).isEqualTo("Brokers [3] are empty.\n");
        assertThat(run.err()).contains("nodes [3] still vote", "tidemark quorum remove");
    }

    @Test
    void aDecommissionThatIsStuckOrWasCancelledIsNoSuccess() {
        cluster.balancer.add(blocked());
        CommandRun stuck = CommandRun.of(cluster, "broker", "decommission", "3", "--wait", "--timeout", "1ms");
        assertThat(stuck.exitCode()).isEqualTo(3);
        assertThat(stuck.err()).contains("broker 3 has 2 replica(s); no room");

        cluster.balancer.clear();
        cluster.balancer.add(status(broker(0).setDecommissioned(false)).build());
        assertThat(CommandRun.of(cluster, "broker", "decommission", "3", "--wait")
                        .exitCode())
                .isEqualTo(1);
    }

    @Test
    void aBrokerThatIsDownHasNotConfirmedItsTieredRecords() {
        cluster.balancer.add(status(broker(0).setDown(true)).build());
        TopicDescription orders = cluster.create("orders", 1, 1);
        assertThat(CommandRun.of(cluster, "broker", "decommission", "3", "--wait")
                        .exitCode())
                .isZero();
        cluster.topics.put(
                "orders",
                orders.toBuilder().addTiers(TierRecord.getDefaultInstance()).build());

        CommandRun run = CommandRun.of(cluster, "broker", "decommission", "3", "--wait");

        assertThat(run.exitCode()).isEqualTo(3);
        assertThat(run.err()).contains("brokers [3]", "tidemark tier verify");
    }

    @Test
    void aBrokerIsNotUnregisteredWhileItRuns() {
        cluster.balancer.add(status(broker(0)).build());

        CommandRun run =
                CommandRun.of(cluster, "broker", "decommission", "3", "--wait", "--unregister", "--timeout", "1ms");

        assertThat(run.exitCode()).isEqualTo(3);
        assertThat(run.err()).contains("broker 3 is empty and still running");
    }

    @Test
    void theStatusSaysWhyEachMoveWaits() {
        cluster.balancer.add(blocked());

        CommandRun run = CommandRun.of(cluster, "balancer", "status");

        assertThat(run.exitCode()).isEqualTo(3);
        assertThat(run.out().lines())
                .contains(
                        "Mode: repair",
                        "3       live, decommissioned  2",
                        "orders-1   decommission  [3]   [2]  broker 2 is down",
                        "Blocked: decommission of 1 partition(s): no room");
    }

    @Test
    void setSendsOnlyTheGivenValuesAndRejectsAZero() {
        assertThat(CommandRun.of(cluster, "balancer", "set").exitCode()).isEqualTo(2);
        assertThat(CommandRun.of(cluster, "balancer", "set", "--throttle", "0").exitCode())
                .isEqualTo(2);
        assertThat(CommandRun.of(cluster, "balancer", "set", "--mode", "balance", "--lost-after", "2m")
                        .exitCode())
                .isZero();

        assertThat(cluster.balancerChanges)
                .extracting(AlterBalancerRequest::getSet)
                .containsExactly(BalancerSettings.newBuilder()
                        .setMode(BalancerMode.BALANCER_MODE_BALANCE)
                        .setLostAfterMs(120_000)
                        .build());
    }

    private static DescribeBalancerResponse blocked() {
        return status(broker(2))
                .addMoves(BalancerMove.newBuilder()
                        .setTopic("orders")
                        .setPartition(1)
                        .setGoal(MoveGoal.MOVE_GOAL_DECOMMISSION)
                        .addRemoving(3)
                        .addAdding(2)
                        .setReason("broker 2 is down"))
                .addWaits(BalancerWait.newBuilder()
                        .setGoal(MoveGoal.MOVE_GOAL_DECOMMISSION)
                        .setPartitions(1)
                        .setReason("no room")
                        .setBlocked(true))
                .build();
    }

    private static BalancerBroker.Builder broker(int replicas) {
        return BalancerBroker.newBuilder()
                .setBrokerId(3)
                .setRegistered(true)
                .setDecommissioned(true)
                .setReplicas(replicas);
    }

    private static DescribeBalancerResponse.Builder status(BalancerBroker.Builder broker) {
        return DescribeBalancerResponse.newBuilder()
                .setMetadataIndex(10)
                .setHasController(true)
                .setSettings(BalancerSettings.newBuilder().setMode(BalancerMode.BALANCER_MODE_REPAIR))
                .addBrokers(broker);
    }
}
