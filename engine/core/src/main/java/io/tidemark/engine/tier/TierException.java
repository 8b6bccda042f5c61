// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import org.jspecify.annotations.Nullable;

/** A failure of the object store or of one of its objects. It says nothing about the local log. */
public final class TierException extends Exception {
    private static final long serialVersionUID = 1;

    private final Kind kind;
    private final String key;

    /** What failed. */
    public enum Kind {
        /** The store did not respond, or refused the request. A retry may succeed. */
        UNAVAILABLE,
        MISSING,
        CORRUPT
    }

    private TierException(Kind kind, String key, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
        this.key = key;
    }

    public static TierException unavailable(String reason, @Nullable Throwable cause) {
        return new TierException(Kind.UNAVAILABLE, "", "tiered storage is unavailable: " + reason, cause);
    }

    public static TierException missing(String key) {
        return new TierException(Kind.MISSING, key, "the tiered object " + key + " is missing", null);
    }

    public static TierException corrupt(String key, String reason) {
        return new TierException(Kind.CORRUPT, key, "the tiered object " + key + " is corrupt: " + reason, null);
    }

    static TierException undeleted(long count, TierException cause) {
        return new TierException(
                Kind.UNAVAILABLE, "", count + " unused object(s) remain: " + cause.getMessage(), cause);
    }

    public Kind kind() {
        return kind;
    }

    /** The object that is missing or corrupt; empty if the store is unavailable. */
    public String key() {
        return key;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
