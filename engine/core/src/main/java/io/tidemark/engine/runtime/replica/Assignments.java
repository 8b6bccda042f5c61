// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.replica;

import io.tidemark.engine.replication.PartitionAssignment;
import io.tidemark.engine.replication.ReplicaLife;
import io.tidemark.engine.replication.WriteAccess;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Demotion;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.RecoveryState;
import io.tidemark.metadata.image.Retractions;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.PartitionTruncation;
import io.tidemark.v1.TopicStatus;
import io.tidemark.wire.OffsetGaps;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Translates partition metadata into the replication core's {@link PartitionAssignment}. */
public final class Assignments {
    private Assignments() {}

    /**
     * Builds the assignment.
     *
     * @param before the partition in this broker's previous image; null if it was absent
     */
    public static PartitionAssignment of(
            ClusterImage image,
            UUID topicId,
            PartitionImage partition,
            @Nullable PartitionImage before,
            WriteAccess access) {
        return new PartitionAssignment(
                image.index(),
                partition.replicas(),
                partition.isr(),
                partition.leader(),
                partition.leaderEpoch(),
                partition.partitionEpoch(),
                partition.minIsr(),
                partition.recovery() == RecoveryState.RECOVERING,
                partition.recovery() == RecoveryState.UNFLUSHED,
                // A replica that was away for two failbacks must also give up committed records below the last fork.
                Math.max(partition.lastUncleanLeaderEpoch(), access.truncation().leaderEpoch()),
                predecessorServes(image, partition, before),
                lives(image, partition, broker -> mayJoinIsr(image, partition, broker)),
                lives(image, partition, broker -> true),
                mayElectOutsideIsr(image, topicId, partition),
                access,
                partition.elr(),
                TopicConfigs.of(image, topicId).get(TopicConfigs.CLEANUP_POLICY).contains("compact"),
                partition.minRacks(),
                partition.racks());
    }

    public static WriteAccess access(ClusterImage image, TopicImage topic, int partition) {
        WriteAccess.Mode mode =
                switch (topic.state(partition)) {
                    case TOPIC_STATE_WRITABLE -> WriteAccess.Mode.PRODUCE;
                    case TOPIC_STATE_RESTORING, TOPIC_STATE_MIRROR -> WriteAccess.Mode.IMPORT;
                    case TOPIC_STATE_PROMOTING -> WriteAccess.Mode.PROMOTING;
                    default -> WriteAccess.Mode.SEALED;
                };
        return new WriteAccess(
                mode,
                topic.status().getOwner(),
                truncation(topic, partition),
                topic.status().getForksCount() > 0 ? Math.max(0, topic.forkOffset(partition)) : 0,
                resumeOffset(mode, image, topic, partition));
    }

    private static long resumeOffset(WriteAccess.Mode mode, ClusterImage image, TopicImage topic, int partition) {
        TopicStatus status = topic.status();
        return switch (mode) {
            case PRODUCE ->
                Math.max(
                        OffsetGaps.resumeOffset(status.getGapsList(), partition),
                        Retractions.resumeOffset(image, topic, partition));
            case PROMOTING -> OffsetGaps.ofLastFork(status).isPresent() ? Long.MAX_VALUE : 0;
            case IMPORT, SEALED -> 0;
        };
    }

    private static WriteAccess.Truncation truncation(TopicImage topic, int partition) {
        if (partition >= topic.status().getTruncationsCount()) {
            return WriteAccess.Truncation.NONE;
        }
        PartitionTruncation truncation = topic.status().getTruncations(partition);
        return new WriteAccess.Truncation(truncation.getOffset(), truncation.getLeaderEpoch());
    }

    /** Whether the controller may, without an operator, elect a replica that the leader does not wait for (R15). */
    private static boolean mayElectOutsideIsr(ClusterImage image, UUID topicId, PartitionImage partition) {
        return !partition.isr().containsAll(partition.replicas())
                && TopicConfigs.of(image, topicId).uncleanLeaderElection();
    }

    /**
     * Whether a former leader may still be serving: it is neither fenced nor in the ISR, where it would have to learn
     * of its successor before anything is committed. If the image skipped leader epochs, any replica may have led.
     */
    private static boolean predecessorServes(
            ClusterImage image, PartitionImage partition, @Nullable PartitionImage before) {
        if (partition.leaderEpoch() == 0) {
            return false;
        } else if (before == null) {
            return image.brokers().keySet().stream().anyMatch(brokerId -> servesUnheard(image, partition, brokerId));
        }
        Set<Integer> candidates = new TreeSet<>(before.isr());
        candidates.add(before.leader());
        if (partition.leaderEpoch() > before.leaderEpoch() + 1) {
            candidates.addAll(before.replicas());
            candidates.addAll(partition.replicas());
        }
        return candidates.stream().anyMatch(brokerId -> servesUnheard(image, partition, brokerId));
    }

    /** A demoted broker that cannot replicate would hold up the high watermark: it joins only an ISR that needs it. */
    private static boolean mayJoinIsr(ClusterImage image, PartitionImage partition, BrokerImage broker) {
        Demotion demotion = Demotion.of(image, broker.brokerId());
        return broker.isEligible()
                && (demotion == null
                        || demotion.canReplicate()
                        || partition.isr().size() < partition.minIsr()
                        || addsRack(partition, broker.brokerId()));
    }

    private static boolean addsRack(PartitionImage partition, int brokerId) {
        List<Integer> joined = new ArrayList<>(partition.isr());
        joined.add(brokerId);
        return partition.racksCovered(joined) > partition.racksCovered(partition.isr());
    }

    private static boolean servesUnheard(ClusterImage image, PartitionImage partition, int brokerId) {
        BrokerImage broker = image.brokers().get(brokerId);
        return broker != null
                && !broker.fenced()
                && brokerId != partition.leader()
                && !partition.isr().contains(brokerId);
    }

    private static List<ReplicaLife> lives(
            ClusterImage image, PartitionImage partition, Predicate<BrokerImage> condition) {
        List<ReplicaLife> lives = new ArrayList<>();
        for (int replica : new TreeSet<>(partition.replicas())) {
            BrokerImage broker = image.brokers().get(replica);
            if (broker != null && condition.test(broker)) {
                lives.add(new ReplicaLife(broker.brokerId(), broker.brokerEpoch()));
            }
        }
        return List.copyOf(lives);
    }
}
