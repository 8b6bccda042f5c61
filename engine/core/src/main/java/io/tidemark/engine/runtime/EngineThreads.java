// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.memory.ThreadCounts;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * The engine's executors. A node uses real threads; a simulation supplies executors that it drives, and runs the shard
 * loops itself.
 *
 * @param logs opens, closes and deletes logs, one task per partition at a time
 * @param flushes fsyncs logs
 * @param housekeeping runs periodic tasks
 * @param helpers network threads that may run a shard's loop; null if the shards have no threads and the caller invokes
 *     {@link PartitionShard#runOnce}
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

    /** Creates the thread pools of a real node. */
    static EngineThreads own(@Nullable Helpers helpers, int flushThreads) {
        return new EngineThreads(
                Executors.newFixedThreadPool(ThreadCounts.ofJvm().logs(), new NamedThreads("tidemark-log")),
                Executors.newFixedThreadPool(flushThreads, new NamedThreads("tidemark-flush")),
                Executors.newSingleThreadScheduledExecutor(new NamedThreads("tidemark-housekeeping")),
                helpers);
    }
}
