// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RefreshBackoffTest {
    private final RefreshBackoff backoff = new RefreshBackoff(0);

    @Test
    void aLongOutageCostsTwoRefreshesASecond() {
        refreshUntil(10_000);
        assertThat(refreshUntil(20_000)).isEqualTo(20);
    }

    @Test
    void aFailoverIsNoticedAtMostAnEighthLater() {
        for (long failoverMs = 160; failoverMs < 10_000; failoverMs += 37) {
            refreshUntil(failoverMs);
            assertThat(backoff.nextMs()).isBetween(failoverMs, failoverMs + failoverMs / 8);
        }
    }

    @Test
    void theNextOutageStartsAtTheShortestInterval() {
        refreshUntil(10_000);
        backoff.onRefresh(12_000);
        assertThat(backoff.nextMs()).isEqualTo(12_020);
    }

    @Test
    void aBlockedCallerDoesNotWaitForAnotherTopicsBackoff() {
        refreshUntil(10_000);
        long nowMs = backoff.nextMs() - 400;
        backoff.reset(nowMs);
        assertThat(refreshUntil(nowMs + 101)).isEqualTo(5);
    }

    private int refreshUntil(long endMs) {
        int count = 0;
        while (backoff.nextMs() < endMs) {
            backoff.onRefresh(backoff.nextMs());
            count++;
        }
        return count;
    }
}
