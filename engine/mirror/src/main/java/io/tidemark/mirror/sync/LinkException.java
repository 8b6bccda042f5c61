// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_REQUEST;

import io.tidemark.v1.ErrorCode;

/** An operation on a link is not possible. The message gives the cause and the remedy. */
public final class LinkException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final ErrorCode error;

    /** A request that a retry will not fix. */
    public LinkException(String message) {
        this(ERROR_CODE_INVALID_REQUEST, message);
    }

    /** A failure with the code to return to the client. */
    public LinkException(ErrorCode error, String message) {
        super(message);
        this.error = error;
    }

    /** The code to return to the client. */
    public ErrorCode error() {
        return error;
    }
}
