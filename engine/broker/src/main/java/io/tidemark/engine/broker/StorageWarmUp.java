// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.engine.runtime.FatalListener;
import io.tidemark.engine.runtime.NamedThreads;

/**
 * Initializes the storage library on its own thread, while the node starts its servers and waits for metadata. Log recovery waits
 * for it, so that no append initializes the library on a network thread.
 */
final class StorageWarmUp {
    private final Thread thread;

    /** Starts the work. */
    StorageWarmUp(Runnable work, FatalListener fatal) {
        thread = new NamedThreads("tidemark-warm-up").newThread(() -> runAlone(work));
        thread.setUncaughtExceptionHandler((ended, death) -> fatal.onFatal("the broker could not start", death));
        thread.start();
    }

    /** Nodes in one JVM take turns, because threads that initialize the same classes at once can deadlock. */
    private static synchronized void runAlone(Runnable work) {
        work.run();
    }

    /** Waits for the end of the work, and then runs an action. An interrupt means that the node is stopping, and skips it. */
    void awaitThen(Runnable action) {
        try {
            thread.join();
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return;
        }
        action.run();
    }

    /** Waits until the work has removed its files. */
    void close() {
        awaitThen(() -> {});
    }
}
