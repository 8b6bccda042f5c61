// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.cloud;

import io.tidemark.backup.store.StoreException;
import io.tidemark.backup.store.StoreException.Kind;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The failure of one request. Only {@code UNAVAILABLE} is retried. */
final class RequestFailure extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final int REASON_CHARS_MAX = 300;

    private final Kind kind;
    private final boolean isResponse;

    RequestFailure(Kind kind, String reason, @Nullable Throwable cause) {
        this(kind, reason, cause, false);
    }

    private RequestFailure(Kind kind, String reason, @Nullable Throwable cause, boolean isResponse) {
        super(oneLine(reason), cause);
        this.kind = kind;
        this.isResponse = isResponse;
    }

    static RequestFailure response(Kind kind, int status, String detail, Throwable cause) {
        return new RequestFailure(kind, "HTTP " + status + " " + detail, cause, true);
    }

    /** The store has answered that the bucket does not exist; see {@link Kind#MISCONFIGURED}. */
    static RequestFailure missingBucket(int status, String detail, Throwable cause) {
        return response(
                Kind.MISCONFIGURED,
                status,
                detail,
                new StoreException(Kind.NOT_FOUND, "the bucket does not exist", cause));
    }

    static RequestFailure network(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null && !(root instanceof IOException)) {
            root = root.getCause();
        }
        String detail = root.getMessage() == null ? "" : ": " + root.getMessage();
        return new RequestFailure(Kind.UNAVAILABLE, root.getClass().getSimpleName() + detail, failure);
    }

    /** The meaning of a status that comes without a more specific error code. */
    static Kind kindOf(int status) {
        return switch (status) {
            case 401, 403 -> Kind.DENIED;
            case 408, 409, 429 -> Kind.UNAVAILABLE;
            case 416 -> Kind.OUT_OF_RANGE;
            case 501 -> Kind.MISCONFIGURED;
            case 507 -> Kind.FULL;
            default -> status >= 500 ? Kind.UNAVAILABLE : Kind.MISCONFIGURED;
        };
    }

    /** Whether a server sent this failure, as opposed to a connection that failed or timed out. */
    boolean isResponse() {
        return isResponse;
    }

    Kind kind() {
        return kind;
    }

    /** A server's text can be a whole HTML page, or quote a URL with a shared access signature. */
    private static String oneLine(String text) {
        String line = text.replaceAll("[\\s\\p{Cntrl}]+", " ")
                .replaceAll("sig=[^&\\s]+", "sig=...")
                .strip();
        return line.length() <= REASON_CHARS_MAX ? line : line.substring(0, REASON_CHARS_MAX) + "...";
    }
}
