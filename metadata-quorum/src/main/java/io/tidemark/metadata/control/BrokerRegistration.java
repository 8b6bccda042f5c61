// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.AddWithinShare;
import io.tidemark.metadata.command.ClusterCommand.RegisterBroker;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.RecoveryState;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.PartitionLimitRecord;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Registers an incarnation of a broker process (KIP-631). It begins fenced, and in one step (guard G35) leaves every in-sync
 * replica set; where it may have lost records it also stops being an eligible leader replica.
 *
 * <p>What may be lost: everything, when the data directory is another one or one of an older incarnation; of topics that are not, or
 * were not always, flushed before they are acknowledged, everything, when the stop was lossy; else only the partitions that the broker
 * names. After any other unclean stop the broker stays eligible but is marked unverified, because a volume can roll back
 * without a trace.
 *
 * <p>Another incarnation under the same id is in the way while it is unfenced, unless the new one proves that it ended: by
 * naming its epoch, which only its clean-shutdown file holds. All others wait until the old incarnation's lease ends and try
 * again.
 */
final class BrokerRegistration {
    private final ClusterDraft cluster;
    private final RegisterBroker command;
    private final @Nullable BrokerImage previous;
    private final boolean everythingUnclean;
    private final boolean unverified;
    private final boolean diskReplaced;
    private final TreeSet<PartitionKey> uncleanPartitions;

    private BrokerRegistration(ClusterDraft cluster, RegisterBroker command) {
        this.cluster = cluster;
        this.command = command;
        this.previous = cluster.broker(command.brokerId());
        this.unverified =
                command.previousBrokerEpoch() < 0 && cluster.before().featureLevel() >= FeatureLevel.METADATA_TABLES;
        this.everythingUnclean = previous == null || isForeignDirectory(previous, command);
        this.diskReplaced = previous != null
                && !command.directoryId().equals(previous.directoryId())
                && cluster.before().featureLevel() >= FeatureLevel.LAGGING_CANDIDATES;
        this.uncleanPartitions = new TreeSet<>(command.uncleanPartitions());
    }

    static Decision decide(ClusterDraft cluster, RegisterBroker command) {
        return new BrokerRegistration(cluster, command).decide();
    }

    private static boolean isForeignDirectory(BrokerImage previous, RegisterBroker command) {
        boolean olderIncarnation =
                command.previousBrokerEpoch() >= 0 && command.previousBrokerEpoch() != previous.brokerEpoch();
        return olderIncarnation || !command.directoryId().equals(previous.directoryId());
    }

    private Decision decide() {
        if (command.brokerId() < 0) {
            return invalid("broker id " + command.brokerId() + " is negative; use 0 or higher");
        }
        int port = command.endpoint().port();
        if (command.endpoint().host().isBlank() || port < 1 || port > 65535) {
            return invalid("broker " + command.brokerId() + " has no valid advertised address; set a host and a"
                    + " port from 1 to 65535");
        }
        int clusterLevel = cluster.before().featureLevel();
        if (command.supportedLevel() < clusterLevel) {
            return cluster.refused(
                    ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL,
                    "the cluster's feature level is " + clusterLevel + " and broker " + command.brokerId()
                            + " supports up to " + command.supportedLevel()
                            + "; upgrade the broker");
        }
        if (previous != null && previous.incarnationId().equals(command.incarnationId())) {
            return registered(previous.brokerEpoch());
        }
        String outsideSites = SiteRules.registrationProblem(cluster.before(), command.brokerId(), command.rack());
        if (outsideSites != null) {
            return invalid(outsideSites);
        }
        if (previous != null && isOvertaken(previous)) {
            return cluster.refused(
                    ErrorCode.ERROR_CODE_DUPLICATE_BROKER_REGISTRATION,
                    "broker " + command.brokerId() + " was registered with broker epoch " + previous.brokerEpoch()
                            + " after this registration began; check that only one process uses this node.id");
        }
        if (previous != null && isInTheWay(previous)) {
            return cluster.refused(
                    ErrorCode.ERROR_CODE_DUPLICATE_BROKER_REGISTRATION,
                    "broker " + command.brokerId() + " is already running at " + previous.endpoint()
                            + "; stop it, wait for its session to expire, or choose another node.id");
        }
        BrokerImage owner = cluster.before().otherBrokerAt(command.endpoint(), command.brokerId());
        if (owner != null && clusterLevel >= FeatureLevel.SELF_REPAIR) {
            return cluster.refused(
                    ErrorCode.ERROR_CODE_DUPLICATE_BROKER_REGISTRATION,
                    "broker " + owner.brokerId() + " already advertises " + owner.endpoint()
                            + "; set advertised.listeners to an address that reaches broker " + command.brokerId());
        }
        cluster.put(newIncarnation());
        if (command.partitionLimit() > 0 && clusterLevel >= FeatureLevel.PARTITION_LIMITS) {
            cluster.put(
                    AddWithinShare.LIMITS,
                    PartitionLimitRecord.newBuilder()
                            .setBrokerId(command.brokerId())
                            .setPartitions(command.partitionLimit())
                            .build());
        }
        cluster.forEachPartition(this::leave);
        return registered(cluster.index());
    }

