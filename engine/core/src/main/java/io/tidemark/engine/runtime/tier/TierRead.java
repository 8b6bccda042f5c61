// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.tier;

/** One request's read from the tier. The partition fills it in before it responds. Thread-safe. */
public final class TierRead {
    /** The deadline of a read that starts a load and responds at once. */
    public static final long NO_WAIT = Long.MIN_VALUE;

    /** The deadline of a read that responds with records or with an error. */
    public static final long UNTIL_LOADED = Long.MAX_VALUE;

    private final String user;
    private final long deadlineMs;
    private volatile boolean isUsed;
    private volatile boolean isLoading;
    private volatile long compactedEndOffset;
    private volatile String failure = "";

    /** Its load counts towards the user's share. */
    public TierRead(String user, long deadlineMs) {
        this.user = user;
        this.deadlineMs = deadlineMs;
    }

    public String user() {
        return user;
    }

    public long deadlineMs() {
        return deadlineMs;
    }

    /** Whether the request has turned to the tier. */
    public boolean isUsed() {
        return isUsed;
    }

    public void setUsed() {
        isUsed = true;
    }

    /** Whether the response is empty only because its block has not arrived. */
    public boolean isLoading() {
        return isLoading;
    }

    public void setLoading() {
        isLoading = true;
    }

    /** How far the log had been compacted before it was tiered. */
    public long compactedEndOffset() {
        return compactedEndOffset;
    }

    public void setCompactedEndOffset(long offset) {
        compactedEndOffset = offset;
    }

    /** What to append to the description of the request's error. */
    public String cause() {
        return failure.isEmpty() ? "" : ": " + failure;
    }

    public void setFailure(String message) {
        failure = message;
    }
}
