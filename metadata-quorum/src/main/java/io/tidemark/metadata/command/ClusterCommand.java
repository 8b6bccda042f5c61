// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.RecoveryState;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A request to the metadata quorum. A command states intent; its outcome is decided when it is applied from the log. */
public sealed interface ClusterCommand {

    /** Who may submit this command. */
    default Caller caller() {
        return MetadataSchema.typeOf(this).caller();
    }

    /** The lowest cluster feature level at which this command is accepted. */
    default int requiredLevel() {
        return MetadataSchema.typeOf(this).featureLevel();
    }

    /** A command whose record is declared in the file of its family. All new commands implement this. */
    non-sealed interface Extension extends ClusterCommand {}

    /**
     * Gives a new cluster its id.
     *
     * @param clusterId the id
     * @param firstProducerId random start of producer ids
     * @param featureLevel feature level that the cluster begins with
     */
    record FormatCluster(String clusterId, long firstProducerId, int featureLevel) implements ClusterCommand {
        /** With the latest feature level. */
        public FormatCluster(String clusterId, long firstProducerId) {
            this(clusterId, firstProducerId, FeatureLevel.LATEST);
        }
    }

    /**
     * Registers one incarnation of a broker process (KIP-631).
     *
     * @param previousBrokerEpoch epoch that the clean-shutdown file names; -1 after an unclean stop
     * @param lossy whether the stop may have lost what was not flushed
     * @param uncleanPartitions partitions whose recovery found less than was promised
     * @param observedBrokerEpoch epoch of the incarnation under this id that the sender saw when it began, -1 for none; only that
     *     incarnation may be replaced. {@link #NOT_OBSERVED} when it did not look
     * @param supportedLevel highest feature level that the broker's software supports
     * @param partitionLimit the most partitions that the broker should have; 0 if unknown
     */
    record RegisterBroker(
            int brokerId,
            UUID incarnationId,
            Endpoint endpoint,
            String rack,
            UUID directoryId,
            long previousBrokerEpoch,
            boolean lossy,
            List<PartitionKey> uncleanPartitions,
            UUID replicaSecret,
            long observedBrokerEpoch,
            int supportedLevel,
            int partitionLimit)
            implements ClusterCommand {
        /** The sender did not look up the broker epoch it replaces; a {@code MetadataClient} then fills it in. */
        public static final long NOT_OBSERVED = -2;

        /** A copy of this registration that replaces the incarnation with the given broker epoch. */
        public RegisterBroker observing(long brokerEpoch) {
            return new RegisterBroker(
                    brokerId,
                    incarnationId,
                    endpoint,
                    rack,
                    directoryId,
                    previousBrokerEpoch,
                    lossy,
                    uncleanPartitions,
                    replicaSecret,
                    brokerEpoch,
                    supportedLevel,
                    partitionLimit);
        }
    }

    /**
     * One incarnation of a broker.
     *
     * @param brokerId broker id
     * @param brokerEpoch broker epoch
     */
    record BrokerLife(int brokerId, long brokerEpoch) {}

    /** Fences brokers whose lease ended, each only in the incarnation that was seen to end. Controller only. */
    record FenceBrokers(List<BrokerLife> brokers) implements ClusterCommand {}

    /** Lets a registered broker lead and be in sync again. Controller only. */
    record UnfenceBroker(BrokerLife broker) implements ClusterCommand {}

    /** Begins a controlled shutdown: elections away from the broker, out of every ISR. Controller only. */
    record BeginShutdown(BrokerLife broker) implements ClusterCommand {}

    /**
     * Creates a topic.
     *
     * @param assignment explicit replicas per partition; empty for automatic placement
     */
    record CreateTopic(
            String name,
            UUID topicId,
            int partitionCount,
            int replicationFactor,
            SortedMap<String, String> configs,
            List<List<Integer>> assignment)
            implements ClusterCommand {}

    /**
     * Deletes a topic. Until its grace period ends it can be had back.
     *
     * @param graceMs grace period in milliseconds, 0 for none; null for the topic's config
     */
    record DeleteTopic(UUID topicId, @Nullable Long graceMs) implements ClusterCommand {}

    /**
     * Gives back a deleted topic whose grace period has not ended.
     *
     * @param newName the name that it gets; empty for its own
     */
    record UndeleteTopic(UUID topicId, String newName) implements ClusterCommand {}

    /** Removes deleted topics whose grace period has ended. Controller only. */
    record PurgeTopics(List<UUID> topicIds) implements ClusterCommand {}

    /**
     * Gives a topic more partitions.
     *
     * @param partitionCount number of partitions that it shall have
     * @param assignment explicit replicas of each new partition; empty for automatic placement
     */
    record AddPartitions(UUID topicId, int partitionCount, List<List<Integer>> assignment) implements ClusterCommand {}

    /** Starts or cancels reassignments (KIP-455). */
    record ReassignPartitions(List<ReplicaChange> changes) implements ClusterCommand {}

