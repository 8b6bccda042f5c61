// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Sites;
import io.tidemark.metadata.image.Table;
import io.tidemark.v1.AlterBalancerRequest;
import io.tidemark.v1.BalancerMode;
import io.tidemark.v1.BalancerMoveRecord;
import io.tidemark.v1.BalancerSettings;
import io.tidemark.v1.BalancerStatusRecord;
import io.tidemark.v1.BalancerStep;
import io.tidemark.v1.CommandRecord.CommandCase;
import io.tidemark.v1.DecommissionRecord;
import io.tidemark.v1.DiskReport;
import io.tidemark.v1.MoveGoal;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The commands and tables of the balancer, which repairs, empties and fills brokers. */
public final class BalancerCommands {
    /** The reassignments that the balancer started. A row may outlast its reassignment until the next step. */
    public static final Table<PartitionKey, BalancerMoveRecord> MOVES = Table.of(
                    "balancer-moves", BalancerMoveRecord.parser(), BalancerCommands::key)
            .ownedByTopic(row -> key(row).topicId());

    /** The decommissioned brokers by id. Unregistering a broker frees its id. */
    public static final Table<Integer, DecommissionRecord> DECOMMISSIONS = Table.of(
                    "decommissions", DecommissionRecord.parser(), DecommissionRecord::getBrokerId)
            .ownedByBroker(DecommissionRecord::getBrokerId);

    /** At most one row, with the key 0. */
    public static final Table<Integer, BalancerStatusRecord> STATUS =
            Table.of("balancer-status", BalancerStatusRecord.parser(), row -> 0);

    /** At most one row, with the key 0. */
    public static final Table<Integer, BalancerSettings> OVERRIDES =
            Table.of("balancer-overrides", BalancerSettings.parser(), row -> 0);

    static final CommandFamily FAMILY = CommandFamily.of(
                    new CommandType<>(
                            Alter.class,
                            Caller.ADMIN,
                            FeatureLevel.SELF_REPAIR,
                            CommandCase.ALTER_BALANCER,
                            (command, entry) -> entry.setAlterBalancer(command.request()),
                            entry -> new Alter(entry.getAlterBalancer())),
                    new CommandType<>(
                            Step.class,
                            Caller.CONTROLLER,
                            FeatureLevel.SELF_REPAIR,
                            CommandCase.BALANCER_STEP,
                            (command, entry) -> entry.setBalancerStep(command.step()),
                            entry -> new Step(entry.getBalancerStep())),
                    new CommandType<>(
                            ReportDisk.class,
                            Caller.BROKER,
                            FeatureLevel.SELF_REPAIR,
                            CommandCase.REPORT_DISK,
                            (command, entry) -> entry.setReportDisk(command.report()),
                            entry -> new ReportDisk(entry.getReportDisk())))
            .withTables(MOVES, DECOMMISSIONS, STATUS, OVERRIDES, Sites.ADOPTIONS);

    private BalancerCommands() {}

    /** Changes the balancer's settings, or decommissions brokers. */
    public record Alter(AlterBalancerRequest request) implements ClusterCommand.Extension {}

    /** Starts and cancels the balancer's moves, and stores its status. Controller only. */
    public record Step(BalancerStep step) implements ClusterCommand.Extension {
        @Override
        public String toString() {
            List<String> parts = new ArrayList<>();
            step.getMovesList()
                    .forEach(move -> parts.add(key(move)
                            + (move.getReplicasCount() == 0 ? " cancelled" : " to " + move.getReplicasList())
                            + " for " + move.getGoal()));
            step.getStatus().getWaitsList().forEach(wait -> parts.add(wait.getGoal() + " waits: " + wait.getReason()));
            return "BalancerStep " + step.getStatus().getStep() + " " + parts;
        }
    }

    /** A broker's disk use, for the active controller's memory. */
    public record ReportDisk(DiskReport report) implements ClusterCommand.Extension {
        /** The most replicas that a report lists. */
        public static final int REPLICAS_MAX = 256;
    }

    /** The partition of a move. */
    public static PartitionKey key(BalancerMoveRecord move) {
        return new PartitionKey(IdCodec.rowKey(move.getTopicId()), move.getPartition());
    }

    /** Whether the broker is being emptied, or has been. It gets no new replica. */
    public static boolean isDecommissioned(ClusterImage image, int brokerId) {
        return image.rows(DECOMMISSIONS).containsKey(brokerId);
    }

    /** What the balancer last found; the default instance if it has never run. */
    public static BalancerStatusRecord status(ClusterImage image) {
        return image.rows(STATUS).getOrDefault(0, BalancerStatusRecord.getDefaultInstance());
    }

    /** The settings that an operator has set on the running cluster. */
    public static BalancerSettings overrides(ClusterImage image) {
        return image.rows(OVERRIDES).getOrDefault(0, BalancerSettings.getDefaultInstance());
    }

    /** The settings in force under a controller with these node settings. */
    public static BalancerSettings settings(ClusterImage image, BalancerSettings defaults) {
        return BalancerSettings.newBuilder()
                .setMode(BalancerMode.BALANCER_MODE_OFF)
                .mergeFrom(defaults)
                .mergeFrom(overrides(image))
                .build();
    }

    /** The settings in force as of the balancer's last step. */
    public static BalancerSettings settings(ClusterImage image) {
        return settings(image, status(image).getDefaults());
    }

    /** Whether the balancer may start moves, for which it needs the brokers' disk reports. */
    public static boolean isActive(ClusterImage image) {
        return settings(image).getMode() != BalancerMode.BALANCER_MODE_OFF
                || !image.rows(DECOMMISSIONS).isEmpty()
                || !image.rows(Sites.ADOPTIONS).isEmpty();
    }

    /** The reassignments that the balancer started and that are still running. */
    public static SortedMap<PartitionKey, MoveGoal> running(ClusterImage image) {
        SortedMap<PartitionKey, MoveGoal> running = new TreeMap<>();
        image.rows(MOVES).forEach((key, move) -> {
            PartitionImage partition = image.partition(key);
            if (partition != null && partition.isMoving()) {
                running.put(key, move.getGoal());
            }
        });
        return running;
    }
}
