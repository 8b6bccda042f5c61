// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import io.tidemark.record.TransactionMarker;
import java.util.OptionalInt;

/** Reads the marker that a coordinator has sent to a partition. */
public final class SentMarkers {
    private SentMarkers() {}

    /** The part that the log stores. */
    public static TransactionMarker stored(io.tidemark.v1.TransactionMarker sent) {
        return new TransactionMarker(
                sent.getProducer().getProducerId(),
                (short) sent.getProducer().getEpoch(),
                sent.getNumber(),
                sent.getCommit(),
                sent.getCommitTimeMs());
    }

    /** The leader epoch that the sender has addressed, if any. */
    public static OptionalInt leaderEpoch(io.tidemark.v1.TransactionMarker sent) {
        return sent.hasLeaderEpoch() ? OptionalInt.of(sent.getLeaderEpoch()) : OptionalInt.empty();
    }
}
