// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.RecoveryState;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SiteExcusesTest {
    @Test
    void onlyAPartitionThatNeverHadABatchMayBeElectedUncleanly() {
        assertThat(SiteInvariants.hasEarlierBatches(Set.of(), 2)).isFalse();
        assertThat(SiteInvariants.hasEarlierBatches(Set.of(2, 3), 2)).isFalse();
        assertThat(SiteInvariants.hasEarlierBatches(Set.of(1, 2), 2)).isTrue();
    }

    @Test
    void onlyALoweredMinimumExcusesAPartitionWithoutACandidate() {
        PartitionImage before = partition(List.of(1, 3), List.of(0, 2), 2);

        assertThat(isStranded(before, partition(List.of(1, 3), List.of(), 1))).isTrue();
        assertThat(isStranded(before, partition(List.of(1, 3), List.of(), 2))).isFalse();
        assertThat(isStranded(before, partition(List.of(1), List.of(0), 1))).isFalse();
        assertThat(isStranded(before, partition(List.of(0, 2), List.of(), 1))).isFalse();
    }

    /** Brokers 1 and 3 are lost. */
    private static boolean isStranded(PartitionImage before, PartitionImage after) {
        return SiteInvariants.isStranded(before, after, id -> id % 2 == 0);
    }

    private static PartitionImage partition(List<Integer> isr, List<Integer> elr, int minRacks) {
        return new PartitionImage(
                List.of(0, 1, 2, 3),
                List.of(),
                List.of(),
                isr,
                elr,
                List.of(),
                isr.get(0),
                9,
                9,
                2,
                RecoveryState.RECOVERED,
                -1,
                PartitionImage.NO_THROTTLE,
                List.of(),
                minRacks,
                Collections.emptySortedMap());
    }
}
