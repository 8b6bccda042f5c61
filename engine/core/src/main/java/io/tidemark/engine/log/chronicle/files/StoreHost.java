// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.files;

import java.util.concurrent.ExecutorService;
import java.util.function.LongSupplier;

/** The threads, clocks and random numbers of a log store. The simulator replaces them to run a store on one thread. */
public interface StoreHost {
    /** Real threads, and the given wall clock. */
    static StoreHost system(LongSupplier clockMs) {
        return new SystemHost(clockMs);
    }

    /** Runs tasks one at a time, in order. */
    ExecutorService thread(String name);

    /** Repeats a step, which returns the nanoseconds until it is due again, or {@link Loop#END}. */
    Loop loop(String name, LongSupplier step);

    /** Milliseconds since 1970-01-01 UTC. */
    long clockMs();

    /** As {@link System#nanoTime}. */
    long nanoTime();

    /** A number that no client can predict. */
    long randomLong();

    /** A thread that repeats one step. */
    interface Loop {
        long END = -1;

        /** Call it at most once. */
        void start();

        /** Makes the next step due now. */
        void wake();

        /** Waits for the last step, if the loop was started. */
        void join(long timeoutMs) throws InterruptedException;
    }
}
