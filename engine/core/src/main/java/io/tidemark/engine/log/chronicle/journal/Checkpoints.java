// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.journal;

import io.tidemark.engine.log.chronicle.files.LogIdentity;
import io.tidemark.engine.log.chronicle.files.StoreHost;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Frees the ring: fsyncs the logs that have entries, in the background. The journal's thread calls it. A log that cannot be
 * fsynced keeps the ring from being reused, until it is recovered or deleted.
 */
final class Checkpoints {
    /** Also bounds how long a raised log start can stay off the disk. */
    static final long AGE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final StoreHost host;
    private final ExecutorService thread;
    private final Predicate<LogIdentity> settle;
    private final Runnable onDone;
    private Set<LogIdentity> logs = new HashSet<>();
    private long dueNanos;
    private boolean isRetry;
    /** Completes with the logs that failed. */
    private @Nullable CompletableFuture<List<LogIdentity>> running;

    private Set<LogIdentity> runningLogs = Set.of();
    private long runningTo;

    Checkpoints(Predicate<LogIdentity> settle, Runnable onDone, StoreHost host) {
        this.host = host;
        this.thread = host.thread("log-checkpoint");
        this.settle = settle;
        this.onDone = onDone;
    }

    void add(LogIdentity log) {
        if (logs.isEmpty()) {
            dueNanos = host.nanoTime() + AGE_NANOS;
        }
        logs.add(log);
    }

    /** Begins a checkpoint of the frames below a position, if one is due. */
    void startIfDue(long position, boolean isUrgent) {
        if (running == null && !logs.isEmpty() && ((isUrgent && !isRetry) || host.nanoTime() - dueNanos >= 0)) {
            Set<LogIdentity> taken = logs;
            logs = new HashSet<>();
            runningLogs = taken;
            runningTo = position;
            running = CompletableFuture.supplyAsync(
                    () -> taken.stream().filter(settle.negate()).toList(), thread);
            var unused = running.whenComplete((failed, fault) -> onDone.run());
        }
    }

    /** The position up to which a checkpoint has just succeeded; else -1. */
    long takeFinished() {
        if (running == null || !running.isDone()) {
            return -1;
        }
        List<LogIdentity> failed = running.join();
        running = null;
        isRetry = !failed.isEmpty();
        if (isRetry) {
            logs.addAll(failed);
            dueNanos = host.nanoTime() + RETRY_NANOS;
        }
        return isRetry ? -1 : runningTo;
    }

    /** How long the journal's thread may sleep. */
    long idleNanos() {
        return running != null || logs.isEmpty() ? Long.MAX_VALUE : Math.max(0, dueNanos - host.nanoTime());
    }

    /** Fsyncs the logs on this thread, also those of a running checkpoint. Returns whether none needs the journal any more. */
    boolean finish() {
        if (running != null) {
            logs.addAll(runningLogs);
        }
        return logs.stream().allMatch(settle);
    }

    /** Ends the thread once it is idle. */
    void stop() {
        thread.shutdown();
    }
}
