// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.producer;

import org.jspecify.annotations.Nullable;

/**
 * Reports a send that failed without a record to the producer behind an application's wrapper. A wrapper delegates only the
 * methods that it knows, and could turn a substitute record into a valid one. The failure therefore stays on the calling thread
 * during a {@code flush}, and this library's producers take it instead of flushing.
 */
public final class FailureRelay {
    private static final ThreadLocal<@Nullable FailureRelay> CURRENT = new ThreadLocal<>();

    private final Throwable failure;
    private boolean isReceived;

    private FailureRelay(Throwable failure) {
        this.failure = failure;
    }

    /** Returns whether a producer of this library has received the failure. */
    public static boolean report(Runnable flush, Throwable failure) {
        FailureRelay relay = new FailureRelay(failure);
        CURRENT.set(relay);
        try {
            flush.run();
        } catch (RuntimeException e) {
            if (!e.equals(failure)) {
                failure.addSuppressed(e);
            }
        } finally {
            CURRENT.remove();
        }
        return relay.isReceived;
    }

    /** The failure that the calling thread is reporting; null in an ordinary flush. */
    public static @Nullable Throwable receive() {
        FailureRelay relay = CURRENT.get();
        if (relay == null) {
            return null;
        }
        relay.isReceived = true;
        return relay.failure;
    }
}