    /**
     * New replicas of one partition.
     *
     * @param replicas the target replicas, in order of preference; empty to cancel the reassignment in progress
     * @param throttleBytesPerS most bytes per second that a broker takes in for the replicas that are being added; 0
     *     for no limit
     * @param force whether to accept replicas that {@code primary.rack} would refuse
     */
    record ReplicaChange(PartitionKey partition, List<Integer> replicas, long throttleBytesPerS, boolean force) {
        /** Without force. */
        public ReplicaChange(PartitionKey partition, List<Integer> replicas, long throttleBytesPerS) {
            this(partition, replicas, throttleBytesPerS, false);
        }

        /** Without a limit. */
        public ReplicaChange(PartitionKey partition, List<Integer> replicas) {
            this(partition, replicas, 0);
        }
    }

    /** A broker's report that the logs of some of its replicas failed. */
    record ReportFailedReplicas(BrokerLife sender, List<FailedReplica> replicas) implements ClusterCommand {
        /** The partitions whose replicas failed. */
        public List<PartitionKey> partitions() {
            return replicas.stream().map(FailedReplica::partition).toList();
        }
    }

    /**
     * A replica that cannot do its work.
     *
     * @param damagedInEpoch leader epoch in which damage was found in its log; the replica begins again with what is whole in
     *     a later one. -1 when the log failed
     */
    record FailedReplica(PartitionKey partition, int damagedInEpoch) {
        private static final int FAILED = -1;

        /** A replica whose log failed. */
        public static FailedReplica failed(PartitionKey partition) {
            return new FailedReplica(partition, FAILED);
        }

        /** Whether damage was found, which what is whole of the log may outlive. */
        public boolean isDamaged() {
            return damagedInEpoch != FAILED;
        }

        /** Whether it waits for the end of a leader epoch to begin again. */
        public boolean waitsForTheEndOf(int leaderEpoch) {
            return isDamaged() && damagedInEpoch == leaderEpoch;
        }
    }

    /**
     * What a broker has of partitions that lost every eligible leader replica (KIP-966). The active controller keeps it in
     * memory; it never enters the log.
     */
    record ReportRecoveredLogs(BrokerLife sender, List<RecoveredLog> logs) implements ClusterCommand {}

    /**
     * What a replica has of a partition.
     *
     * @param lastEpoch leader epoch of the last record; -1 for an empty log
     * @param logEndOffset log end offset
     */
    record RecoveredLog(PartitionKey partition, int lastEpoch, long logEndOffset) {}

    /** Elects the longest logs where no eligible leader replica is left; records may be lost. Controller only. */
    record ElectRecovered(List<RecoveredElection> elections) implements ClusterCommand {}

    /**
     * One such election.
     *
     * @param partitionEpoch partition epoch that the choice is based on
     * @param winner the chosen replica, in the incarnation that reported
     * @param lastEpoch leader epoch of its last record; -1 for an empty log
     * @param logEndOffset its log end offset
     */
    record RecoveredElection(
            PartitionKey partition, int partitionEpoch, BrokerLife winner, int lastEpoch, long logEndOffset) {}

    /** Forgets a broker that is fenced and will not come back. */
    record UnregisterBroker(BrokerLife broker) implements ClusterCommand {}

    /**
     * Drains a broker in this incarnation, or ends it.
     *
     * @param draining false to end it
     */
    record DrainBroker(BrokerLife broker, boolean draining) implements ClusterCommand {}

    /**
     * Permanently raises the cluster's feature level. Controller only: it has asked the voters whether they support it.
     *
     * @param level the level, not below the present one
     */
    record UpgradeFeatures(int level) implements ClusterCommand {}

    /** A leader's proposals of new in-sync replicas. */
    record AlterPartitions(BrokerLife sender, List<IsrProposal> proposals) implements ClusterCommand {}

    /**
     * One proposal of new in-sync replicas.
     *
     * @param leaderEpoch leader epoch of the proposing leader
     * @param partitionEpoch partition epoch that the proposal is based on
     * @param newIsr the new in-sync replicas, each in the incarnation known to the leader
     * @param recovery {@code RECOVERED} ends the recovery after an unclean election
     */
    record IsrProposal(
            PartitionKey partition,
            int leaderEpoch,
            int partitionEpoch,
            List<BrokerLife> newIsr,
            RecoveryState recovery) {}

    /** Elects leaders on request. */
    record ElectLeaders(ElectionKind kind, List<PartitionKey> partitions) implements ClusterCommand {}

    /** How a leader is elected on request. */
    enum ElectionKind {
        /** The first replica, if it is in sync. */
        PREFERRED,
        /** Any live replica, accepting loss. */
        UNCLEAN
    }

    /** Changes configs. */
    record AlterConfigs(List<ConfigChange> changes) implements ClusterCommand {}

    /**
     * One changed config.
     *
     * @param topicId topic; null for the cluster-wide default
     * @param value new value; null removes the key
     */
    record ConfigChange(
            @Nullable UUID topicId, String key, @Nullable String value) {}

    /** Takes a block of producer ids. */
    record AllocateProducerIds(int count) implements ClusterCommand {}

    /** Changes nothing; keeps an idle log moving. Controller only. */
    record NoOp() implements ClusterCommand {}
}
