// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import io.tidemark.rate.ExponentialBackoff;
import java.util.concurrent.ThreadLocalRandom;

/** Decides whether and when one failing operation is tried again. Times count from its start. */
final class RetrySchedule {
    private static final ExponentialBackoff BACKOFF = new ExponentialBackoff(200, 10_000);
    private static final long RETRY_MS = 300_000;
    private static final long FIRST_WARNING_MS = 3_000;
    private static final long WARNING_EVERY_MS = 30_000;

    /** A server that has never responded is more likely a wrong address than an outage. */
    private static final int ATTEMPTS_UNREACHED = 6;

    private final int attemptsMax;
    private int attempts;
    private long backoffMs;
    private long warningMs = FIRST_WARNING_MS;

    /** Without a limit on attempts, which is 0, the operation is retried for five minutes. */
    RetrySchedule(int attemptsMax) {
        this.attemptsMax = attemptsMax;
    }

    /** Counts a transient failure, and returns whether to try again. */
    boolean onFailure(long elapsedMs, boolean serverHasResponded) {
        attempts++;
        if (attemptsMax > 0) {
            return attempts < attemptsMax;
        }
        return elapsedMs < RETRY_MS && (serverHasResponded || attempts < ATTEMPTS_UNREACHED);
    }

    boolean takeWarning(long elapsedMs) {
        boolean due = elapsedMs >= warningMs;
        warningMs = due ? elapsedMs + WARNING_EVERY_MS : warningMs;
        return due;
    }

    long takePauseMs() {
        backoffMs = BACKOFF.nextMs(backoffMs);
        return ThreadLocalRandom.current().nextLong(backoffMs / 2, backoffMs);
    }
}
