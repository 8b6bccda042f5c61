// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import io.tidemark.record.TransactionMarker;

/**
 * A request to end a transaction. It is answered like an acks=all write.
 *
 * @param deadlineMs when waiting for replicas ends, in the shard's clock
 * @param hasRoom false if the marker would add a producer for which there is no memory
 */
public record MarkerInput(long replyToken, TransactionMarker marker, long deadlineMs, boolean hasRoom) {

    /** A marker for which there is room. */
    public MarkerInput(long replyToken, TransactionMarker marker, long deadlineMs) {
        this(replyToken, marker, deadlineMs, true);
    }
}
