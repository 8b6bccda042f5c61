// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.engine.memory.Budget;
import io.tidemark.engine.observe.Metric;
import io.tidemark.engine.runtime.tier.TierPort;
import io.tidemark.engine.runtime.tier.TierSetup;
import io.tidemark.v1.TierDeletionFailure;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;

/** The metrics of a broker that has a store. Thread-safe. */
final class TierMetrics {
    private final Counter uploaded;
    private final Counter fetched;
    private final Counter errors;
    private final Map<RequestKind, Counter> requests = new EnumMap<>(RequestKind.class);
    private volatile boolean isUp;

    /** The kinds that stores price differently. */
    enum RequestKind {
        GET,
        PUT,
        LIST,
        DELETE
    }

    TierMetrics(MeterRegistry registry, TierPort port, TierSetup.Sizes budgets) {
        uploaded = Metric.TIER_UPLOADED_BYTES.counter(registry);
        fetched = Metric.TIER_FETCHED_BYTES.counter(registry);
        errors = Metric.TIER_STORE_ERRORS.counter(registry);
        Metric.TIER_STORE_UP.gauge(registry, () -> isUp ? 1 : 0);
        Metric.TIER_FAILED_DELETIONS.gauge(registry, () -> port.deletionFailures().stream()
                .mapToDouble(TierDeletionFailure::getPartitionCount)
                .sum());
        for (RequestKind kind : RequestKind.values()) {
            requests.put(
                    kind,
                    Metric.TIER_STORE_REQUESTS.counter(registry, kind.name().toLowerCase(Locale.ROOT)));
        }
        watch(registry, Budget.TIER_READ, port::readBytes, budgets.readBytes());
        watch(registry, Budget.TIER_UPLOAD, port::uploadBytes, budgets.uploadBytes());
    }

    private static void watch(MeterRegistry registry, Budget pool, LongSupplier usedBytes, long capacityBytes) {
        Metric.MEMORY_POOL_USED_BYTES.gauge(registry, () -> (double) usedBytes.getAsLong(), pool.label());
        Metric.MEMORY_POOL_CAPACITY_BYTES.gauge(registry, () -> (double) capacityBytes, pool.label());
    }

    void requested(RequestKind kind) {
        Objects.requireNonNull(requests.get(kind)).increment();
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
