// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.runtime;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Limits a repeated job to a share of its thread's time, so that it runs less often the larger it becomes. */
final class Pace {
    /** Shorter runs are free, so that a small link's latency does not depend on this class. */
    private static final long FREE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** A run that a garbage collection has stretched does not stop the job for longer. */
    private static final long REST_MAX_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final long restMinNanos;
    private final int restFactor;
    private final LongSupplier nanos;
    private long dueNanos;

    /** After a run, the job rests for {@code restFactor} times its duration, and at least for {@code restMinMs}. */
    Pace(long restMinMs, int restFactor, LongSupplier nanos) {
        this.restMinNanos = TimeUnit.MILLISECONDS.toNanos(restMinMs);
        this.restFactor = restFactor;
        this.nanos = nanos;
        this.dueNanos = nanos.getAsLong();
    }

    void runIfDue(Runnable job) {
        long startNanos = nanos.getAsLong();
        if (startNanos - dueNanos >= 0) {
            job.run();
            long endNanos = nanos.getAsLong();
            long restNanos = Math.min(REST_MAX_NANOS, (endNanos - startNanos - FREE_NANOS) * restFactor);
            dueNanos = endNanos + Math.max(restMinNanos, restNanos);
        }
    }
}
