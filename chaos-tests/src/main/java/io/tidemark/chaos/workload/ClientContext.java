// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.workload;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * The state shared by all clients of a workload.
 *
 * @param plan the topic and cluster that they use
 * @param recorder records their operations
 * @param progress the progress of acknowledged writes and of reads
 * @param nextProcess the source of client ids; a client that crashed restarts with a new one
 * @param abandoned clients that crashed and whose connections are still open
 * @param pace slows the clients down on a saturated machine
 * @param stopping whether the workload is stopping
 */
record ClientContext(
        WorkloadPlan plan,
        HistoryRecorder recorder,
        SeenProgress progress,
        AtomicInteger nextProcess,
        CrashedClients abandoned,
        Pace pace,
        BooleanSupplier stopping) {
    private static final long BUSY_STEP_NANOS = 50_000_000;

    boolean isStopping() {
        return stopping.getAsBoolean();
    }

    /** Sleeps for the given time, or until the workload stops. */
    void busyFor(long ms) {
        long endNanos = System.nanoTime() + ms * 1_000_000;
        while (!isStopping() && System.nanoTime() < endNanos) {
            LockSupport.parkNanos(BUSY_STEP_NANOS);
        }
    }

    void pause(long nanos) {
        if (nanos > 0 && !isStopping()) {
            LockSupport.parkNanos(pace.stretch(nanos, System.nanoTime()));
        }
    }
}
