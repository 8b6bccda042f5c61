// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.runtime.ManualClock;
import org.junit.jupiter.api.Test;

class PacingTest {
    @Test
    void aSlowRefreshLeavesTheThreadToRequestsForAsLongAsItTook() {
        ManualClock clock = new ManualClock();
        Pacing refreshes = new Pacing(clock);
        refreshes.run(() -> {});
        assertThat(refreshes.isDue()).isTrue();

        refreshes.run(() -> clock.advance(40));
        clock.advance(39);
        assertThat(refreshes.isDue()).isFalse();
        clock.advance(1);
        assertThat(refreshes.isDue()).isTrue();
    }
}
