// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulator.simulation.invariants.HighWatermarkMonotone.Row;
import org.junit.jupiter.api.Test;

class TakenOverUploadExcuseTest {
    @Test
    void aLeadersStartFallsOnlyWhenTheRowReachesADiskThatWasTrimmedBeforeItOpened() {
        Row opened = new Row(0, 5);

        assertThat(new Row(8, 5).hasReached(5, opened)).isTrue();
        assertThat(new Row(4, 5).hasReached(5, opened)).as("a gap remains").isFalse();
        assertThat(new Row(8, 5).hasReached(6, opened)).as("trimmed later").isFalse();
        assertThat(new Row(8, 5).hasReached(5, new Row(5, 5)))
                .as("no gap before")
                .isFalse();
    }
}
