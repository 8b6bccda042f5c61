// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import io.tidemark.record.TransactionMarker;
import java.util.OptionalInt;

/**
 * A request to end a transaction. It is answered like an acks=all write.
 *
 * @param leaderEpoch the leader epoch that the sender has addressed, if any
 * @param deadlineMs when waiting for replicas ends, in the shard's clock
 * @param hasRoom false if the marker would add a producer for which there is no memory, or the disk is full
 * @param floorOffset records below it belong to earlier transactions; 0 if unknown
 * @param keepsEpoch whether the transaction's records are known to have the marker's producer epoch, and not the one before
 */
public record MarkerInput(
        long replyToken,
        TransactionMarker marker,
        OptionalInt leaderEpoch,
        long deadlineMs,
        boolean hasRoom,
        long floorOffset,
        boolean keepsEpoch) {}
