// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Threads of a process that run their tasks side by side, each some virtual time later. They end only with the process. */
final class SimPool extends AbstractExecutorService {
    private final SimProcess process;
    private final LongSupplier delayMicros;

    SimPool(SimProcess process, LongSupplier delayMicros) {
        this.process = process;
        this.delayMicros = delayMicros;
    }

    @Override
    public void execute(Runnable task) {
        process.world().after(delayMicros.getAsLong(), process, World.TASK, task);
    }

    @Override
    public void shutdown() {
        // See the class.
    }

    @Override
    public List<Runnable> shutdownNow() {
        return List.of();
    }

    @Override
    public boolean isShutdown() {
        return !process.isAlive();
    }

    @Override
    public boolean isTerminated() {
        return isShutdown();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return isShutdown();
    }
}
