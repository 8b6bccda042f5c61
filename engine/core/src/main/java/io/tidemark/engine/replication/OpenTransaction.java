// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

/**
 * A transaction that has records in a partition, and no marker yet.
 *
 * @param lastMarkerNumber highest number of the producer that is known to have ended; -1 if there is none. Only a marker with a
 *     higher number ends the transaction.
 * @param lastArrivalMs when its last batch arrived, in epoch milliseconds; -1 if unknown
 */
public record OpenTransaction(
        long producerId, short producerEpoch, long firstOffset, long lastMarkerNumber, long lastArrivalMs) {}
