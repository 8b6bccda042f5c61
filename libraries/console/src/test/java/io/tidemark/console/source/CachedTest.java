// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.v1.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CachedTest {
    private final AtomicLong nowMs = new AtomicLong();
    private final AtomicInteger loads = new AtomicInteger();

    @Test
    void sharesValuesAndSlowFailuresUntilTheyExpire() {
        Cached<Integer> cached = new Cached<>(Duration.ofSeconds(1), this::timeOutOnSecondLoad, nowMs::get);
        assertThat(List.of(cached.get(), cached.get())).containsOnly(1);
        nowMs.addAndGet(1_000);
        assertThatThrownBy(cached::get).hasMessage("timed out");
        assertThatThrownBy(cached::get).hasMessage("timed out");
        nowMs.addAndGet(1_000);
        assertThat(cached.get()).isEqualTo(3);
    }

    private int timeOutOnSecondLoad() {
        if (loads.incrementAndGet() == 2) {
            nowMs.addAndGet(10_000);
            throw new TidemarkException(ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT, "timed out", Outcome.NOT_WRITTEN);
        }
        return loads.get();
    }
}
