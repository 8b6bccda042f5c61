// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.security.FairShare;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;

/**
 * Bounds the producer state of one shard by refusing new producers. Evicting old ones instead could turn a retry into a
 * duplicate. A partition may grow only while it is smaller than the free room, so a flood of producers takes at most
 * half and other partitions still accept new ones. A partition counts towards the {@link FairShare} of the user that
 * last added a producer to it. Used by the shard's owner only.
 */
public final class ProducerQuota {
    private static final int BYTES_PER_PRODUCER = 200;
    private static final int HEAP_FRACTION = 4;
    private static final long RECOUNT_MS = 1_000;

    private final Collection<PartitionHost> hosts;
    private final Map<PartitionHost, String> users = new HashMap<>();
    private final Map<String, Long> usedByUser = new HashMap<>();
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
        return admits(FairShare.EXEMPT, host, batch, limits, nowMs);
    }

    /** The same, within the share of a user. */
    public boolean admits(String user, PartitionHost host, ByteBuffer batch, MemoryLimits limits, long nowMs) {
        if (!host.replica().startsProducer(batch)) {
            return true;
        }
        long capacity = capacity(limits, nowMs);
        if (host.replica().producerCount() >= capacity - used) {
            return false;
        }
        if (!user.equals(FairShare.EXEMPT) && !charge(user, host, capacity)) {
            return false;
        }
        used++;
        return true;
    }

    /**
     * Returns false if a marker would add a producer for which there is no room. Such a producer has written nothing and is in
     * no user's share, so it gets only the first half of the quota.
     */
    public boolean admitsMarker(PartitionHost host, long producerId, MemoryLimits limits, long nowMs) {
        if (host.replica().transactions().hasProducer(producerId)) {
            return true;
        }
        long capacity = capacity(limits, nowMs);
        if (used >= capacity / 2) {
            return false;
        }
        used++;
        return true;
    }

    private long capacity(MemoryLimits limits, long nowMs) {
        if (nowMs >= recountAtMs) {
            recountAtMs = nowMs + RECOUNT_MS;
            recount();
        }
        return limits.heapBytes() / HEAP_FRACTION / BYTES_PER_PRODUCER / shardCount;
    }

    private boolean charge(String user, PartitionHost host, long capacity) {
        long inherited = user.equals(users.get(host)) ? 0 : host.replica().producerCount();
        long held = usedByUser.getOrDefault(user, 0L) + inherited + 1;
        if (!FairShare.allows(held, used + 1, capacity)) {
            return false;
        }
        String before = users.put(host, user);
        if (before != null) {
            usedByUser.merge(before, -inherited, Long::sum);
        }
        usedByUser.put(user, held);
        return true;
    }

    private void recount() {
        used = 0;
        usedByUser.clear();
        users.keySet().retainAll(new HashSet<>(hosts));
        for (PartitionHost each : hosts) {
            long producers = each.replica().producerCount();
            used += producers;
            usedByUser.merge(users.getOrDefault(each, FairShare.EXEMPT), producers, Long::sum);
        }
    }
}
