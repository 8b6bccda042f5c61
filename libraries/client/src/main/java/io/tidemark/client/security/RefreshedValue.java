// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.security;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Caches a value whose source may block or fail. At most one load runs at a time. Thread-safe. */
final class RefreshedValue {
    /** The age at which a value is loaded again in the background. */
    static final int REFRESH_MS = 1_000;
    /** After this long without a load, callers wait for the next one. */
    static final int STALE_MS = 5_000;

    private static final int LOAD_TIMEOUT_MS = 10_000;

    private final Callable<String> source;
    private final LongSupplier nowMs;
    private @Nullable String value;
    private long loadedMs;
    private @Nullable CompletableFuture<String> loading;

    RefreshedValue(Callable<String> source, LongSupplier nowMs) {
        this.source = source;
        this.nowMs = nowMs;
    }

    /** Fails only if no load has ever succeeded: the last value may still be valid, which the broker decides. */
    synchronized CompletableFuture<String> get(Executor loader) {
        String last = value;
        long ageMs = nowMs.getAsLong() - loadedMs;
        if (last != null && ageMs < REFRESH_MS) {
            return CompletableFuture.completedFuture(last);
        }
        CompletableFuture<String> next = loading == null ? startLoad(loader) : loading;
        if (last == null) {
            return next;
        }
        return ageMs < STALE_MS ? CompletableFuture.completedFuture(last) : next.exceptionally(failure -> last);
    }

    private CompletableFuture<String> startLoad(Executor loader) {
        CompletableFuture<String> result =
                new CompletableFuture<String>().orTimeout(LOAD_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        loading = result;
        loader.execute(() -> {
            try {
                String loaded = source.call();
                onLoaded(loaded);
                result.complete(loaded);
            } catch (Exception | LinkageError e) {
                onLoaded(null);
                result.completeExceptionally(e);
            }
        });
        return result;
    }

    private synchronized void onLoaded(@Nullable String loaded) {
        value = loaded == null ? value : loaded;
        loadedMs = nowMs.getAsLong();
        loading = null;
    }
}
