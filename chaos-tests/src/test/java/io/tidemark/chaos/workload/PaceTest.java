// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PaceTest {
    private int runnable;
    private long nowNanos;
    private final Pace pace = new Pace(() -> runnable, 2, 0);

    @Test
    void pausesGrowOnlyWhileTheMachineIsSaturated() {
        assertThat(settledPause(4, 1_000)).isEqualTo(1_000);
        assertThat(settledPause(5, 1_000)).isEqualTo(1_000L * Pace.MAX_FACTOR);
        assertThat(settledPause(1, 1_000)).isEqualTo(1_000);
    }

    @Test
    void aLongPauseGrowsByHalfASecondAtMost() {
        assertThat(settledPause(50, 4_000_000_000L)).isEqualTo(4_500_000_000L);
    }

    private long settledPause(int runnableThreads, long pauseNanos) {
        runnable = runnableThreads;
        long stretched = 0;
        for (int sample = 0; sample < 50; sample++) {
            nowNanos += Pace.SAMPLE_NANOS;
            stretched = pace.stretch(pauseNanos, nowNanos);
        }
        return stretched;
    }
}
