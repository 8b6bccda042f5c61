// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.record.RecordBatch;
import io.tidemark.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Epoch 0 appends offsets 0 to 2, and the winner of an unclean election in epoch 1 continues at offset 1. */
class LineageTest {
    private static final long KEPT = 7;
    private static final long LOST = 8;

    private final AppendedBatches appended = new AppendedBatches();

    LineageTest() {
        append(0, 0, -1, KEPT);
        append(1, 0, 0, LOST);
        append(2, 0, 0, LOST);
        append(1, 1, 0, KEPT);
    }

    private void append(long offset, int leaderEpoch, int previousEpoch, long producerId) {
        ByteBuffer marker =
                new TransactionMarker(producerId, (short) 0, 1, true, 1).toBatch(TransactionMarker.NO_RECORDS);
        RecordBatch.setBaseOffset(marker, offset);
        RecordBatch.setLeaderEpoch(marker, leaderEpoch);
        appended.add(marker, () -> previousEpoch);
    }

    private List<Integer> epochsOf(int lastEpoch) {
        List<Integer> epochs = new ArrayList<>();
        requireNonNull(appended.lineage(lastEpoch))
                .replay(0, Long.MAX_VALUE, batch -> epochs.add(RecordBatch.leaderEpoch(batch)));
        return epochs;
    }

    @Test
    void eachEpochContinuesTheLogOfItsLeader() {
        append(3, 2, 0, KEPT);

        assertThat(epochsOf(0)).containsExactly(0, 0, 0);
        assertThat(epochsOf(1)).containsExactly(0, 1);
        assertThat(epochsOf(2)).containsExactly(0, 0, 0, 2);
    }

    @Test
    void anEmptyLogContinuesALineageOnlyIfNoOtherEndsThere() {
        append(2, 2, -1, KEPT);
        append(3, 3, -1, KEPT);

        assertThat(appended.lineage(2)).isNull();
        assertThat(appended.lineage(3)).isNull();
        append(1, 4, -1, KEPT);
        assertThat(epochsOf(4)).containsExactly(0, 4);
    }

    @Test
    void onlyAProducerWhoseMarkerWasLostMayHaveAnOrphan() {
        Lineage winner = requireNonNull(appended.lineage(1));

        assertThat(winner.lacksMarker(LOST, 2, 1)).isTrue();
        assertThat(winner.lacksMarker(KEPT, 2, 1)).isFalse();
    }
}
