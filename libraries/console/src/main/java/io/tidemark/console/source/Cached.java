// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.source;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.v1.ErrorCode;
import java.time.Duration;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A value that one caller loads while the others wait. Failures are cached too, so that waiting callers do not time out
 * one after another. Thread-safe.
 */
public final class Cached<T> implements Supplier<T> {
    /** Each denial is a line in the cluster's audit log. */
    private static final long DENIAL_AGE_MS = 30_000;

    private static final long FAILURE_AGE_MS = 500;

    private final long maxAgeMs;
    private final Supplier<T> loader;
    private final LongSupplier clockMs;
    private long expiryMs = Long.MIN_VALUE;
    private @Nullable T value;
    private @Nullable TidemarkException failure;

    public Cached(Duration maxAge, Supplier<T> loader) {
        this(maxAge, loader, MonotonicClock::nowMs);
    }

    Cached(Duration maxAge, Supplier<T> loader, LongSupplier clockMs) {
        this.maxAgeMs = maxAge.toMillis();
        this.loader = loader;
        this.clockMs = clockMs;
    }

    @Override
    public synchronized T get() {
        if (clockMs.getAsLong() >= expiryMs) {
            load();
        }
        if (failure != null) {
            throw failure;
        }
        return Objects.requireNonNull(value);
    }

    private void load() {
        try {
            value = loader.get();
            failure = null;
            expiryMs = clockMs.getAsLong() + maxAgeMs;
        } catch (TidemarkException e) {
            failure = e;
            expiryMs = clockMs.getAsLong()
                    + (e.code() == ErrorCode.ERROR_CODE_NOT_AUTHORIZED ? DENIAL_AGE_MS : FAILURE_AGE_MS);
        }
    }
}
