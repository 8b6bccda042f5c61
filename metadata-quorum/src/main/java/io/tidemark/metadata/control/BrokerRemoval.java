// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.ClusterCommand.UnregisterBroker;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.ErrorCode;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Forgets a broker that is fenced and will not come back. It stops being a candidate for leadership everywhere; it stays
 * among the replicas until a reassignment takes it out. Where it is the last that may hold the records it is not forgotten,
 * unless their topic is deleted. That partition then has no candidate, and the topic can still be restored with its others.
 */
final class BrokerRemoval {
    private final ClusterDraft cluster;
    private final int brokerId;
    private @Nullable PartitionKey lastHolderOf;

    private BrokerRemoval(ClusterDraft cluster, int brokerId) {
        this.cluster = cluster;
        this.brokerId = brokerId;
    }

    static Decision decide(ClusterDraft cluster, UnregisterBroker command) {
        BrokerImage broker = Incarnations.current(cluster, command.broker());
        if (broker == null) {
            return Incarnations.refuse(cluster, command.broker());
        }
        if (!broker.fenced()) {
            return cluster.refused(
                    ErrorCode.ERROR_CODE_INVALID_REQUEST,
                    "broker " + broker.brokerId() + " is still running; stop it first");
        }
        return new BrokerRemoval(cluster, broker.brokerId()).decide();
    }

    private Decision decide() {
        cluster.remove(brokerId);
        cluster.before().topics().values().forEach(topic -> cluster.forEachPartition(topic, this::leave));
        PartitionKey last = lastHolderOf;
        return last == null
                ? cluster.done()
                : cluster.refused(
                        ErrorCode.ERROR_CODE_INVALID_REQUEST,
                        "broker " + brokerId + " has the last recoverable replica of partition " + last.partition()
                                + " of topic id " + last.topicId()
                                + "; restart it, run an unclean election, or delete the topic with --purge first");
    }

    private boolean isLastHolder(PartitionImage partition) {
        return partition.isr().isEmpty()
                && Stream.concat(partition.elr().stream(), partition.lastKnownElr().stream())
                        .distinct()
                        .toList()
                        .equals(List.of(brokerId));
    }

    private void leave(PartitionKey key, PartitionImage partition) {
        boolean candidate =
                partition.elr().contains(brokerId) || partition.lastKnownElr().contains(brokerId);
        if (!candidate) {
            return;
        }
        PartitionDraft draft = new PartitionDraft(partition);
        draft.elr = BrokerIds.without(draft.elr, List.of(brokerId));
        draft.lastKnownElr = BrokerIds.without(draft.lastKnownElr, List.of(brokerId));
        boolean isExpendable = cluster.isDeleted(key.topicId()) && cluster.featureLevel() >= FeatureLevel.SAFE_DEFAULTS;
        if (isLastHolder(partition) && !isExpendable) {
            lastHolderOf = key;
            return;
        }
        LeaderElection.elect(cluster, key, draft);
        cluster.put(key, draft);
    }
}