    /** Whether another incarnation registered after the sender read the image, so that this registration may be stale. */
    private boolean isOvertaken(BrokerImage other) {
        long observed = command.observedBrokerEpoch();
        return observed != RegisterBroker.NOT_OBSERVED && observed != other.brokerEpoch();
    }

    private boolean isInTheWay(BrokerImage other) {
        return !other.fenced() && command.previousBrokerEpoch() != other.brokerEpoch();
    }

    private BrokerImage newIncarnation() {
        return new BrokerImage(
                command.brokerId(),
                cluster.index(),
                command.incarnationId(),
                command.endpoint(),
                command.rack(),
                command.directoryId(),
                true,
                false,
                false,
                command.replicaSecret(),
                command.supportedLevel());
    }

    private void leave(PartitionKey key, PartitionImage partition) {
        List<Integer> self = List.of(command.brokerId());
        boolean holdsPromise =
                partition.isr().contains(command.brokerId()) || partition.elr().contains(command.brokerId());
        boolean recordsRack = partition.minRacks() > 1 && partition.replicas().contains(command.brokerId());
        boolean admitsLagging = admitsLaggingReplicas(key, partition);
        if (!holdsPromise && !recordsRack && !admitsLagging) {
            return;
        }
        // The broker may be in another rack now, which counts once it has joined the ISR again.
        PartitionDraft draft = new PartitionDraft(partition);
        RackMinimum.locate(cluster, draft);
        if (admitsLagging) {
            draft.lastKnownElr = BrokerIds.where(
                    draft.replicas,
                    id -> !partition.isr().contains(id) && !partition.elr().contains(id) && cluster.broker(id) != null);
        }
        if (!holdsPromise) {
            cluster.put(key, draft);
        } else {
            if (unverified) {
                draft.unverifiedElr = BrokerIds.where(
                        draft.replicas,
                        id -> self.contains(id) || partition.unverifiedElr().contains(id));
            }
            IsrDeparture.leave(
                    cluster,
                    key,
                    draft,
                    self,
                    mayHaveLost(key, partition) || lostPowerWhileRecovering(partition) ? self : List.of());
        }
    }

    /** Otherwise an empty disk or a corrupt log could be elected in preference to a replica that lacks at most the last records. */
    private boolean admitsLaggingReplicas(PartitionKey key, PartitionImage partition) {
        boolean isCorrupt =
                uncleanPartitions.contains(key) && cluster.before().featureLevel() >= FeatureLevel.SAFE_DEFAULTS;
        int self = command.brokerId();
        return (diskReplaced || isCorrupt)
                && Stream.of(partition.isr(), partition.elr(), partition.lastKnownElr())
                        .anyMatch(candidates -> candidates.contains(self));
    }

    /** An uncleanly elected leader may not have fsynced its log before it confirms its recovery, even in a flushed topic. */
    private boolean lostPowerWhileRecovering(PartitionImage partition) {
        return command.lossy()
                && partition.recovery() == RecoveryState.RECOVERING
                && cluster.before().featureLevel() >= FeatureLevel.METADATA_TABLES;
    }

    private boolean mayHaveLost(PartitionKey key, PartitionImage partition) {
        if (everythingUnclean || uncleanPartitions.contains(key)) {
            return true;
        }
        return command.lossy() && !DurabilitySwitch.isAllOnDisk(cluster.configs(key.topicId()), partition);
    }

    private Decision registered(long brokerEpoch) {
        return cluster.done(new CommandAnswer(
                ErrorCode.ERROR_CODE_UNSPECIFIED, "", cluster.index(), brokerEpoch, null, List.of(), -1));
    }

    private Decision invalid(String message) {
        return cluster.refused(ErrorCode.ERROR_CODE_INVALID_REQUEST, message);
    }
}
