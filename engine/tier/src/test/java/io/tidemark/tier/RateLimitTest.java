// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class RateLimitTest {
    private final AtomicLong nowMs = new AtomicLong(5_000);

    @Test
    void transfersWaitInTurnForThoseBeforeThem() {
        RateLimit limit = new RateLimit(1_000, nowMs::get);

        assertThat(List.of(limit.reserve(3_000), limit.reserve(500), limit.reserve(500)))
                .containsExactly(0L, 2_000L, 2_500L);
        nowMs.addAndGet(3_600_000);
        assertThat(List.of(limit.reserve(3_000), limit.reserve(1))).containsExactly(0L, 2_000L);
    }

    @Test
    @Timeout(30)
    void aHigherRateEndsAWaitThatHasBegun() throws InterruptedException, ExecutionException {
        RateLimit limit = new RateLimit(1, nowMs::get);
        long unused = limit.reserve(1_000_000);
        FutureTask<Boolean> transfer = new FutureTask<>(() -> {
            limit.await(1);
            return true;
        });
        Thread thread = new Thread(transfer);
        thread.start();
        while (thread.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }

        limit.setRate(Long.MAX_VALUE);
        nowMs.incrementAndGet();

        assertThat(transfer.get()).isTrue();
    }

    @Test
    void theDefaultNeverWaits() {
        RateLimit limit = new RateLimit(Long.MAX_VALUE, nowMs::get);

        assertThat(List.of(limit.reserve(16 << 20), limit.reserve(16 << 20))).containsOnly(0L);
    }
}
