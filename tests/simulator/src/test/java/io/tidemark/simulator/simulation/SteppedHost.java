// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import io.tidemark.engine.log.chronicle.files.StoreHost;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The threads and clocks of one process with a log store. They advance only when the simulation says so. */
final class SteppedHost implements StoreHost, StoreHost.Loop {
    static final String HOUSEKEEPING = "log-housekeeping";
    static final String CHECKPOINTS = "log-checkpoint";

    private final Random random;
    private final Map<String, Queue<Runnable>> tasks =
            new HashMap<>(Map.of(HOUSEKEEPING, new ArrayDeque<>(), CHECKPOINTS, new ArrayDeque<>()));
    private LongSupplier step = () -> END;
    private boolean isLooping;
    private boolean isWoken;
    private long dueNanos;
    private long nowNanos;
    private long nowMs;

    SteppedHost(long seed) {
        random = new Random(seed);
    }

    void pass(long millis) {
        nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** Returns whether the thread had a task. */
    boolean runTask(String thread) {
        Queue<Runnable> queue = tasks.get(thread);
        Runnable task = queue == null ? null : queue.poll();
        if (task != null) {
            task.run();
        }
        return task != null;
    }

    /** Returns whether a step of the journal was due. */
    boolean runLoop() {
        if (!isLooping || (!isWoken && nowNanos < dueNanos)) {
            return false;
        }
        isWoken = false;
        isLooping = false;
        long idleNanos = step.getAsLong();
        isLooping = idleNanos != END;
        dueNanos = nowNanos + Math.min(idleNanos, TimeUnit.DAYS.toNanos(1000));
        return true;
    }

    @Override
    public ExecutorService thread(String name) {
        return new Tasks(tasks.get(name));
    }

    @Override
    public Loop loop(String name, LongSupplier given) {
        step = given;
        return this;
    }

    @Override
    public void start() {
        isLooping = true;
    }

    @Override
    public void wake() {
        isWoken = true;
    }

    @Override
    public void join(long timeoutMs) {
        while (isLooping) {
            if (!runLoop()) {
                throw new IllegalStateException("the journal's thread sleeps instead of ending");
            }
        }
    }

    /** Makes every log a slow one, which writes by calls that can fail, and not through its mapping. */
    @Override
    public long clockMs() {
        nowMs += 1000;
        return nowMs;
    }

    @Override
    public long nanoTime() {
        return nowNanos;
    }

    @Override
    public long randomLong() {
        return random.nextLong();
    }

    /** Without a queue it runs each task at once, because appends wait for their preallocations. */
    private static final class Tasks extends AbstractExecutorService {
        private final @Nullable Queue<Runnable> queue;

        Tasks(@Nullable Queue<Runnable> queue) {
            this.queue = queue;
        }

        @Override
        public void execute(Runnable task) {
            if (queue == null) {
                task.run();
            } else {
                queue.add(task);
            }
        }

        @Override
        public void shutdown() {
            // The remaining tasks end with their process.
        }

        @Override
        public List<Runnable> shutdownNow() {
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return true;
        }
    }
}
