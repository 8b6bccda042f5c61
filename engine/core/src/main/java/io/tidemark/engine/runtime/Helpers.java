// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

/** Lets network threads run a shard's loop after they have submitted work to it. Thread-safe. */
@FunctionalInterface
public interface Helpers {
    /**
     * Runs the task on the calling thread, once that has finished its current work and holds no lock.
     *
     * @return false, without running the task, if the caller is not a network thread
     */
    boolean runNext(Runnable task);
}
