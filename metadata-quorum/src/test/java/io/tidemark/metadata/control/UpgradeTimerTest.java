// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.metadata.image.FeatureLevel.LATEST;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UpgradeTimerTest {
    private final UpgradeTimer timer = new UpgradeTimer(100);

    @Test
    void theWaitBeginsWhenTheLastOlderNodeHasGoneAndAgainIfOneReturns() {
        assertThat(timer.isDue(LATEST - 1, true, 0)).isFalse();
        assertThat(timer.isDue(LATEST, true, 1_000)).isFalse();
        assertThat(timer.isDue(LATEST - 1, true, 1_050)).isFalse();
        assertThat(timer.isDue(LATEST, true, 1_100)).isFalse();
        assertThat(timer.isDue(LATEST, true, 1_199)).isFalse();
        assertThat(timer.isDue(LATEST, true, 1_200)).isTrue();
    }

    @Test
    void aSilentVoterMayBeAnOlderOne() {
        assertThat(timer.isDue(LATEST, false, 0)).isFalse();
        assertThat(timer.isDue(LATEST, true, 1_000)).isFalse();
        assertThat(timer.isDue(LATEST, false, 1_100)).isFalse();
        assertThat(timer.isDue(LATEST, true, 1_101)).isTrue();
    }
}
