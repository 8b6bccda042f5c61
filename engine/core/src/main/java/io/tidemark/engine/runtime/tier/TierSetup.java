// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.tier;

import io.tidemark.engine.memory.Budget;
import io.tidemark.engine.memory.MemoryLimits;
import java.security.SecureRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The threads and sizes of a broker's tiered storage. A simulation supplies its own.
 *
 * @param reads must run {@link #READ_THREADS} tasks at once
 * @param sweeps must run two tasks at once, so that a long deletion delays no heartbeat
 * @param random never repeats, in this process or another
 * @param paceMs the least time between a partition's small writes of one kind
 */
public record TierSetup(
        ExecutorService uploads,
        ExecutorService reads,
        ScheduledExecutorService sweeps,
        LongSupplier random,
        Sizes sizes,
        long deleteDelayMs,
        long paceMs) {
    static final int READ_THREADS = 24;
    private static final int UPLOAD_THREADS = 8;

    /** The two memory budgets, and the sizes that blocks and data objects aim at. */
    public record Sizes(long readBytes, long uploadBytes, int blockBytes, int objectBytes) {
        public static Sizes of(MemoryLimits limits) {
            long uploadBytes = Budget.TIER_UPLOAD.ceiling(limits.heapBytes(), limits.directBytes());
            return new Sizes(
                    Budget.TIER_READ.ceiling(limits.heapBytes(), limits.directBytes()), uploadBytes, 1 << 20, (int)
                            Math.min(16 << 20, uploadBytes / 2));
        }

        /** The largest merged object. Beyond a few blocks, a merge saves readers no request. */
        int mergeBytes() {
            return Math.min(objectBytes, 4 * blockBytes);
        }
    }

    /** With threads that exist only while they have work. */
    static TierSetup of(Sizes sizes, long deleteDelayMs, long paceMs, Function<String, ThreadFactory> threads) {
        return new TierSetup(
                pool(UPLOAD_THREADS, threads.apply("tidemark-tier-upload")),
                pool(READ_THREADS, threads.apply("tidemark-tier-read")),
                Executors.newScheduledThreadPool(2, threads.apply("tidemark-tier-sweep")),
                new SecureRandom()::nextLong,
                sizes,
                deleteDelayMs,
                paceMs);
    }

    /** The queue holds at most a few jobs for each partition, and no more reads than there are threads. */
    private static ExecutorService pool(int threads, ThreadFactory factory) {
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(threads, threads, 30, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}
