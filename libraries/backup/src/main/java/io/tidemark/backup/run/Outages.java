// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.store.StoreException;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.metadata.CallFault;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.rate.ExponentialBackoff;
import io.tidemark.warning.WarningCode;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports a failing store or cluster, and for a continuous backup repeats the call until it succeeds or the run is
 * stopped. Any thread may call it; warnings reach the listener on the thread that created it.
 */
final class Outages {
    private static final long PAUSE_MAX_MS = 10_000;
    private static final long PAUSE_FIRST_MS = 100;

    /** Credentials are renewed, policies corrected and quotas raised while the backup waits. */
    private static final Set<StoreException.Kind> STORE_OUTAGES =
            Set.of(StoreException.Kind.UNAVAILABLE, StoreException.Kind.DENIED, StoreException.Kind.FULL);

    private final Thread owner = Thread.currentThread();
    private final AtomicReference<@Nullable String> pending = new AtomicReference<>();
    private final BackupOptions options;
    private final StopSignal stop;
    private final boolean continuously;
    private volatile boolean isOpen;

    Outages(BackupOptions options, StopSignal stop, boolean continuously) {
        this.options = options;
        this.stop = stop;
        this.continuously = continuously;
    }

    /** Whether the store has answered that the location itself is gone. Any other error says nothing about its objects. */
    static boolean isBucketMissing(StoreException failure) {
        return failure.kind() == StoreException.Kind.MISCONFIGURED
                && failure.getCause() instanceof StoreException cause
                && cause.kind() == StoreException.Kind.NOT_FOUND;
    }

    /** The repository was found, so a later error of any kind is no mistake in the location, and may pass. */
    void onOpened() {
        isOpen = true;
    }

    boolean isOpen() {
        return isOpen;
    }

    /** Makes a call that is safe to repeat. */
    <T> T outlast(Supplier<T> call) {
        return outlast(call, failure -> STORE_OUTAGES.contains(failure.kind()) || (isOpen && isRefusal(failure)));
    }

    /** Append-only credentials may never delete, so a refusal is final. It fails as {@code DENIED}, and the object stays. */
    <T> T outlastDeletion(Supplier<T> call) {
        try {
            return outlast(call, failure -> failure.kind() == StoreException.Kind.UNAVAILABLE);
        } catch (StoreException e) {
            throw isRefusal(e) || e.kind() == StoreException.Kind.FULL
                    ? new StoreException(StoreException.Kind.DENIED, String.valueOf(e.getMessage()), e)
                    : e;
        }
    }

    private static boolean isRefusal(StoreException failure) {
        return failure.kind() == StoreException.Kind.MISCONFIGURED && !isBucketMissing(failure);
    }

    private <T> T outlast(Supplier<T> call, Predicate<StoreException> storeOutages) {
        long warningMs = MonotonicClock.nowMs();
        var backoff = new ExponentialBackoff(Math.min(PAUSE_FIRST_MS, options.intervalMs), PAUSE_MAX_MS);
        for (long pauseMs = backoff.firstMs(); ; pauseMs = backoff.nextMs(pauseMs)) {
            try {
                return call.get();
            } catch (StoreException | TidemarkException e) {
                if (!continuously || !isOutage(e, storeOutages) || stop.isRaised()) {
                    throw e;
                }
                if (MonotonicClock.nowMs() >= warningMs) {
                    warningMs = MonotonicClock.nowMs() + options.timeoutMs;
                    warn("The backup is waiting and will retry. " + e.getMessage());
                }
                if (!stop.pauseUntil(MonotonicClock.nowMs() + pauseMs)) {
                    throw e;
                }
            }
        }
    }

    /** Takes a message about the store's own retries, and ends them if the run was stopped. */
    void onStoreRetry(String message) {
        if (stop.isRaised()) {
            throw new BackupException(
                    BackupException.Kind.INTERRUPTED,
                    "The backup was stopped while the store was unavailable. The next run continues from the last commit.");
        }
        warn(message);
    }

    /** Passes on the latest warning of another thread. */
    void deliver() {
        String message = Thread.currentThread().equals(owner) ? pending.getAndSet(null) : null;
        if (message != null) {
            options.listener.onFinding(WarningCode.BACKUP_RETRIES.of(message));
        }
    }

    private void warn(String message) {
        pending.set(message);
        deliver();
    }

    private static boolean isOutage(RuntimeException failure, Predicate<StoreException> storeOutages) {
        return failure instanceof TidemarkException cluster
                ? !CallFault.isAccessFailure(cluster.code())
                : failure instanceof StoreException store && storeOutages.test(store);
    }
}
