// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.faults;

import io.tidemark.metadata.command.BalancerCommands;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.ClusterCommand.BrokerLife;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.v1.AlterBalancerRequest;
import io.tidemark.v1.BalancerMode;
import io.tidemark.v1.BalancerSettings;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The less common things that an operator does to a running cluster, for {@link Fault.Kind#MAINTENANCE}. */
public final class Maintenance {
    private static final long GRACE_MS = 4_000;
    private static final long STOP_WAIT_MS = 3_000;
    private static final long THROTTLE_BYTES_PER_SECOND = 20_000;

    /** Saved plans refer to positions, so add to the end only. */
    public enum Task {
        UNDELETE,
        ADD_PARTITION,
        DRAIN,
        THROTTLED_MOVE,
        // The rest is planned by SelfRepair only.
        REPAIR,
        BALANCE,
        DECOMMISSION,
        SAFE_STOPS;

        int position() {
            return List.of(values()).indexOf(this);
        }
    }

    private final Stage stage;
    private final Consumer<ClusterCommand> submit;

    Maintenance(Stage stage, Consumer<ClusterCommand> submit) {
        this.stage = stage;
        this.submit = submit;
    }

    /** @param brokers some brokers in random order: the target of a move, and the first is the one to drain */
    void run(Fault fault, TopicImage topic, List<Integer> brokers) {
        Task task = Task.values()[fault.b()];
        UUID id = topic.topicId();
        stage.world().reached("maintenance " + task);
        switch (task) {
            case UNDELETE ->
                during(fault, new ClusterCommand.DeleteTopic(id, GRACE_MS), new ClusterCommand.UndeleteTopic(id, ""));
            case ADD_PARTITION ->
                submit.accept(
                        new ClusterCommand.AddPartitions(id, topic.partitions().size() + 1, List.of()));
            case DRAIN -> drain(fault, brokers.get(0));
            case THROTTLED_MOVE -> {
                var move =
                        new ClusterCommand.ReplicaChange(new PartitionKey(id, 0), brokers, THROTTLE_BYTES_PER_SECOND);
                submit.accept(new ClusterCommand.ReassignPartitions(List.of(move)));
            }
            case REPAIR -> enable(BalancerMode.BALANCER_MODE_REPAIR, fault);
            case BALANCE -> enable(BalancerMode.BALANCER_MODE_BALANCE, fault);
            case DECOMMISSION -> decommission(fault);
            case SAFE_STOPS ->
                brokers.stream()
                        .map(node -> stage.machines().get(node).broker())
                        .filter(Objects::nonNull)
                        .forEach(broker -> broker.leaveSafely(stage.world().nowMs() + STOP_WAIT_MS, fault.forMs()));
        }
    }

    /** Brokers are lost within the length of other faults. Half of the runs copy slowly, so that faults hit running moves. */
    private void enable(BalancerMode mode, Fault fault) {
        submit.accept(new BalancerCommands.Alter(AlterBalancerRequest.newBuilder()
                .setSet(BalancerSettings.newBuilder()
                        .setMode(mode)
                        .setLostAfterMs(fault.forMs() / 2)
                        .setThrottleBytesPerS(fault.forMs() % 2 == 0 ? THROTTLE_BYTES_PER_SECOND : Integer.MAX_VALUE))
                .build()));
    }

    /** Three brokers always stay, since a topic may have to be created again even if the cancellation is lost. */
    private void decommission(Fault fault) {
        List<Integer> spare =
                IntStream.range(3, stage.machines().size()).boxed().toList();
        ClusterCommand begin = new BalancerCommands.Alter(
                AlterBalancerRequest.newBuilder().addAllDecommission(spare).build());
        if (fault.forMs() % 2 == 0) {
            submit.accept(begin);
        } else {
            during(
                    fault,
                    begin,
                    new BalancerCommands.Alter(AlterBalancerRequest.newBuilder()
                            .addAllRecommission(spare)
                            .build()));
        }
    }

    private void drain(Fault fault, int brokerId) {
        BrokerImage broker = stage.quorum().image().brokers().get(brokerId);
        if (broker != null) {
            BrokerLife life = new BrokerLife(brokerId, broker.brokerEpoch());
            during(fault, new ClusterCommand.DrainBroker(life, true), new ClusterCommand.DrainBroker(life, false));
        }
    }

    private void during(Fault fault, ClusterCommand begin, ClusterCommand end) {
        submit.accept(begin);
        stage.world().after(fault.forMs() * 1000, null, World.FAULT, () -> submit.accept(end));
    }
}
