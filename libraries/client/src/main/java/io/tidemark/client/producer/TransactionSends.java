// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.producer;

import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.v1.ErrorCode;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Whether every call that was meant to add to one transaction has done so. Thread-safe. */
final class TransactionSends {
    private final AtomicInteger running = new AtomicInteger();
    private final AtomicReference<@Nullable Throwable> firstFailure = new AtomicReference<>();

    void onStarted() {
        running.incrementAndGet();
    }

    /** Call it before {@link #onEnded}, so that {@link #requireComplete} cannot miss both. */
    void onFailure(Throwable failure) {
        firstFailure.compareAndSet(null, failure);
    }

    void onEnded() {
        running.decrementAndGet();
    }

    /** Throws if a call has failed or is still running. */
    void requireComplete() {
        boolean isRunning = running.get() > 0;
        Throwable failure = firstFailure.get();
        if (failure != null) {
            throw asException(failure);
        }
        if (isRunning) {
            throw new TidemarkException(
                    ErrorCode.ERROR_CODE_INVALID_TRANSACTION_STATE,
                    "another thread was still sending a record; commit only after every send has returned",
                    Outcome.NOT_WRITTEN);
        }
    }

    static TidemarkException asException(Throwable failure) {
        if (failure instanceof TidemarkException known) {
            return known;
        }
        TidemarkException wrapped = new TidemarkException(
                ErrorCode.ERROR_CODE_INVALID_REQUEST,
                "a record or offset could not be added: " + failure,
                Outcome.NOT_WRITTEN);
        wrapped.initCause(failure);
        return wrapped;
    }
}
