// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import io.tidemark.v1.ShareState;
import org.jspecify.annotations.Nullable;

/**
 * How far a group has read a partition.
 *
 * @param offset offset of the next record to read; see {@link #isPosition} for negative values
 * @param leaderEpoch leader epoch of the last record read; -1 when not known
 * @param metadata as it was committed
 * @param commitTimestampMs when, milliseconds since 1970-01-01 UTC
 * @param expireTimestampMs when it expires if the commit had a retention time; otherwise {@link #NO_EXPIRY_TIME}
 * @param share in a share group, the state of the records above the offset; otherwise null
 */
public record CommittedOffset(
        long offset,
        int leaderEpoch,
        String metadata,
        long commitTimestampMs,
        long expireTimestampMs,
        @Nullable ShareState share) {
    /** The broker's retention time applies. */
    public static final long NO_EXPIRY_TIME = -1;

    /** Stored as the leader epoch of an offset that a mirror copied; the source's epochs mean nothing here. */
    public static final int MIRRORED = -2;

    /** A consumer group's offset. */
    public CommittedOffset(
            long offset, int leaderEpoch, String metadata, long commitTimestampMs, long expireTimestampMs) {
        this(offset, leaderEpoch, metadata, commitTimestampMs, expireTimestampMs, null);
    }

    /** An offset with the broker's retention time. */
    public CommittedOffset(long offset, int leaderEpoch, String metadata, long commitTimestampMs) {
        this(offset, leaderEpoch, metadata, commitTimestampMs, NO_EXPIRY_TIME);
    }

    /**
     * Whether it names an offset. Kafka clients also commit negative values and read them back, such as -2 for the earliest
     * record. Everything else treats those as no commit.
     */
    public boolean isPosition() {
        return offset >= 0;
    }

    CommittedOffset withShare(ShareState state) {
        return new CommittedOffset(offset, leaderEpoch, metadata, commitTimestampMs, expireTimestampMs, state);
    }

    /** Whether a mirror committed it, rather than a client of this cluster. */
    public boolean isMirrored() {
        return leaderEpoch == MIRRORED;
    }
}
