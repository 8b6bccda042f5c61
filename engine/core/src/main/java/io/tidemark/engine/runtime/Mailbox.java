// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A shard's input, in two queues. The request queue is bounded and rejects when full. The internal queue (completions,
 * replica traffic, metadata) never rejects; it is bounded because each sender limits its work in flight. Any thread may
 * add; one thread at a time takes.
 */
final class Mailbox {
    /** An input, which runs on the shard with the current monotonic time. */
    @FunctionalInterface
    interface Task {
        void run(long nowMs);
    }

    private final int requestCapacity;
    private final AtomicInteger requestCount = new AtomicInteger();
    private final ConcurrentLinkedQueue<Task> requests = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<Task> inner = new ConcurrentLinkedQueue<>();

    private final AtomicLong innerAdded = new AtomicLong();
    private long innerTaken;
    private long mark;

    Mailbox(int requestCapacity) {
        this.requestCapacity = requestCapacity;
    }

    /** False when the lane is full. */
    boolean offerRequest(Task task) {
        if (requestCount.incrementAndGet() > requestCapacity) {
            requestCount.decrementAndGet();
            return false;
        }
        requests.add(task);
        return true;
    }

    void putInner(Task task) {
        innerAdded.incrementAndGet();
        inner.add(task);
    }

    @Nullable
    Task pollInner() {
        Task task = inner.poll();
        if (task != null) {
            innerTaken++;
        }
        return task;
    }

    /** Remembers the end of the internal queue. Taking thread only. */
    void mark() {
        mark = innerAdded.get();
    }

    /** Whether the inputs that were queued at the last {@link #mark} have been taken. */
    boolean hasPassedMark() {
        return innerTaken >= mark;
    }

    @Nullable
    Task pollRequest() {
        Task task = requests.poll();
        if (task != null) {
            requestCount.decrementAndGet();
        }
        return task;
    }

    boolean isEmpty() {
        return inner.isEmpty() && requests.isEmpty();
    }

    int requestCount() {
        return requestCount.get();
    }
}
