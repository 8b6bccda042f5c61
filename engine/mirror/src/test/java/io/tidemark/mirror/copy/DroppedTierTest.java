// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A copy keeps the records that its source has lost by turning tiering off. */
class DroppedTierTest {
    private final CopyRig rig = new CopyRig(1);
    private final ModelLog source = rig.sources.get(0);
    private final ModelLog target = rig.targets.get(0);

    DroppedTierTest() {
        rig.keepsHistory = true;
        source.append(10, 10);
    }

    @ParameterizedTest
    @ValueSource(longs = {6, 15})
    void aCopyFollowsOnlyTheRequestedPartOfTheStartEvenIfItWasOvertaken(long start) {
        rig.run(2_000);
        rig.configure(true, 0);
        source.append(10, 10);
        source.start = start;
        source.requestedStart = 0;
        rig.configure(false, 0);
        rig.run(3_000);
        rig.changeTargetLeader();
        rig.run(3_000);
        assertThat(target.end).isEqualTo(20);
        assertThat(target.start).isZero();

        source.requestedStart = 3;
        rig.run(2_000);
        assertThat(target.start).isEqualTo(3);

        source.start = 18;
        source.requestedStart = Long.MAX_VALUE;
        rig.run(2_000);
        assertThat(target.start).isEqualTo(18);
    }

    @Test
    void aNewCopyBeginsAtTheSourcesStart() {
        source.start = 6;
        source.requestedStart = 0;
        rig.run(2_000);
        assertThat(target.start).isEqualTo(6);
        assertThat(target.end).isEqualTo(10);
    }

    @Test
    void aSourceThatFindsItsTierAgainHasNothingThatTheCopyLacks() {
        rig.run(2_000);
        source.start = 6;
        source.requestedStart = 0;
        rig.run(2_000);

        source.start = 0;
        source.requestedStart = Long.MAX_VALUE;
        rig.run(2_000);

        assertThat(rig.status().state()).isEqualTo(CopyState.COPYING);
        assertThat(target.start).isZero();
    }
}
