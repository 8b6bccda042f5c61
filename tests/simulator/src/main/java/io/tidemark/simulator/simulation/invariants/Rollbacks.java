// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.engine.log.PartitionLog;
import io.tidemark.metadata.command.ClusterCommand.AlterPartitions;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.simulator.simulation.cluster.Machine;
import io.tidemark.simulator.simulation.cluster.SimDisk;
import io.tidemark.simulator.simulation.cluster.SimVoter;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.Truth;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;

/**
 * Volumes that roll back without a reboot. A replica that lost committed records this way may be elected only when no intact
 * eligible replica is left, or none returned within the wait; its partition is then beyond the guarantee.
 */
public final class Rollbacks {
    public static final String PASSED_OVER = "election passes over a rolled-back replica";
    public static final String BEYOND_GUARANTEE = "rolled-back replica elected for want of an intact one";

    /** Reached when the wait for an intact replica has run out, although every waiting broker has restarted since it began. */
    public static final String WAITED_ACROSS_RESTART = "the wait for an intact replica outlasts a restart";

    /** When each broker last registered. The controller counts its wait from then, even if that process has ended. */
    private final Map<Integer, Long> registeredMs = new HashMap<>();

    Rollbacks() {}

    void onMetadata(MetadataStep step) {
        step.after().brokers().forEach((id, broker) -> {
            BrokerImage earlier = step.before().brokers().get(id);
            if (earlier == null || earlier.brokerEpoch() != broker.brokerEpoch()) {
                registeredMs.put(id, step.stage().world().nowMs());
            }
        });
        for (TopicImage topic : step.after().topics().values()) {
            for (int number = 0; number < topic.partitions().size(); number++) {
                PartitionKey key = new PartitionKey(topic.topicId(), number);
                PartitionImage before = step.before().partition(key);
                PartitionImage after = topic.partitions().get(number);
                if (before != null && step.command() instanceof AlterPartitions) {
                    after.isr().stream()
                            .filter(member -> !before.isr().contains(member))
                            .forEach(member ->
                                    step.stage().machines().get(member).disk().caughtUp(key));
                }
                if (before != null && before.unverifiedElr().contains(after.leader())) {
                    onUnverifiedWinner(step.stage(), key, before, after);
                }
            }
        }
    }

    private void onUnverifiedWinner(Stage stage, PartitionKey key, PartitionImage before, PartitionImage after) {
        SimDisk disk = stage.machines().get(after.leader()).disk();
        if (stage.oracle().isBeyondBudget(key)) {
            // No replica counts as intact any more, but a second rollback can reach further back than the first.
            if (disk.wasRolledBack(key)
                    && !isAvoidable(stage, key, before, after, id -> holdsSparedPrefix(stage, key, id))) {
                stage.world().reached("a rolled-back replica leads beyond the guarantee again");
                stage.oracle().beyondBudget(key, disk.lossOffset(key));
            }
        } else if (after.lastUncleanLeaderEpoch() <= stage.oracle().truth(key).lossEpoch()) {
            checkElection(stage, key, before, after);
        }
    }

    private void checkElection(Stage stage, PartitionKey key, PartitionImage before, PartitionImage after) {
        Machine winner = stage.machines().get(after.leader());
        if (isIntact(stage, key, after.leader())) {
            if (!before.elr().stream().allMatch(id -> isIntact(stage, key, id))) {
                stage.world().reached(PASSED_OVER);
            }
        } else if (winner.disk().wasRolledBack(key)) {
            if (isAvoidable(stage, key, before, after, id -> isIntact(stage, key, id))) {
                stage.world().violated("I26 an intact eligible replica wins the election", before + " -> " + after);
            }
            if (after.elr().stream().anyMatch(id -> isIntact(stage, key, id))
                    && mayHaveTimedOut(stage, before)
                    && !mayHaveTimedOut(
                            stage, before, id -> stage.machines().get(id).startedMs())) {
                stage.world().reached(WAITED_ACROSS_RESTART);
            }
            stage.world().reached(BEYOND_GUARANTEE);
            stage.oracle().beyondBudget(key, winner.disk().lossOffset(key));
        }
    }

    /** Whether the election passed over a better replica before the wait had ended. */
    private boolean isAvoidable(
            Stage stage, PartitionKey key, PartitionImage before, PartitionImage after, IntPredicate isBetter) {
        // A winner with an unreported loss crashed after its report, and never leads in this epoch.
        return after.elr().stream().anyMatch(isBetter::test)
                && !stage.machines().get(after.leader()).disk().hasUnreportedLoss(key)
                && !mayHaveTimedOut(stage, before);
    }

    private boolean mayHaveTimedOut(Stage stage, PartitionImage partition) {
        return mayHaveTimedOut(stage, partition, id -> Objects.requireNonNull(registeredMs.get(id)));
    }

    /** Simulated clocks run up to 3 % fast. */
    private static boolean mayHaveTimedOut(Stage stage, PartitionImage partition, IntToLongFunction sinceMs) {
        return partition.unverifiedElr().stream()
                .anyMatch(id -> stage.world().nowMs() - sinceMs.applyAsLong(id) >= SimVoter.ROLLBACK_WAIT_MS * 0.95);
    }

    private static boolean holdsSparedPrefix(Stage stage, PartitionKey key, int brokerId) {
        Truth truth = stage.oracle().truth(key);
        PartitionLog log = stage.machines().get(brokerId).disk().log(key);
        return log != null && truth.difference(log, 0, truth.sparedEndOffset()) == null;
    }

    private static boolean isIntact(Stage stage, PartitionKey key, int brokerId) {
        return CandidateCompleteness.faultOf(
                        stage.oracle().truth(key),
                        stage.machines().get(brokerId).disk().log(key))
                == null;
    }
}
