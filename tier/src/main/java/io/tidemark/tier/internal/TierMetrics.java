// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier.internal;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.engine.memory.internal.Budget;
import io.tidemark.engine.observe.Metric;
import io.tidemark.engine.runtime.internal.tier.TierPort;
import io.tidemark.engine.runtime.internal.tier.TierSetup;
import java.util.function.LongSupplier;

/** The metrics of a broker that has a store. Thread-safe. */
final class TierMetrics {
    private final Counter uploaded;
    private final Counter fetched;
    private final Counter errors;
    private volatile boolean isUp;

    TierMetrics(MeterRegistry registry, TierPort port, TierSetup.Sizes budgets) {
        uploaded = Metric.TIER_UPLOADED_BYTES.counter(registry);
        fetched = Metric.TIER_FETCHED_BYTES.counter(registry);
        errors = Metric.TIER_STORE_ERRORS.counter(registry);
        Metric.TIER_STORE_UP.gauge(registry, () -> isUp ? 1 : 0);
        watch(registry, Budget.TIER_READ, port::readBytes, budgets.readBytes());
        watch(registry, Budget.TIER_UPLOAD, port::uploadBytes, budgets.uploadBytes());
    }

    private static void watch(MeterRegistry registry, Budget pool, LongSupplier usedBytes, long capacityBytes) {
        Metric.MEMORY_POOL_USED_BYTES.gauge(registry, () -> (double) usedBytes.getAsLong(), pool.label());
        Metric.MEMORY_POOL_CAPACITY_BYTES.gauge(registry, () -> (double) capacityBytes, pool.label());
    }

    void uploaded(int bytes) {
        uploaded.increment(bytes);
    }

    void fetched(int bytes) {
        fetched.increment(bytes);
    }

    void storeResponded(boolean served) {
        isUp = served;
        if (!served) {
            errors.increment();
        }
    }

    boolean isStoreUp() {
        return isUp;
    }
}
