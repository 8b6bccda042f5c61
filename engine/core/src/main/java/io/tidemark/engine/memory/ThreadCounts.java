// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.memory;

/**
 * The default thread counts of a node. Most kinds get half of the processors, as far as the heap allows.
 *
 * @param processors the processors that the JVM may use
 * @param heapBytes the value of {@code -Xmx}
 */
public record ThreadCounts(int processors, long heapBytes) {
    /** Threads that fsync segments. They only wait, and a disk serves many of their requests at once. */
    public static final int FSYNCS = 16;

    private static final long HEAP_PER_SHARD = 512L << 20;
    private static final long HEAP_PER_NETWORK_THREAD = 256L << 20;
    private static final int SHARDS_MAX = 32;
    private static final long HEAP_PER_LOG_THREAD = 256L << 20;
    private static final int LOG_THREADS_MAX = 16;

    // Runtime.maxMemory varies with the collector, which differs between `server` and `config print`.
    private static final ThreadCounts JVM = new ThreadCounts(
            Runtime.getRuntime().availableProcessors(),
            MemoryLimits.jvmOption("MaxHeapSize", Runtime.getRuntime().maxMemory()));

    /** The counts for this process. They stay the same if its processor quota changes. */
    public static ThreadCounts ofJvm() {
        return JVM;
    }

    /** Shards split the room for producers and recent batches, so more shards need more heap. */
    public int shards() {
        return (int) Math.max(2, Math.min(Math.min(processors / 2, SHARDS_MAX), heapBytes / HEAP_PER_SHARD));
    }

    /** Threads that serve connections. Each caches buffers and holds one request outside the budgets. */
    public int network() {
        return (int) Math.min(Math.max(1, processors / 2), Math.max(2, heapBytes / HEAP_PER_NETWORK_THREAD));
    }

    /** Threads that recover, open and close logs: one per processor. Each holds whole batches while it verifies them. */
    public int logs() {
        return (int) Math.max(2, Math.min(Math.min(processors, LOG_THREADS_MAX), heapBytes / HEAP_PER_LOG_THREAD));
    }

    /** The size of the decoding pool. Configuring more shards than the default does not raise it. */
    public int workers(int configuredShards) {
        return Math.max(2, Math.min(configuredShards, shards()));
    }
}
