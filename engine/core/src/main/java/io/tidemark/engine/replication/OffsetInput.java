// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import java.util.OptionalInt;

/**
 * A look-up of an offset.
 *
 * @param replyToken identifies the request to respond to
 * @param spec what is wanted
 * @param timestampMs for {@link Spec#TIMESTAMP}: milliseconds since 1970-01-01 UTC; for {@link Spec#EPOCH_END}: the
 *     epoch
 * @param leaderEpoch leader epoch the client knows; empty means unchecked
 * @param readsCommitted whether the log ends at the last stable offset, and not at the high watermark
 */
public record OffsetInput(
        long replyToken, Spec spec, long timestampMs, OptionalInt leaderEpoch, boolean readsCommitted) {

    /** A read-committed look-up. */
    public OffsetInput(long replyToken, Spec spec, long timestampMs, OptionalInt leaderEpoch) {
        this(replyToken, spec, timestampMs, leaderEpoch, true);
    }

    /** Which offset. */
    public enum Spec {
        /** Log start offset. */
        EARLIEST,
        /** Last stable offset or high watermark. */
        LATEST,
        /** First record at or after a time. */
        TIMESTAMP,
        /** First record with the largest timestamp (KIP-734). */
        MAX_TIMESTAMP,
        /**
         * End of a leader epoch, or of the largest epoch below it (KIP-320). The answer names the epoch that was found.
         */
        EPOCH_END,
        /** First offset on the leader's disk (KIP-405). */
        EARLIEST_LOCAL,
        /** Last offset in tiered storage; -1 if there is none (KIP-1005). */
        LATEST_TIERED,
        /** First offset that is not in tiered storage; -1 if the topic is not tiered (KIP-1023). */
        EARLIEST_PENDING_UPLOAD
    }
}
