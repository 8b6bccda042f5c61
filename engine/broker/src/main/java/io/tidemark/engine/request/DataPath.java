// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.log.HiddenRecords;
import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.memory.NodeMemory;
import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.engine.runtime.PartitionDirectory;
import io.tidemark.engine.runtime.read.RetractionIndex;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the operations on records work with.
 *
 * @param directory finds the shard of a partition
 * @param image the latest metadata image
 * @param authorizer decides what callers may do
 * @param memory the node's budgets, shared by all listeners
 * @param metrics counts requests
 * @param decoding decompresses records for consumers that ask for plain ones
 * @param quotas the clients' quotas, shared by all listeners
 */
public record DataPath(
        PartitionDirectory directory,
        Supplier<ClusterImage> image,
        Authorizer authorizer,
        NodeMemory memory,
        EngineMetrics metrics,
        Executor decoding,
        ClientQuotas quotas) {
    static final String OPEN_MEMORY = "memory for open requests";
    static final String PRODUCE_MEMORY = "memory for unacknowledged writes";
    static final String SHARD_FULL = "the queue of this partition's shard is full";
    static final String TOO_MANY_OPEN = "the node has no memory for more open requests; retry with back-off";

    // Estimates of the heap behind a request, the listener's call and the response's fixed fields included.
    private static final int REQUEST_BYTES = 2_560;
    private static final int PARTITION_BYTES = 512;

    /** Resolves topics. Its hints name no leader for the partitions that this broker has withdrawn from. */
    public TopicAccess topics() {
        return new TopicAccess(image, authorizer, "", key -> directory.hasWithdrawnFrom(key));
    }

    /** What the latest image hides from the partition's consumers. */
    HiddenRecords erased(PartitionKey key) {
        return directory.part(RetractionIndex.class).erased(image.get(), key);
    }

    HiddenRecords hidden(PartitionKey key) {
        return directory.part(RetractionIndex.class).of(image.get(), key);
    }

    /** Charges an open request to the lease; null on success. */
    @Nullable
    Refusal admit(MemoryPool.Lease lease, int partitions, int requestBytes) {
        // The response repeats each topic name, and so may an error message.
        long bytes = REQUEST_BYTES + (long) partitions * PARTITION_BYTES + 3L * requestBytes;
        if (bytes > memory.open().capacityBytes()) {
            return Refusal.invalid(
                    "a request for " + partitions + " partitions is too large for this node's heap; split it");
        }
        return lease.tryHold(bytes) ? null : overloaded(lease, OPEN_MEMORY, TOO_MANY_OPEN);
    }

    /** A lease within the shares of the caller's connection and user. */
    MemoryPool.Lease lease(MemoryPool pool, RequestContext caller) {
        return pool.lease(caller.peer(), authorizer.shareOf(caller));
    }

    /** The refusal for a lease that could not grow. It names the user if its share of the limit was the cause. */
    Refusal overloaded(MemoryPool.Lease lease, String limit, String otherwise) {
        String user = lease.refusedUser();
        return user == null ? overloaded(otherwise) : overShare(user, limit);
    }

    Refusal overShare(String user, String limit) {
        authorizer.refusals().add(limit, user);
        return overloaded(ShareRefusals.message(user, limit) + "; retry with back-off");
    }

    Refusal overloaded(String message) {
        metrics.requestOverloaded();
        return Refusal.overloaded(message);
    }
}
