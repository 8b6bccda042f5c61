// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.metadata.command.ClusterCommand.FailedReplica;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports failed local replicas to the controller, so that it stops relying on them and elects other leaders. A report
 * is repeated while the image still relies on the replica, or still shows the leader epoch in which corruption was
 * found. {@link #run} sends the reports that are due. Thread-safe.
 */
final class FailureReports implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(FailureReports.class);
    /** A failed log stays failed until the process starts again. */
    private static final int EVERY_EPOCH = Integer.MAX_VALUE;

    private static final int NO_DAMAGE = -1;

    private final int brokerId;
    private final Supplier<ClusterImage> image;
    private final FailedReplicaSender sender;
    private final Map<PartitionKey, Failure> failures = new ConcurrentHashMap<>();
    private final AtomicBoolean underWay = new AtomicBoolean();

    /** A failure, the last leader epoch in which it applies, and the epoch in which corruption was found, if any. */
    private record Failure(int lastLeaderEpoch, int damagedInEpoch, String reason) {}

    FailureReports(int brokerId, Supplier<ClusterImage> image, FailedReplicaSender sender) {
        this.brokerId = brokerId;
        this.image = image;
        this.sender = sender;
    }

    /** The partition's log failed, or could not be opened. */
    void logFailed(PartitionKey key, String reason) {
        failures.put(key, new Failure(EVERY_EPOCH, NO_DAMAGE, reason));
    }

    /** Records corruption found in a leader epoch. The replica is repaired after that epoch has ended. */
    void damageFound(PartitionKey key, int leaderEpoch, String reason) {
        failures.put(key, new Failure(EVERY_EPOCH, leaderEpoch, reason));
    }

    /** This broker cannot lead the partition. It may continue as a follower once another broker leads. */
    void giveUpLeadership(PartitionKey key, int leaderEpoch, String reason) {
        failures.putIfAbsent(key, new Failure(leaderEpoch, NO_DAMAGE, reason));
    }

    /** Forgets a partition that has left this broker. */
    void forget(PartitionKey key) {
        failures.remove(key);
    }

    @Override
    public void run() {
        ClusterImage current = image.get();
        failures.entrySet().removeIf(entry -> isOver(entry.getValue(), current.partition(entry.getKey())));
        List<FailedReplica> due = new ArrayList<>();
        failures.forEach((key, failure) -> {
            if (isDue(failure, current.partition(key))) {
                due.add(new FailedReplica(key, failure.damagedInEpoch));
            }
        });
        if (due.isEmpty() || !underWay.compareAndSet(false, true)) {
            return;
        }
        due.forEach(failed -> LOG.info(
                "Reporting the failed local replica of {} to the controller: {}",
                failed.partition(),
                reasonOf(failed.partition())));
        sender.send(due).whenComplete((answer, failure) -> {
            underWay.set(false);
            if (answer == null || !answer.isOk()) {
                LOG.info("Failed to report failed replicas to the controller; retrying");
            }
        });
    }

    private String reasonOf(PartitionKey key) {
        Failure failure = failures.get(key);
        return failure == null ? "" : failure.reason;
    }

    private static boolean isOver(Failure failure, @Nullable PartitionImage partition) {
        return partition != null && partition.leaderEpoch() > failure.lastLeaderEpoch;
    }

    /** A leader that only wants to resign stays if no other replica is in sync, since its log is intact. */
    private boolean isDue(Failure failure, @Nullable PartitionImage partition) {
        boolean mayLeave = failure.lastLeaderEpoch == EVERY_EPOCH
                || (partition != null && partition.isr().size() > 1);
        return isToBeFenced(failure, partition) || (mayLeave && countsOn(partition));
    }

    /** Until its epoch ends, the leader may still rely on acknowledgements of the corrupt log. */
    private static boolean isToBeFenced(Failure failure, @Nullable PartitionImage partition) {
        return partition != null
                && failure.damagedInEpoch != NO_DAMAGE
                && partition.leaderEpoch() <= failure.damagedInEpoch;
    }

    private boolean countsOn(@Nullable PartitionImage partition) {
        return partition != null
                && (partition.leader() == brokerId
                        || partition.isr().contains(brokerId)
                        || partition.elr().contains(brokerId));
    }
}
