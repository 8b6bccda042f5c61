// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PaceTest {
    private long nowMs;
    private int runs;

    @ParameterizedTest
    @CsvSource({"0, 1, 1000", "0, 102, 5", "200, 0, 10", "0, 900, 2"})
    void aJobRestsInProportionToItsDuration(long restMinMs, long jobMs, int runsInTwoSeconds) {
        Pace pace = new Pace(restMinMs, 3, () -> nowMs * 1_000_000);

        for (; nowMs < 2_000; nowMs++) {
            pace.runIfDue(() -> {
                runs++;
                nowMs += jobMs;
            });
        }

        assertThat(runs).isEqualTo(runsInTwoSeconds);
    }
}
