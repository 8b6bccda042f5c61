// SPDX-License-Identifier: Apache-2.0
package io.tidemark.rate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ExponentialBackoffTest {
    private final ExponentialBackoff backoff = new ExponentialBackoff(20, 100);

    @Test
    void pausesDoubleUpToTheLimit() {
        assertThat(LongStream.iterate(0, backoff::nextMs).limit(6)).containsExactly(0L, 20L, 40L, 80L, 100L, 100L);
    }

    @Test
    void aCountOfFailuresGivesTheSamePausesAndNeverOverflows() {
        assertThat(IntStream.of(0, 1, 2, 3, 64, Integer.MAX_VALUE).mapToLong(backoff::afterFailuresMs))
                .containsExactly(20L, 40L, 80L, 100L, 100L, 100L);
    }

    @Test
    void theLimitAppliesToTheFirstPauseAndAfterALongerOne() {
        assertThat(new ExponentialBackoff(200, 100).nextMs(0)).isEqualTo(100);
        assertThat(backoff.nextMs(10_000)).isEqualTo(100);
    }
}
