// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.store;

import org.jspecify.annotations.Nullable;

/** A failed store operation. The message is written for the operator. */
public final class StoreException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Why an operation failed. */
    public enum Kind {
        /** The object does not exist. */
        NOT_FOUND("Check the location, and that no lifecycle rule or other program deletes its objects"),
        /** The object is shorter than the requested range, or too large to read at once. */
        OUT_OF_RANGE("The object was truncated or replaced; run 'tidemark backup verify'"),
        /** The credentials are missing, wrong or lack a permission. */
        DENIED("Check the credentials, and that they may read, write, list and delete here"),
        /** An object lock or retention policy forbids the deletion for now. */
        LOCKED("Try again when the object's retention period or hold has ended"),
        /** The store has no space or quota left. */
        FULL("Free some space or raise the quota"),
        /** The store did not respond, or kept failing. A later attempt may succeed. */
        UNAVAILABLE("Check that the store is reachable and healthy, then try again"),
        /**
         * The store refused the request for another reason, or the location cannot be used. If the store has answered that the
         * bucket does not exist, the exception's cause is a {@code StoreException} of the kind {@link #NOT_FOUND}.
         */
        MISCONFIGURED("Check the location and its options");

        private final String remedy;

        Kind(String remedy) {
            this.remedy = remedy;
        }
    }

    private final Kind kind;

    public StoreException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    /** Builds the message "Cannot {@code action}: {@code reason}.", followed by the remedy for the kind. */
    public static StoreException cannot(String action, Kind kind, String reason, @Nullable Throwable cause) {
        String sentence = reason.endsWith(".") ? reason : reason + ".";
        return new StoreException(kind, "Cannot " + action + ": " + sentence + " " + kind.remedy + ".", cause);
    }

    public Kind kind() {
        return kind;
    }
}
