// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.Truth;

/** Checks the offsets returned to clients. A loss excuses only the offsets and leader epochs that it can have affected. */
record Observations(Stage stage) {
    /** Whether a batch that a replica in this leader epoch acknowledged or served was never committed. */
    boolean isUncommitted(PartitionKey key, int leaderEpoch, long baseOffset, long endOffset, int crc) {
        return endOffset <= stage.keptEndOffset(key, leaderEpoch)
                && !stage.oracle().truth(key).holds(baseOffset, endOffset, crc);
    }

    void onLatest(PartitionKey key, long offset, Truth.Floor floor, int leaderEpoch) {
        Truth truth = stage.oracle().truth(key);
        long lowest = Math.min(floor.offset(), keptEndOffset(key, Math.min(floor.lossEpoch(), leaderEpoch)));
        if (offset < lowest) {
            stage.world()
                    .violated(
                            "I7 the latest offset never goes back",
                            "answered " + offset + " in leader epoch " + leaderEpoch + " after " + floor + " of "
                                    + stage.quorum().image().partition(key));
        }
        if (offset > keptEndOffset(key, leaderEpoch) || stage.oracle().isBeyondBudget(key)) {
            return;
        }
        if (offset > truth.highWatermark()) {
            stage.world().violated("I7 the latest offset is committed", offset + " above " + truth.highWatermark());
        }
        truth.answeredLatest(offset);
    }

    void onTime(PartitionKey key, long offset, int leaderEpoch) {
        long committed = stage.oracle().truth(key).highWatermark();
        if (offset >= committed && offset < keptEndOffset(key, leaderEpoch)) {
            stage.world().violated("I7 the offset of a time is committed", offset + " not below " + committed);
        }
    }

    void onReaderOutOfRange(PartitionKey key, long position, int lastEpoch, Object answer) {
        long kept = stage.keptEndOffset(key, lastEpoch);
        if (kept > 0 && position <= kept) {
            stage.world()
                    .violated(
                            "I7 a reader's position stays in range",
                            "position " + position + " of "
                                    + stage.quorum().image().partition(key) + " was answered " + answer);
        }
    }

    /** A deposed leader has no lease and looks up no offset, so an election that lost nothing excuses no lookup. */
    private long keptEndOffset(PartitionKey key, int leaderEpoch) {
        boolean lostNothing = stage.oracle().truth(key).losses() == 0;
        return stage.keptEndOffset(key, lostNothing ? Integer.MAX_VALUE : leaderEpoch);
    }
}
