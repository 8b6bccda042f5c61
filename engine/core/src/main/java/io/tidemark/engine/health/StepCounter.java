// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.health;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** The progress of a worker that runs on one thread at a time. Only that thread writes, so counting needs no fence. */
public final class StepCounter implements Progress {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final long NO_THREAD = 0;

    private final BooleanSupplier isQueueEmpty;
    private final AtomicLong steps = new AtomicLong();
    private final AtomicLong threadId = new AtomicLong(NO_THREAD);

    /** The counter of a worker whose queue any thread may inspect. */
    public StepCounter(BooleanSupplier isQueueEmpty) {
        this.isQueueEmpty = isQueueEmpty;
    }

    /** The calling thread starts working. */
    @SuppressWarnings("deprecation") // Thread.threadId needs Java 19.
    public void begin() {
        threadId.lazySet(Thread.currentThread().getId());
    }

    /** It has completed a step. */
    public void step() {
        steps.lazySet(steps.get() + 1);
    }

    /** It stops working. */
    public void end() {
        step();
        threadId.lazySet(NO_THREAD);
    }

    @Override
    public long marker() {
        return threadId.get() == NO_THREAD && isQueueEmpty.getAsBoolean() ? IDLE : steps.get();
    }

    @Override
    public long cpuNanos() {
        long id = threadId.get();
        return id != NO_THREAD && THREADS.isThreadCpuTimeSupported() ? THREADS.getThreadCpuTime(id) : -1;
    }
}
