// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.DamagedLogException;
import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.engine.runtime.replica.DamagedReplicas;
import io.tidemark.engine.runtime.replica.Isolation;
import io.tidemark.engine.runtime.replica.LogEndReports;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The services that a partition's host uses besides its log.
 *
 * @param fetchers fetches from leaders
 * @param isrProposer sends ISR proposals to the controller
 * @param flusher fsyncs logs
 * @param highWatermarks checkpoints high watermarks as hints
 * @param reads runs reads that may block on the disk
 * @param logEnds reports log ends to the controller
 * @param failures reports failed replicas to the controller
 * @param damaged corrupt replicas that await repair
 * @param lease the broker's lease
 * @param image the broker's current image, which may be ahead of what a shard has applied
 * @param metrics the engine's metrics
 * @param isolation decides which replicas refuse clients while the broker has no lease
 */
record HostPorts(
        ReplicaFetchers fetchers,
        IsrProposer isrProposer,
        LogFlusher flusher,
        HighWatermarkHints highWatermarks,
        Executor reads,
        LogEndReports logEnds,
        FailureReports failures,
        DamagedReplicas damaged,
        BrokerLease lease,
        Supplier<ClusterImage> image,
        EngineMetrics metrics,
        Isolation isolation) {
    /** For a broker that has not heard from a peer yet. */
    HostPorts(
            ReplicaFetchers fetchers,
            IsrProposer isrProposer,
            LogFlusher flusher,
            HighWatermarkHints highWatermarks,
            Executor reads,
            LogEndReports logEnds,
            FailureReports failures,
            DamagedReplicas damaged,
            BrokerLease lease,
            Supplier<ClusterImage> image,
            EngineMetrics metrics) {
        this(
                fetchers,
                isrProposer,
                flusher,
                highWatermarks,
                reads,
                logEnds,
                failures,
                damaged,
                lease,
                image,
                metrics,
                new Isolation());
    }

    /**
     * Whether the broker's lease covers a replica in that leader epoch. A lease vouches for the broker's image, and is
     * renewed even while a shard has yet to apply a leader change from that image (R60).
     */
    boolean isLeased(PartitionKey key, int leaderEpoch, long nowMs) {
        if (!lease.isValid(nowMs)) {
            return false;
        }
        // Read after the lease, so the image is at least as new as the one that the lease was granted for.
        PartitionImage current = image.get().partition(key);
        return current != null && current.leaderEpoch() == leaderEpoch;
    }

    /**
     * Records that a replica stopped, or failed to start, because of corruption. It is repaired once the controller no
     * longer relies on it.
     *
     * @param isr the ISR as this broker knows it
     */
    void damageFound(PartitionKey key, int leaderEpoch, List<Integer> isr, String reason) {
        damaged.found(key, leaderEpoch, isr);
        failures.damageFound(key, leaderEpoch, reason);
    }

    /** Whether a replica that failed to start should try again, because its log is being repaired in place. */
    boolean awaitsRepair(PartitionKey key, Throwable failure, boolean isFirst) {
        boolean retries =
                failure instanceof DamagedLogException && damaged.repairs().retriesOpen(key);
        if (retries && isFirst) {
            metrics.damageFound();
        }
        return retries;
    }
}
