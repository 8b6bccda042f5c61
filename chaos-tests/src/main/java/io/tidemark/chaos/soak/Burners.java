// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.soak;

import java.util.ArrayList;
import java.util.List;

/** Threads that burn CPU time. */
final class Burners implements AutoCloseable {
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean ended;
    /** Stores the result so that the JIT compiler cannot eliminate the computation. */
    private volatile long result;

    /** Starts the given number of threads. */
    Burners(int count) {
        for (int i = 0; i < count; i++) {
            Thread thread = new Thread(this::burn, "burner-" + i);
            thread.setDaemon(true);
            threads.add(thread);
            thread.start();
        }
    }

    private void burn() {
        long mixed = 1;
        while (!ended) {
            for (int i = 0; i < 1_000_000; i++) {
                mixed = mixed * 6364136223846793005L + 1442695040888963407L;
            }
            result = mixed;
        }
    }

    /** The number of threads. */
    int count() {
        return threads.size();
    }

    /** The most recently computed value. */
    long result() {
        return result;
    }

    @Override
    public void close() {
        ended = true;
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
