// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group.share;

import java.util.List;

/** Counts records since a leader opened a share group's state. Not thread-safe. */
public final class ShareTotals {
    /** The ways in which a record, or its dead letter, ends without a worker's verdict. */
    public static final List<Kind> UNPROCESSED =
            List.of(Kind.EXHAUSTED, Kind.LOST_TO_RETENTION, Kind.DEAD_LETTER_DROPPED);

    private final long[] counts = new long[Kind.values().length];

    /** What happened to a record. */
    public enum Kind {
        ACCEPTED,
        RELEASED,
        REJECTED,
        /** It reached the delivery limit. */
        EXHAUSTED,
        LOCK_EXPIRED,
        /** The log start passed it before it was finished, or copied into its dead letter. Offsets without a record count too. */
        LOST_TO_RETENTION,
        DEAD_LETTER_WRITTEN,
        /** The group's dead-letter topic was removed from its configs while the letter waited. */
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
