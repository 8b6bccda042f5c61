// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group.internal.share;

/** Counts records since a leader opened a share group's state. Not thread-safe. */
public final class ShareTotals {
    private final long[] counts = new long[Kind.values().length];

    /** What happened to a record. */
    public enum Kind {
        ACCEPTED,
        RELEASED,
        REJECTED,
        /** It reached the delivery limit. */
        EXHAUSTED,
        LOCK_EXPIRED,
        /** The log start passed it before it was finished. Offsets without a record count too. */
        LOST_TO_RETENTION,
        DEAD_LETTER_WRITTEN,
        /** The dead-letter topic is misconfigured. */
        DEAD_LETTER_DROPPED
    }

    @SuppressWarnings("EnumOrdinal")
    public void add(Kind kind, long count) {
        counts[kind.ordinal()] += count;
    }

    @SuppressWarnings("EnumOrdinal")
    public long get(Kind kind) {
        return counts[kind.ordinal()];
    }

    public ShareTotals copy() {
        ShareTotals copy = new ShareTotals();
        System.arraycopy(counts, 0, copy.counts, 0, counts.length);
        return copy;
    }
}
