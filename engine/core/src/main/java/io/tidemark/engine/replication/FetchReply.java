// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A leader's response to this follower's fetch.
 *
 * @param fetchId id of the fetch
 * @param error null on success
 * @param leaderEpoch the responding leader's epoch
 * @param highWatermark leader's high watermark
 * @param logStartOffset leader's log start offset
 * @param logEndOffset leader's log end offset
 * @param diverging where the logs diverge; null when they agree
 * @param producers the producer state below the reset offset if the follower must reset its log; otherwise empty
 * @param batches complete batches, CRC checked. Their memory may be reused once the effects of this input are executed.
 * @param stamps the arrival stamp of each batch; empty from an older leader
 * @param arrivalFloorMs the floor to adopt; 0 for none
 * @param digests the digests of deleted and compacted batches, which the host stores before the core sees the response
 */
public record FetchReply(
        long fetchId,
        @Nullable ReplicaError error,
        int leaderEpoch,
        long highWatermark,
        long logStartOffset,
        long logEndOffset,
        @Nullable Diverging diverging,
        List<ProducerStates.Snapshot> producers,
        ByteBuffer batches,
        List<Long> stamps,
        long arrivalFloorMs,
        ByteBuffer digests) {
    /** A response without digests. */
    public FetchReply(
            long fetchId,
            @Nullable ReplicaError error,
            int leaderEpoch,
            long highWatermark,
            long logStartOffset,
            long logEndOffset,
            @Nullable Diverging diverging,
            List<ProducerStates.Snapshot> producers,
            ByteBuffer batches,
            List<Long> stamps,
            long arrivalFloorMs) {
        this(
                fetchId,
                error,
                leaderEpoch,
                highWatermark,
                logStartOffset,
                logEndOffset,
                diverging,
                producers,
                batches,
                stamps,
                arrivalFloorMs,
                ByteBuffer.allocate(0));
    }

    /** The same response with a copy of its batches and without digests, which can be kept. */
    public FetchReply detached() {
        ByteBuffer copy = ByteBuffer.allocate(batches.remaining())
                .put(batches.duplicate())
                .flip();
        return new FetchReply(
                fetchId,
                error,
                leaderEpoch,
                highWatermark,
                logStartOffset,
                logEndOffset,
                diverging,
                producers,
                copy,
                stamps,
                arrivalFloorMs);
    }

    /**
     * Where two logs diverge.
     *
     * @param leaderEpoch largest epoch of the leader's log not above the follower's last; {@link #UNKNOWN} when there
     *     is none to compare
     * @param endOffset end of that epoch in the leader's log; the offset to reset to when there is none
     */
    public record Diverging(int leaderEpoch, long endOffset) {
        /** There is no epoch to compare, so the follower resets its log. */
        public static final int UNKNOWN = -1;
    }
}
