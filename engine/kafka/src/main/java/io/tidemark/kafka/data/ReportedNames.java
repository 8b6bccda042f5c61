// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Bounds log lines about names that clients choose: each name once an hour, and at most 100 names an hour. Thread-safe. */
final class ReportedNames {
    private static final int NAMES_MAX = 100;
    private static final long PERIOD_NANOS = TimeUnit.HOURS.toNanos(1);

    private final LongSupplier nanoTime;
    private final Set<String> names = new HashSet<>();
    private long periodStartNanos;

    ReportedNames(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.periodStartNanos = nanoTime.getAsLong();
    }

    /** Whether to log this name now. */
    synchronized boolean isFirst(String name) {
        long nowNanos = nanoTime.getAsLong();
        if (nowNanos - periodStartNanos >= PERIOD_NANOS) {
            periodStartNanos = nowNanos;
            names.clear();
        }
        return names.size() < NAMES_MAX && names.add(name);
    }
}
