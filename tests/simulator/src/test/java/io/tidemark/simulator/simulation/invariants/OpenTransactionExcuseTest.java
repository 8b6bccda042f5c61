// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.RecoveryState;
import io.tidemark.simulator.simulation.invariants.HighWatermarkMonotone.Tail;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class OpenTransactionExcuseTest {
    /** Broker 1 was elected uncleanly in epoch 9, broker 2 is eligible, and broker 3 is neither. */
    private static final PartitionImage ELECTED = new PartitionImage(
            List.of(1, 2, 3),
            List.of(),
            List.of(),
            List.of(1),
            List.of(2),
            List.of(),
            1,
            9,
            9,
            2,
            RecoveryState.RECOVERED,
            9,
            PartitionImage.NO_THROTTLE,
            List.of(),
            1,
            Collections.emptySortedMap());

    @Test
    void onlyAnEmptyLogThatNobodyCountsOnMayGiveUpItsStart() {
        Tail empty = new Tail(-1, -1);

        assertThat(empty.mayBeCutTo(40, 3, ELECTED)).isTrue();
        assertThat(empty.mayBeCutTo(40, 1, ELECTED)).as("in sync").isFalse();
        assertThat(empty.mayBeCutTo(40, 2, ELECTED)).as("eligible").isFalse();
        assertThat(new Tail(0, -1).mayBeCutTo(40, 3, ELECTED))
                .as("with records")
                .isFalse();
    }

    @Test
    void onlyAnOlderLogThatNobodyCountsOnMayDropItsOpenTransaction() {
        Tail open = new Tail(5, 620);

        assertThat(open.mayBeCutTo(0, 3, ELECTED)).isTrue();
        assertThat(open.mayBeCutTo(620, 3, ELECTED)).isTrue();
        assertThat(open.mayBeCutTo(619, 3, ELECTED)).as("to another offset").isFalse();
        assertThat(open.mayBeCutTo(0, 1, ELECTED)).as("in sync").isFalse();
        assertThat(open.mayBeCutTo(0, 2, ELECTED)).as("eligible").isFalse();
        assertThat(new Tail(5, -1).mayBeCutTo(0, 3, ELECTED))
                .as("without a transaction")
                .isFalse();
        assertThat(new Tail(9, 620).mayBeCutTo(0, 3, ELECTED))
                .as("after the election")
                .isFalse();
    }

    @Test
    void aTrimmedTransactionThatLostItsMarkerIsForgottenOnlyWithItsLastRecord() {
        assertThat(StableOffsetFollowsTheLog.highestAbove(40, List.of(38L, 39L), 70))
                .isEqualTo(70);
        assertThat(StableOffsetFollowsTheLog.highestAbove(40, List.of(38L, 39L, 41L), 70))
                .isEqualTo(41);
    }

    @Test
    void onlyATransactionThatBeganInTheTierMayBePassedWithoutItsMarker() {
        assertThat(StableOffsetFollowsTheLog.highestAbove(40, List.of(39L), 70)).isEqualTo(70);
        assertThat(StableOffsetFollowsTheLog.highestAbove(40, List.of(39L, 55L), 70))
                .isEqualTo(55);
        assertThat(StableOffsetFollowsTheLog.highestAbove(40, List.of(39L, 40L), 70))
                .isEqualTo(40);
    }
}
