// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.memory.Account;
import io.tidemark.engine.memory.Budget;
import io.tidemark.engine.memory.Ledger;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.security.FairShare;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.function.IntConsumer;

/**
 * Bounds the producer state of one shard by refusing new producers. Evicting old ones instead could turn a retry into a
 * duplicate. A partition may grow only while it is smaller than the free room, so a flood of producers takes at most
 * half and other partitions still accept new ones. A partition counts towards the {@link FairShare} of the user that
 * last added a producer to it. Used by the shard's owner only.
 */
public final class ProducerQuota {
    private static final long RECOUNT_MS = 1_000;

    private final Collection<PartitionHost> hosts;
    private final Map<PartitionHost, String> users = new HashMap<>();
    private int shardCount = 1;
    private long recountAtMs = Long.MIN_VALUE;
    private Account producers = accountOf(1);

    /** Counts the producers of a live view of the shard's partitions, followers included. */
    ProducerQuota(Collection<PartitionHost> hosts) {
        this.hosts = hosts;
    }

    /** Divides the node's quota. Call it before the shard runs. */
    void shareAmong(int shards) {
        shardCount = shards;
        producers = accountOf(shards);
    }

    private static Account accountOf(int shards) {
        return Ledger.ofJvm().account(Budget.PRODUCERS, Ledger.ofJvm().ceiling(Budget.PRODUCERS) / shards);
    }

    /** The same, within the share of a user. */
    public boolean admits(String user, PartitionHost host, ByteBuffer batch, MemoryLimits limits, long nowMs) {
        if (!host.replica().startsProducer(batch)) {
            return true;
        }
        recountIfDue(nowMs);
        long capacity = Math.min(ceiling(limits), producers.capacity());
        if (host.replica().producerCount() >= capacity - producers.used()
                || !(user.equals(FairShare.EXEMPT) || takeOver(user, host, capacity))) {
            return false;
        }
        producers.add(user, 1);
        return true;
    }

    /**
     * Returns false if a marker would add a producer for which there is no room. Such a producer has written nothing and is in
     * no user's share, so it gets only the first half of the quota. Other budgets never reduce that.
     */
    public boolean admitsMarker(PartitionHost host, long producerId, MemoryLimits limits, long nowMs) {
        if (host.replica().transactions().hasProducer(producerId)) {
            return true;
        }
        recountIfDue(nowMs);
        if (producers.used() >= ceiling(limits) / 2) {
            return false;
        }
        producers.add(FairShare.EXEMPT, 1);
        return true;
    }

    /**
     * Runs an import of a mirror, which may not be refused, and passes it the number of producers that its partition may keep. The
     * rule is that of new producers within three quarters of the quota, which leaves room for those that start after a promotion.
     */
    public void copy(PartitionHost host, MemoryLimits limits, long nowMs, IntConsumer importing) {
        recountIfDue(nowMs);
        int before = host.replica().producerCount();
        long room = ceiling(limits) * 3 / 4 - (producers.used() - before);
        importing.accept((int) Math.max(1, Math.min(Integer.MAX_VALUE, room / 2)));
        producers.add(FairShare.EXEMPT, host.replica().producerCount() - before);
    }

    /** The producers that take room in the ledger. */
    long counted() {
        return producers.used();
    }

    private long ceiling(MemoryLimits limits) {
        return Budget.PRODUCERS.ceiling(limits.heapBytes()) / shardCount;
    }

    /** Moves the partition's producers to the user, if they and one more fit its share. */
    private boolean takeOver(String user, PartitionHost host, long capacity) {
        long inherited = user.equals(users.get(host)) ? 0 : host.replica().producerCount();
        if (!FairShare.allows(producers.held(user) + inherited + 1, producers.used() + 1, capacity)) {
            return false;
        }
        producers.attribute(users.getOrDefault(host, FairShare.EXEMPT), -inherited);
        producers.attribute(user, inherited);
        users.put(host, user);
        return true;
    }

    /** Counts the producers that were copied, loaded or expired since the last time. Returns whether that was due. */
    boolean recountIfDue(long nowMs) {
        boolean isDue = nowMs >= recountAtMs;
        if (isDue) {
            recountAtMs = nowMs + RECOUNT_MS;
            producers.reset(hosts.stream()
                    .mapToLong(each -> each.replica().producerCount())
                    .sum());
            if (!users.isEmpty()) {
                users.keySet().retainAll(new HashSet<>(hosts));
                users.forEach(
                        (host, user) -> producers.attribute(user, host.replica().producerCount()));
            }
        }
        return isDue;
    }
}
