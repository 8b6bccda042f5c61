// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.observe;

import io.tidemark.v1.CorruptReplica;
import io.tidemark.v1.RemovedTierReplica;
import io.tidemark.v1.TierDeletionFailure;
import java.util.List;

/**
 * A broker at one moment.
 *
 * @param wallMs its wall clock, milliseconds since 1970-01-01 UTC
 * @param diskUsableBytes what its logs' disk has left
 * @param diskTotalBytes size of that disk
 * @param partitions its partitions
 * @param tierDeletionFailures the topics whose unused objects it has failed to delete
 * @param removedTierReplicas its reassigned replicas whose uploaded records the store has not confirmed
 * @param losses the losses of records that no operator has acknowledged
 */
public record BrokerSnapshot(
        long wallMs,
        long diskUsableBytes,
        long diskTotalBytes,
        List<PartitionSnapshot> partitions,
        List<TierDeletionFailure> tierDeletionFailures,
        List<RemovedTierReplica> removedTierReplicas,
        List<CorruptReplica> losses) {}
