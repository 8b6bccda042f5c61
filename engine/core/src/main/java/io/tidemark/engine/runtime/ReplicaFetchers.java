// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.replication.Effect;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The fetchers of this node, one per leader broker. Running it sends what they gathered. Thread-safe. */
public final class ReplicaFetchers implements Runnable {
    private final Map<Integer, ReplicaFetcher> byLeader = new ConcurrentHashMap<>();
    private final Map<PartitionKey, Integer> leaders = new ConcurrentHashMap<>();
    private final Map<PartitionKey, Effect.SendFetch> deferred = new ConcurrentHashMap<>();
    /** The offset of each first fetch, until a later one differs. */
    private final Map<PartitionKey, Long> firstOffsets = new ConcurrentHashMap<>();

    private final int brokerId;
    private final Parts parts;
    private final AddedReplicasThrottle throttle;

    /** Without a stream; streams open with the first fetch. */
    public ReplicaFetchers(int brokerId, Parts parts) {
        this.brokerId = brokerId;
        this.parts = parts;
        this.throttle = new AddedReplicasThrottle(brokerId, parts.image());
    }

    /**
     * What fetchers work with.
     *
     * @param sender opens streams to leaders
     * @param image the node's image as of now
     * @param shards the shards that receive the responses
     * @param clock time, for limits on what is taken in
     */
    public record Parts(ReplicaFetchSender sender, Supplier<ClusterImage> image, Shards shards, Clock clock) {}

    /**
     * Queues a fetch. Call this on the partition's shard.
     *
     * <p>A replica outside the ISR reports its first progress only after its shard's backlog. It could otherwise join, and
     * then lead, while the shard cannot serve it. Later fetches are not deferred: the high watermark may wait for them.
     */
    void fetch(PartitionKey key, Effect.SendFetch fetch) {
        PartitionShard shard = parts.shards().shardFor(key);
        if (!takeFirstProgress(key, fetch) || !shard.isBehind() || isInSync(key)) {
            deferred.remove(key);
            add(key, fetch);
            return;
        }
        deferred.put(key, fetch);
        shard.handBack(() -> {
            if (deferred.remove(key, fetch)) {
                add(key, fetch);
                shard.atRoundEnd(this);
            }
        });
    }

    private boolean takeFirstProgress(PartitionKey key, Effect.SendFetch fetch) {
        if (!leaders.containsKey(key)) {
            firstOffsets.put(key, fetch.fetchOffset());
        }
        Long first = firstOffsets.get(key);
        return first != null && first != fetch.fetchOffset() && firstOffsets.remove(key, first);
    }

    private boolean isInSync(PartitionKey key) {
        PartitionImage partition = parts.image().get().partition(key);
        return partition != null && partition.isr().contains(brokerId);
    }

    private void add(PartitionKey key, Effect.SendFetch fetch) {
        Integer before = leaders.put(key, fetch.leader());
        if (before != null && before != fetch.leader()) {
            fetcher(before).drop(key);
        }
        fetcher(fetch.leader()).add(key, fetch);
    }

    void drop(PartitionKey key) {
        firstOffsets.remove(key);
        deferred.remove(key);
        Integer leader = leaders.remove(key);
        if (leader != null) {
            fetcher(leader).drop(key);
        }
    }

    @Override
    public void run() {
        byLeader.values().forEach(ReplicaFetcher::flush);
    }

    /** Ends every stream. */
    public void close() {
        deferred.clear();
        byLeader.values().forEach(ReplicaFetcher::close);
    }

    private ReplicaFetcher fetcher(int leader) {
        return byLeader.computeIfAbsent(leader, id -> new ReplicaFetcher(id, parts, throttle));
    }
}
