// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.tidemark.engine.request.RequestContext;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Measures the time that a connection takes of its thread, and keeps it from reading while it is over the request quota. The
 * response is sent at once and reports the delay (KIP-219). Runs on the connection's thread.
 */
final class RequestPause {
    private static final String FIELD = "throttle_time_ms";

    /** A client repeats its first ApiVersions request if the broker does not know that version. */
    private static final int FREE_VERSION_REQUESTS = 2;

    private final CallerQuotas quotas;
    private final ScheduledExecutorService thread;
    private final Runnable resume;
    private long sinceNanos;
    private long unchargedNanos;
    private boolean holding;
    private int freeVersionRequests = FREE_VERSION_REQUESTS;
    private boolean free;

    RequestPause(CallerQuotas quotas, ScheduledExecutorService thread, Runnable resume) {
        this.quotas = quotas;
        this.thread = thread;
        this.resume = resume;
    }

    void beginWork() {
        sinceNanos = System.nanoTime();
    }

    void endWork() {
        long nowNanos = System.nanoTime();
        unchargedNanos += nowNanos - sinceNanos;
        sinceNanos = nowNanos;
    }

    /** Whether the next request has to wait; {@code resume} then runs later. */
    boolean holds() {
        return holding;
    }

    /** Decides whether a request is part of a login, which is free. Such a request never overlaps with another. */
    void onRequest(ApiKeys key, boolean identified) {
        if (key == ApiKeys.API_VERSIONS) {
            free = !identified || freeVersionRequests > 0;
            freeVersionRequests = Math.max(0, freeVersionRequests - 1);
        } else {
            free = KafkaLogin.precedesLogin(key);
        }
    }

    /** Charges the time since the previous response. Call it between {@link #beginWork} and {@link #endWork}. */
    void onResponse(RequestContext caller, ApiKeys key, short version, ApiMessage response) {
        endWork();
        int delayMs = free ? 0 : quotas.chargeRequest(caller, unchargedNanos);
        unchargedNanos = 0;
        if (delayMs == 0) {
            return;
        }
        if (key.messageType.responseSchemas()[version].get(FIELD) != null) {
            report(response, delayMs);
        }
        if (!holding) {
            holding = true;
            Future<?> unused = thread.schedule(
                    () -> {
                        holding = false;
                        resume.run();
                    },
                    delayMs,
                    TimeUnit.MILLISECONDS);
        }
    }

    /** The generated responses share no interface for this field. A longer delay of a byte rate stays. */
    private static void report(ApiMessage response, int delayMs) {
        try {
            int before = (int) response.getClass().getMethod("throttleTimeMs").invoke(response);
            response.getClass().getMethod("setThrottleTimeMs", int.class).invoke(response, Math.max(before, delayMs));
        } catch (ReflectiveOperationException missing) {
            throw new LinkageError("cannot set " + FIELD + " of " + response.getClass(), missing);
        }
    }
}
