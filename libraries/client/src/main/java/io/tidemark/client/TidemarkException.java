// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client;

import io.tidemark.v1.ErrorCode;

/** A request failed permanently: the error is not retriable, or the retries timed out. */
public final class TidemarkException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;
    private final Outcome outcome;

    /** Creates an exception with an error code, a message and, for a write, its outcome. */
    public TidemarkException(ErrorCode code, String message, Outcome outcome) {
        super(message);
        this.code = code;
        this.outcome = outcome;
    }

    /** The error code. */
    public ErrorCode code() {
        return code;
    }

    /** Whether the failed write or change took effect. {@link Outcome#NOT_WRITTEN} for reads. */
    public Outcome outcome() {
        return outcome;
    }
}
