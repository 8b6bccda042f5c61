// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.health;

/** A worker whose progress another thread can observe without waiting for it. */
@FunctionalInterface
public interface Progress {
    /** The worker has nothing to do. */
    long IDLE = -1;

    /** {@link #IDLE}, or a number that changes whenever the worker completes a step. Never blocks. */
    long marker();

    /** The CPU time of the thread that runs the current step; negative if it is unknown. */
    default long cpuNanos() {
        return -1;
    }
}
