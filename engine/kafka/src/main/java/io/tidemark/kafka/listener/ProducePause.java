// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.tidemark.engine.request.ByteRateQuota;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a connection from reading a Produce request while its user is over the quota (KIP-219). The request stays in the
 * socket, so it takes no memory budget. Runs on the connection's thread.
 */
final class ProducePause {
    /** So that a raised quota takes effect soon. */
    private static final int RECHECK_MAX_MS = 500;
    /** So that the same connection of a user is not always the first to resume. */
    private static final int JITTER_MS = 20;

    private static final int LEFT_BEHIND_MAX_MS = 30_000;

    private final ScheduledExecutorService thread;
    private final Runnable resume;
    private boolean scheduled;
    private long waitedMs;

    ProducePause(ScheduledExecutorService thread, Runnable resume) {
        this.thread = thread;
        this.resume = resume;
    }

    /** Whether the request has to wait; {@code resume} then runs later. */
    boolean holds(int throttleMs, boolean inputEnded) {
        // What a closed socket held is already in shared memory and must not wait there. It is charged, within a limit.
        if (inputEnded && throttleMs > LEFT_BEHIND_MAX_MS) {
            throw new BadConnectionException("the requests that it left behind exceed its produce quota");
        }
        // The user's gRPC producers may stay this far ahead all the time, so waiting for 0 could take forever.
        int toleratedMs = waitedMs < ByteRateQuota.DELAY_MAX_MS ? 0 : ByteRateQuota.DELAY_MAX_MS;
        if (throttleMs <= toleratedMs || inputEnded) {
            waitedMs = 0;
            return false;
        }
        if (!scheduled) {
            scheduled = true;
            long delayMs = Math.min(throttleMs, RECHECK_MAX_MS)
                    + ThreadLocalRandom.current().nextLong(JITTER_MS);
            Future<?> unused = thread.schedule(
                    () -> {
                        scheduled = false;
                        waitedMs += delayMs;
                        resume.run();
                    },
                    delayMs,
                    TimeUnit.MILLISECONDS);
        }
        return true;
    }
}
