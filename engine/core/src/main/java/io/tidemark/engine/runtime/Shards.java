// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.observe.PartitionSnapshot;
import io.tidemark.metadata.image.PartitionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The shards of this node, and which of them owns a partition: always the same one. Thread-safe. */
public final class Shards {
    private final List<PartitionShard> shards;

    /** {@code count} shards without partitions, not started. */
    public Shards(int count, int requestCapacity, Clock clock, FatalListener fatal) {
        List<PartitionShard> made = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            PartitionShard shard = new PartitionShard("tidemark-shard-" + i, clock, requestCapacity, fatal);
            shard.limitRecentBatches(MemoryLimits.ofJvm().recentBatchBytes() / count);
            shard.producerQuota().shareAmong(count);
            made.add(shard);
        }
        shards = List.copyOf(made);
    }

    /** The owner of the partition. */
    public PartitionShard shardFor(PartitionKey key) {
        // Consecutive partitions of a topic land on different shards.
        int hash = key.topicId().hashCode() + key.partition();
        return shards.get(Math.floorMod(hash, shards.size()));
    }

    /** All of them. */
    public List<PartitionShard> all() {
        return shards;
    }

    /** Queues an input for every partition of the node. */
    void deliverToAll(HostInput input) {
        shards.forEach(shard -> shard.deliverToAll(input));
    }

    /** Starts their threads. */
    void start(Helpers helpers) {
        shards.forEach(shard -> shard.start(helpers));
    }

    /** Ends their threads after the current round. */
    public void stop() throws InterruptedException {
        for (PartitionShard shard : shards) {
            shard.stop();
        }
    }

    /** Every partition as it stands; asks each shard. */
    CompletableFuture<List<PartitionSnapshot>> snapshots() {
        List<CompletableFuture<List<PartitionSnapshot>>> parts = new ArrayList<>();
        all().forEach(shard -> parts.add(shard.snapshots()));
        return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new)).thenApply(done -> {
            List<PartitionSnapshot> all = new ArrayList<>();
            parts.forEach(part -> all.addAll(part.join()));
            return all;
        });
    }
}
