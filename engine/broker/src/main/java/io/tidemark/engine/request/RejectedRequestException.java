// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.v1.ErrorCode;

/** An admin or group request is malformed or not permitted as a whole. Nothing was changed, and a retry cannot succeed. */
public final class RejectedRequestException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode error;
    private final String reason;

    private RejectedRequestException(ErrorCode error, String reason, String message) {
        super(message, null, false, false);
        this.error = error;
        this.reason = reason;
    }

    /** Rejects a malformed request. */
    public static RejectedRequestException invalid(String reason, String message) {
        return new RejectedRequestException(ErrorCode.ERROR_CODE_INVALID_REQUEST, reason, message);
    }

    /** Rejects a caller that lacks a permission. */
    public static RejectedRequestException denied(String message) {
        return new RejectedRequestException(ErrorCode.ERROR_CODE_NOT_AUTHORIZED, "NOT_AUTHORIZED", message);
    }

    /** The message, with {@code INVALID_REQUEST} or {@code NOT_AUTHORIZED}. */
    public Refusal refusal() {
        return new Refusal(error, String.valueOf(getMessage()));
    }

    /** A stable identifier of the cause, such as {@code INVALID_ID}. */
    public String reason() {
        return reason;
    }
}
