// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import io.tidemark.v1.AlterBalancerRequest;
import io.tidemark.v1.BalancerMode;
import io.tidemark.v1.BalancerMoveRecord;
import io.tidemark.v1.BalancerSettings;
import io.tidemark.v1.BalancerStatusRecord;
import io.tidemark.v1.BalancerStep;
import io.tidemark.v1.BalancerWait;
import io.tidemark.v1.DiskReport;
import io.tidemark.v1.MoveGoal;
import io.tidemark.v1.ReplicaSize;
import java.util.List;
import java.util.SortedMap;

/** The balancer's commands for {@link Samples}. */
final class BalancerSamples {
    private static final BalancerSettings SETTINGS = BalancerSettings.newBuilder()
            .setMode(BalancerMode.BALANCER_MODE_REPAIR)
            .setLostAfterMs(60_000)
            .setThrottleBytesPerS(1_000_000)
            .setDiskMaxPercent(70)
            .build();

    private BalancerSamples() {}

    static void addTo(SortedMap<String, ClusterCommand> commands) {
        commands.put(
                "alter-balancer",
                new BalancerCommands.Alter(AlterBalancerRequest.newBuilder()
                        .setSet(SETTINGS)
                        .setReset(true)
                        .addDecommission(4)
                        .addRecommission(5)
                        .setAllowFewerRacks(true)
                        .setIgnoreUnknown(true)
                        .build()));
        commands.put(
                "balancer-step",
                new BalancerCommands.Step(BalancerStep.newBuilder()
                        .setStatus(BalancerStatusRecord.newBuilder()
                                .setStep(1)
                                .setDefaults(SETTINGS)
                                .addLostBrokerEpochs(41)
                                .addWaits(BalancerWait.newBuilder()
                                        .setGoal(MoveGoal.MOVE_GOAL_DISK)
                                        .setReason("no room")
                                        .setPartitions(3)
                                        .setBlocked(true)))
                        .addMoves(BalancerMoveRecord.newBuilder()
                                .setTopicId(IdCodec.write(Samples.TOPIC))
                                .setPartition(1)
                                .setGoal(MoveGoal.MOVE_GOAL_REPAIR)
                                .addAllReplicas(List.of(4, 2))
                                .setPartitionEpoch(9))
                        .build()));
        commands.put(
                "report-disk",
                new BalancerCommands.ReportDisk(DiskReport.newBuilder()
                        .setBrokerId(3)
                        .setBrokerEpoch(41)
                        .setUsedBytes(600)
                        .setTotalBytes(1_000)
                        .addReplicas(ReplicaSize.newBuilder()
                                .setTopicId(IdCodec.write(Samples.TOPIC))
                                .setPartition(1)
                                .setSizeBytes(500))
                        .build()));
    }
}
