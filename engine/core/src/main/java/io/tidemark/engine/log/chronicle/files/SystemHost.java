// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.files;

import java.security.SecureRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/** The host of a store outside the simulator. */
record SystemHost(LongSupplier wallClockMs) implements StoreHost {
    private static final SecureRandom RANDOM = new SecureRandom();

    private static Thread daemon(Runnable work, String name) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        return thread;
    }

    @Override
    public ExecutorService thread(String name) {
        return Executors.newSingleThreadExecutor(work -> daemon(work, name));
    }

    @Override
    public Loop loop(String name, LongSupplier step) {
        return new ThreadLoop(daemon(() -> repeat(step), name));
    }

    private static void repeat(LongSupplier step) {
        for (long idleNanos = step.getAsLong(); idleNanos != Loop.END; idleNanos = step.getAsLong()) {
            LockSupport.parkNanos(step, idleNanos);
        }
    }

    @Override
    public long clockMs() {
        return wallClockMs.getAsLong();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long randomLong() {
        return RANDOM.nextLong();
    }

    private record ThreadLoop(Thread thread) implements Loop {
        @Override
        public void start() {
            thread.start();
        }

        @Override
        public void wake() {
            LockSupport.unpark(thread);
        }

        @Override
        public void join(long timeoutMs) throws InterruptedException {
            thread.join(timeoutMs);
        }
    }
}
