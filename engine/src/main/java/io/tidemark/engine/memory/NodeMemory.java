// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.memory;

import java.util.List;

/**
 * The memory pools of one node. Replication has pools of its own, so it never waits for a client.
 *
 * @param limits what the sizes are derived from
 * @param fetch consumer responses, from the read until the last byte is sent
 * @param replicaSend responses to followers, likewise
 * @param replicaReceive batches fetched from leaders and not yet appended
 * @param produce writes that are not acknowledged yet
 * @param open the state of open fetches, offset look-ups and deletions
 * @param receive partly received client requests, at their declared size
 * @param paused bytes already read from client connections that wait for {@code receive}
 * @param nodeReceive partly received requests of other nodes
 * @param responses unsent responses other than those of fetches
 * @param largeReceive Kafka requests that are too large for {@code receive}, where they would hold up all other clients
 */
public record NodeMemory(
        MemoryLimits limits,
        MemoryPool fetch,
        MemoryPool replicaSend,
        MemoryPool replicaReceive,
        MemoryPool produce,
        MemoryPool open,
        MemoryPool receive,
        MemoryPool paused,
        MemoryPool nodeReceive,
        MemoryPool responses,
        MemoryPool largeReceive) {
    /** With a pool for large requests that is sized for the limits. */
    public NodeMemory(
            MemoryLimits limits,
            MemoryPool fetch,
            MemoryPool replicaSend,
            MemoryPool replicaReceive,
            MemoryPool produce,
            MemoryPool open,
            MemoryPool receive,
            MemoryPool paused,
            MemoryPool nodeReceive,
            MemoryPool responses) {
        this(
                limits,
                fetch,
                replicaSend,
                replicaReceive,
                produce,
                open,
                receive,
                paused,
                nodeReceive,
                responses,
                new MemoryPool("large_receive", limits.largeRequestBytes(), 1));
    }

    /** Empty pools, sized for the limits. */
    public static NodeMemory of(MemoryLimits limits) {
        return of(limits, limits.produceBytes());
    }

    /** Empty pools, with an explicit size for unacknowledged writes. */
    public static NodeMemory of(MemoryLimits limits, long produceBytes) {
        long unit = limits.transferBytes();
        return new NodeMemory(
                limits,
                new MemoryPool("fetch", unit, 2),
                new MemoryPool("replica_send", unit, 4),
                new MemoryPool("replica_receive", unit / 2, 2),
                new MemoryPool("produce", produceBytes, 2),
                new MemoryPool("open", limits.openRequestBytes(), 2),
                new MemoryPool("receive", unit, 2),
                new MemoryPool("paused", unit / 2, 2),
                new MemoryPool("node_receive", unit / 2, 2),
                new MemoryPool("responses", unit / 2, 2));
    }

    /** Every pool. */
    public List<MemoryPool> pools() {
        return List.of(
                fetch,
                replicaSend,
                replicaReceive,
                produce,
                open,
                receive,
                paused,
                nodeReceive,
                responses,
                largeReceive);
    }
}
