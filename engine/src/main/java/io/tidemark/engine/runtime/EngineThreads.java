// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.memory.ThreadCounts;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * What the engine's work runs on. A node has threads of its own; a simulation hands in executors that it drives, and runs
 * the shards' rounds itself.
 *
 * @param logs opens, closes and deletes logs, one piece of work per partition at a time
 * @param flushes forces logs to disk
 * @param housekeeping runs what is done now and then
 * @param helpers who helps the shards' threads; null when they have none and {@link PartitionShard#runOnce} is called from
 *     outside
 * @param cleaner compacts logs
 */
public record EngineThreads(
        ExecutorService logs,
        ExecutorService flushes,
        ScheduledExecutorService housekeeping,
        @Nullable Helpers helpers,
        ExecutorService cleaner) {

    /** With a dedicated thread for compaction. */
    public EngineThreads(
            ExecutorService logs,
            ExecutorService flushes,
            ScheduledExecutorService housekeeping,
            @Nullable Helpers helpers) {
        this(
                logs,
                flushes,
                housekeeping,
                helpers,
                Executors.newSingleThreadExecutor(new NamedThreads("tidemark-cleaner")));
    }

    /** Threads of this node's own. */
    static EngineThreads own(@Nullable Helpers helpers, int flushThreads) {
        return new EngineThreads(
                Executors.newFixedThreadPool(ThreadCounts.ofJvm().logs(), new NamedThreads("tidemark-log")),
                Executors.newFixedThreadPool(flushThreads, new NamedThreads("tidemark-flush")),
                Executors.newSingleThreadScheduledExecutor(new NamedThreads("tidemark-housekeeping")),
                helpers);
    }
}
