// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer;

import io.tidemark.v1.HistoryPosition;

/**
 * Tells a leader epoch from one that has its number in another history of the cluster. It is a position in the cluster's history at
 * which the epoch had begun, so a cluster that still has the position has that very epoch.
 */
public record EpochId(long termId, long termStartedMs, long index) {
    public static EpochId of(HistoryPosition position) {
        return new EpochId(position.getTermId(), position.getTermStartedMs(), position.getIndex());
    }

    public HistoryPosition position() {
        return HistoryPosition.newBuilder()
                .setTermId(termId)
                .setTermStartedMs(termStartedMs)
                .setIndex(index)
                .build();
    }
}
