// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.ClusterCommand.FailedReplica;
import io.tidemark.metadata.command.ClusterCommand.ReportFailedReplicas;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.CommandAnswer.PartitionOutcome;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.ErrorCode;
import java.util.List;

/**
 * Handles a broker's report of failed logs (KIP-858 for single partitions). The broker leaves the ISR and the eligible
 * leader replicas of those partitions, because it may have lost records. The broker itself stays registered.
 */
final class FailedReplicas {
    private FailedReplicas() {}

    static Decision decide(ClusterDraft cluster, ReportFailedReplicas command) {
        BrokerImage broker = Incarnations.current(cluster, command.sender());
        if (broker == null) {
            return Incarnations.refuse(cluster, command.sender());
        }
        List<PartitionOutcome> outcomes = command.replicas().stream()
                .map(failed -> outcome(cluster, broker.brokerId(), failed))
                .toList();
        return cluster.done(
                new CommandAnswer(ErrorCode.ERROR_CODE_UNSPECIFIED, "", cluster.index(), -1, null, outcomes, -1));
    }

    private static PartitionOutcome outcome(ClusterDraft cluster, int brokerId, FailedReplica failed) {
        PartitionKey key = failed.partition();
        PartitionImage partition = cluster.partition(key);
        if (partition == null) {
            return new PartitionOutcome(key, ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION, null);
        }
        if (!partition.replicas().contains(brokerId)) {
            return new PartitionOutcome(key, ErrorCode.ERROR_CODE_INVALID_REQUEST, partition);
        }
        if (partition.isr().contains(brokerId) || partition.elr().contains(brokerId)) {
            PartitionDraft draft = new PartitionDraft(partition);
            // Not even where losing records is accepted: it has nothing to lead with.
            draft.barred = brokerId;
            // Its log may be reset, so its earlier acknowledgements must never count again, however late they arrive.
            draft.bumpLeaderEpoch();
            IsrDeparture.leave(cluster, key, draft, List.of(brokerId), List.of(brokerId));
        } else if (failed.waitsForTheEndOf(partition.leaderEpoch())) {
            // It is not in the ISR, but the leader may be about to add it based on the log's previous contents.
            PartitionDraft draft = new PartitionDraft(partition);
            draft.bumpLeaderEpoch();
            cluster.put(key, draft);
        }
        return new PartitionOutcome(key, ErrorCode.ERROR_CODE_UNSPECIFIED, cluster.partition(key));
    }
}
