// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT;

import io.tidemark.engine.runtime.NamedThreads;
import io.tidemark.mirror.sync.LinkException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Thread pools and blocking waits of the control plane. */
final class Tasks {
    private static final int WAIT_SECONDS = 60;
    private static final int IDLE_SECONDS = 10;

    private Tasks() {}

    /** A pool that has no threads while idle, and rejects work when its queue is full. */
    static ExecutorService pool(String name, int threads, int queued) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads,
                threads,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(queued),
                new NamedThreads(name));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** A pool that starts a thread only if none is free. When all are busy, the caller runs the task. */
    static ExecutorService elasticPool(String name, int threadsMax) {
        return new ThreadPoolExecutor(
                0,
                threadsMax,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new SynchronousQueue<>(),
                new NamedThreads(name),
                (task, pool) -> {
                    if (pool.isShutdown()) {
                        throw new RejectedExecutionException(name + " has stopped");
                    }
                    task.run();
                });
    }

    static <T> T await(Future<T> result) {
        try {
            return result.get(WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LinkException(ERROR_CODE_REQUEST_TIMED_OUT, "the broker is shutting down");
        } catch (ExecutionException | TimeoutException e) {
            throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new LinkException(ERROR_CODE_REQUEST_TIMED_OUT, e.toString());
        }
    }

    /** Applies a blocking function to the items in parallel. The first failure cancels the rest. */
    static <T, R> List<R> map(ExecutorService pool, List<T> items, Function<T, R> function) {
        List<Future<R>> results = new ArrayList<>();
        try {
            items.forEach(item -> results.add(pool.submit(() -> function.apply(item))));
            return results.stream().map(Tasks::await).toList();
        } finally {
            results.forEach(result -> result.cancel(true));
        }
    }

    static <T> List<List<T>> chunks(List<T> items, int size) {
        return IntStream.iterate(0, from -> from < items.size(), from -> from + size)
                .mapToObj(from -> items.subList(from, Math.min(items.size(), from + size)))
                .toList();
    }

    /** Interrupts a pool's tasks and waits briefly for them. */
    static void stop(ExecutorService pool) {
        pool.shutdownNow();
        try {
            pool.awaitTermination(2, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
