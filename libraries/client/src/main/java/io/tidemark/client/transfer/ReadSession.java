// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer;

import io.tidemark.v1.TransferInfo;

/**
 * The session that served a read. A source cannot be replaced by an older copy of itself between two reads of equal
 * sessions.
 *
 * @param connection differs after every reconnection
 * @param brokerStartedMs when the broker started, in epoch milliseconds; 0 if unknown
 */
public record ReadSession(String connection, int leaderEpoch, long brokerStartedMs) {
    /** The session of a Tidemark broker's response. */
    public static ReadSession of(String connection, TransferInfo info) {
        return new ReadSession(connection, info.getLeaderEpoch(), info.getBrokerStartedMs());
    }
}
