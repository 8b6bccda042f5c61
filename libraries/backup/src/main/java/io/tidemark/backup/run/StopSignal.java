// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.client.metadata.MonotonicClock;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A request to stop, which also ends pauses. Thread-safe. */
final class StopSignal {
    private final CountDownLatch raised = new CountDownLatch(1);

    void raise() {
        raised.countDown();
    }

    boolean isRaised() {
        return raised.getCount() == 0;
    }

    /** Waits until a time on the monotonic clock. Returns false if the signal was raised. */
    boolean pauseUntil(long deadlineMs) {
        try {
            return !raised.await(deadlineMs - MonotonicClock.nowMs(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    static BackupException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new BackupException(BackupException.Kind.INTERRUPTED, "The backup was interrupted.", cause);
    }
}
