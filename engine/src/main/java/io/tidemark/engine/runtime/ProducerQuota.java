// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.memory.MemoryLimits;
import java.nio.ByteBuffer;
import java.util.Collection;

/**
 * Bounds the producer state of one shard by refusing new producers. Evicting old ones instead could turn a retry into a
 * duplicate. A partition may grow only while it is smaller than the free room, so a flood of producers takes at most half
 * and other partitions still accept new ones. Used by the shard's owner only.
 */
public final class ProducerQuota {
    private static final int BYTES_PER_PRODUCER = 200;
    private static final int HEAP_FRACTION = 4;
    private static final long RECOUNT_MS = 1_000;

    private final Collection<PartitionHost> hosts;
    private int shardCount = 1;
    private long recountAtMs = Long.MIN_VALUE;
    private long used;

    /** Counts the producers of a live view of the shard's partitions, followers included. */
    ProducerQuota(Collection<PartitionHost> hosts) {
        this.hosts = hosts;
    }

    /** Divides the node's quota. Call it before the shard runs. */
    void shareAmong(int shards) {
        shardCount = shards;
    }

    /** Returns false if appending the batch would add a producer for which there is no room. */
    public boolean admits(PartitionHost host, ByteBuffer batch, MemoryLimits limits, long nowMs) {
        if (!host.replica().startsProducer(batch)) {
            return true;
        }
        if (nowMs >= recountAtMs) {
            recountAtMs = nowMs + RECOUNT_MS;
            used = hosts.stream()
                    .mapToLong(each -> each.replica().producerCount())
                    .sum();
        }
        long capacity = limits.heapBytes() / HEAP_FRACTION / BYTES_PER_PRODUCER / shardCount;
        if (host.replica().producerCount() >= capacity - used) {
            return false;
        }
        used++;
        return true;
    }
}
