// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.turns;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.benchmarks.turns.SteadyRate.State;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class SteadyRateTest {
    @Test
    void aFlatRateIsSteadyDespiteOneOutlier() {
        assertThat(state(100, 1, 10, 100, 101, 99, 102, 40, 100)).isEqualTo(State.STEADY);
    }

    @Test
    void risingFallingZeroAndShortSeriesAreNotSteady() {
        assertThat(state(100, 1, 100, 103, 106, 109, 112, 115)).isEqualTo(State.WARMING);
        assertThat(state(100, 1, 115, 112, 109, 106, 103, 100)).isEqualTo(State.WARMING);
        assertThat(state(100, 1, 0, 0, 0, 0, 0, 0)).isEqualTo(State.WARMING);
        assertThat(state(100, 1, 50, 50, 50, 50, 50)).isEqualTo(State.WARMING);
    }

    @Test
    void aPlateauWithBusyCompilersLastsUntilTheCap() {
        assertThat(state(7, 30, 50, 50, 50, 50, 50, 50)).isEqualTo(State.WARMING);
        assertThat(state(6, 30, 50, 50, 50, 50, 50, 50)).isEqualTo(State.CAPPED);
    }

    @Test
    void cpuTimeIsReadPastAnyThreadName() {
        assertThat(CpuTimes.seconds("7 (C2 (x) y) S 1 2 3 4 5 6 7 8 9 10 150 50 9 9"))
                .isEqualTo(2.0);
    }

    private static State state(double cap, double compilerPercent, double... rates) {
        return SteadyRate.of(
                Arrays.stream(rates)
                        .mapToObj(rate -> new SteadyRate.Sample(1, rate, compilerPercent))
                        .toList(),
                cap);
    }
}
