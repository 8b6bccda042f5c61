// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** A simulated thread of a process. It runs its tasks in order, each after a delay in virtual time. */
final class SimThread extends AbstractExecutorService implements ScheduledExecutorService {
    private static final long BLOCKED_POLL_MICROS = 50_000;

    private final SimProcess process;
    private final BooleanSupplier isBlocked;
    private final LongSupplier delayMicros;
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private boolean planned;
    private boolean inline;
    private boolean stopped;

    SimThread(SimProcess process, LongSupplier delayMicros) {
        this(process, delayMicros, () -> false);
    }

    /** A thread that runs nothing while {@code isBlocked} holds. */
    SimThread(SimProcess process, LongSupplier delayMicros, BooleanSupplier isBlocked) {
        this.isBlocked = isBlocked;
        this.process = process;
        this.delayMicros = delayMicros;
    }

    @Override
    public void execute(Runnable task) {
        if (stopped) {
            throw new RejectedExecutionException("the thread has stopped");
        }
        if (inline) {
            task.run();
            return;
        }
        tasks.addLast(task);
        plan();
    }

    /** Runs the action, executing any task submitted during it immediately. */
    void inline(Runnable action) {
        inline = true;
        try {
            action.run();
        } finally {
            inline = false;
        }
    }

    private void plan() {
        if (!planned && !tasks.isEmpty()) {
            planned = true;
            long takesMicros = delayMicros.getAsLong() + process.slowMicros();
            process.world().after(takesMicros, process, World.TASK, this::runNext);
        }
    }

    private void runNext() {
        if (isBlocked.getAsBoolean()) {
            process.world().after(BLOCKED_POLL_MICROS, process, World.TASK, this::runNext);
            return;
        }
        planned = false;
        Runnable task = tasks.pollFirst();
        if (task != null) {
            task.run();
        }
        plan();
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long delay, long period, TimeUnit unit) {
        repeat(task, unit.toMicros(period));
        return new Scheduled();
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long delay, long pause, TimeUnit unit) {
        return scheduleAtFixedRate(task, delay, pause, unit);
    }

    private void repeat(Runnable task, long everyMicros) {
        process.world().after(everyMicros, process, World.TICK, () -> {
            if (!stopped) {
                task.run();
                repeat(task, everyMicros);
            }
        });
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable command, long delay, TimeUnit unit) {
        Scheduled future = new Scheduled();
        process.world().after(unit.toMicros(delay), process, World.TICK, () -> {
            if (!stopped && !future.isCancelled()) {
                command.run();
            }
        });
        return future;
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> callable, long delay, TimeUnit unit) {
        throw new UnsupportedOperationException("tasks with results are not simulated");
    }

    @Override
    public void shutdown() {
        stopped = true;
    }

    @Override
    public List<Runnable> shutdownNow() {
        stopped = true;
        List<Runnable> left = List.copyOf(tasks);
        tasks.clear();
        return left;
    }

    @Override
    public boolean isShutdown() {
        return stopped;
    }

    @Override
    public boolean isTerminated() {
        return stopped && tasks.isEmpty();
    }

    /** Runs the remaining tasks immediately, because virtual time cannot advance while the caller waits. */
    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        while (!tasks.isEmpty()) {
            tasks.removeFirst().run();
        }
        return true;
    }

    /** Never completes. Cancelling stops a task that runs once; a repeated one ends only with its thread. */
    private static final class Scheduled extends FutureTask<Void> implements ScheduledFuture<Void> {
        Scheduled() {
            super(() -> CompletableFuture.<Void>completedFuture(null).join());
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return 0;
        }

        @Override
        public int compareTo(Delayed other) {
            return 0;
        }
    }
}
