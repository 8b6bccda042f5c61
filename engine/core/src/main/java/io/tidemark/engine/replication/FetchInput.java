// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import java.util.List;
import java.util.OptionalInt;

/**
 * A request to read, of a consumer ({@link Consumer}) or of a follower ({@link Follower}).
 */
public sealed interface FetchInput {
    /** Identifies the request to respond to. */
    long replyToken();

    /** When the fetch is answered even without new data, in milliseconds of the shard's clock. */
    long deadlineMs();

    /**
     * A consumer's fetch.
     *
     * @param fetchOffset first offset wanted
     * @param maxBytes bound of the read
     * @param leaderEpoch leader epoch the client knows; empty means unchecked
     * @param minBytes answer as soon as this many bytes can be read
     * @param deadlineMs time at which an empty answer is given, in the shard's clock; at most now for no waiting
     * @param nearReplicas brokers in the consumer's rack, from which it wants to read; empty for the leader only
     * @param wantsCompleteness whether the reader needs the time up to which the log is complete
     * @param lastFetchedEpoch leader epoch of the batch before the offset; empty means unchecked
     * @param readsCommitted whether the last stable offset bounds it, and not the high watermark
     */
    record Consumer(
            long replyToken,
            long fetchOffset,
            int maxBytes,
            int minBytes,
            OptionalInt leaderEpoch,
            long deadlineMs,
            List<Integer> nearReplicas,
            boolean wantsCompleteness,
            OptionalInt lastFetchedEpoch,
            boolean readsCommitted)
            implements FetchInput {
        /** A read-committed fetch. */
        public Consumer(
                long replyToken,
                long fetchOffset,
                int maxBytes,
                int minBytes,
                OptionalInt leaderEpoch,
                long deadlineMs,
                List<Integer> nearReplicas,
                boolean wantsCompleteness,
                OptionalInt lastFetchedEpoch) {
            this(
                    replyToken,
                    fetchOffset,
                    maxBytes,
                    minBytes,
                    leaderEpoch,
                    deadlineMs,
                    nearReplicas,
                    wantsCompleteness,
                    lastFetchedEpoch,
                    true);
        }

        /** The fetch of an ordinary consumer. */
        public Consumer(
                long replyToken,
                long fetchOffset,
                int maxBytes,
                int minBytes,
                OptionalInt leaderEpoch,
                long deadlineMs,
                List<Integer> nearReplicas) {
            this(
                    replyToken,
                    fetchOffset,
                    maxBytes,
                    minBytes,
                    leaderEpoch,
                    deadlineMs,
                    nearReplicas,
                    false,
                    OptionalInt.empty());
        }

        /** A fetch from the leader only. */
        public Consumer(
                long replyToken,
                long fetchOffset,
                int maxBytes,
                int minBytes,
                OptionalInt leaderEpoch,
                long deadlineMs) {
            this(replyToken, fetchOffset, maxBytes, minBytes, leaderEpoch, deadlineMs, List.of());
        }
    }

    /**
     * A follower's fetch. Its position is also its acknowledgement (KIP-101, KIP-595).
     *
     * @param replica the follower and its broker epoch
     * @param leaderEpoch leader epoch that it follows
     * @param fetchOffset its log end offset
     * @param flushedOffset end of what it flushed
     * @param lastFetchedEpoch latest leader epoch in its log; empty only for an empty log
     * @param logStartOffset its log start offset
     * @param highWatermark the high watermark it knows
     * @param wantsProducers whether it asks for the producer state below the fetch offset instead of records
     * @param hasReaders whether consumers wait there for the high watermark to move
     * @param deadlineMs when the fetch is answered even without new data, in the shard's clock
     * @param arrivalFloorMs as leader, it would assign only later arrival times
     */
    record Follower(
            long replyToken,
            ReplicaLife replica,
            int leaderEpoch,
            long fetchOffset,
            long flushedOffset,
            OptionalInt lastFetchedEpoch,
            long logStartOffset,
            long highWatermark,
            boolean wantsProducers,
            boolean hasReaders,
            int maxBytes,
            long deadlineMs,
            long arrivalFloorMs)
            implements FetchInput {}
}
