// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.memory;

import java.util.List;
import java.util.function.BiFunction;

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

    /** Empty pools, sized for the limits. */
    public static NodeMemory of(MemoryLimits limits) {
        return of(limits, limits.produceBytes());
    }

    /** Empty pools, with an explicit size for unacknowledged writes. */
    public static NodeMemory of(MemoryLimits limits, long produceBytes) {
        return of(limits, produceBytes, Ledger.of(limits.heapBytes()));
    }

    static NodeMemory of(MemoryLimits limits, long produceBytes, Ledger ledger) {
        BiFunction<Budget, Integer, MemoryPool> pool = (budget, shares) -> new MemoryPool(
                budget.label(),
                ledger.account(budget, budget == Budget.PRODUCE ? produceBytes : limits.of(budget)),
                shares);
        return new NodeMemory(
                limits,
                pool.apply(Budget.FETCH, 2),
                pool.apply(Budget.REPLICA_SEND, 4),
                pool.apply(Budget.REPLICA_RECEIVE, 2),
                pool.apply(Budget.PRODUCE, 2),
                pool.apply(Budget.OPEN, 2),
                pool.apply(Budget.RECEIVE, 2),
                pool.apply(Budget.PAUSED, 2),
                pool.apply(Budget.NODE_RECEIVE, 2),
                pool.apply(Budget.RESPONSES, 2),
                pool.apply(Budget.LARGE_RECEIVE, 1));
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
