// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.http;

import io.tidemark.client.TidemarkException;

/** A failed request, with a message for the person who views the page. */
public final class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The page chooses its heading by the kind. */
    public enum Kind {
        INVALID(400),
        NO_TOKEN(401),
        FOREIGN(403),
        DENIED(403),
        LOGIN_FAILED(403),
        NOT_FOUND(404),
        READ_ONLY(405),
        BUSY(429),
        INTERNAL(500),
        UNAVAILABLE(503);

        final int status;

        Kind(int status) {
            this.status = status;
        }
    }

    private final Kind kind;

    public ApiException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }

    /** Classifies the failure of a call to the cluster. */
    static Kind kindOf(TidemarkException failure) {
        return switch (failure.code()) {
            case ERROR_CODE_NOT_AUTHORIZED -> Kind.DENIED;
            case ERROR_CODE_AUTHENTICATION_FAILED -> Kind.LOGIN_FAILED;
            case ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION, ERROR_CODE_GROUP_NOT_FOUND -> Kind.NOT_FOUND;
            case ERROR_CODE_INVALID_REQUEST, ERROR_CODE_INVALID_TOPIC_NAME -> Kind.INVALID;
            default -> Kind.UNAVAILABLE;
        };
    }
}
