// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.memory.Account;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QuotaAccountingTest {
    private final ByteAccounts accounts = new ByteAccounts(2);

    @ParameterizedTest
    @ValueSource(longs = {1, 1_000, 1_000_000})
    void aClientThatWaitsOutItsDebtGetsItsRate(long rate) {
        Random random = new Random(rate);
        long startMs = -1_000_000;
        long nowMs = startMs;
        long bytes = 0;
        for (int i = 0; i < 2_000; i++) {
            int batch = random.nextInt(100_000);
            bytes += batch;
            nowMs += accounts.charge("a", rate, batch, nowMs);
        }
        assertThat(nowMs - startMs - (bytes - rate) * 1_000 / rate).isBetween(0L, 2L);
    }

    @Test
    void idlenessSavesOneSecondAndANewRateAppliesToOldDebt() {
        accounts.charge("a", 100, 1, 0);
        assertThat(accounts.charge("a", 100, 1_000, 3_600_000)).isEqualTo(9_000);
        assertThat(accounts.charge("a", 500, 0, 3_600_000)).isEqualTo(1_000);
        assertThat(accounts.charge("a", Long.MAX_VALUE, 1, 3_600_000)).isZero();
        assertThat(accounts.charge("b", 1, 1L << 40, 3_600_000)).isEqualTo(Integer.MAX_VALUE);
    }

    @Test
    void usersBeyondTheCapacityShareAnAccountAndEvictNoDebt() {
        accounts.charge("a", 100, 1_000, 0);
        accounts.charge("b", 100, 1, 0);
        accounts.charge("c", 100, 500, 0);
        assertThat(accounts.charge("d", 100, 0, 0)).isEqualTo(4_000);
        assertThat(accounts.charge("d", 100, 0, 1_000)).isZero();
        assertThat(accounts.charge("a", 100, 0, 1_000)).isEqualTo(8_000);
    }

    @Test
    void delayedWorkKeepsItsOrderAndItsMemoryLimit() {
        DelayQueues<Integer> queues = new DelayQueues<>(16, Account.ALONE);
        assertThat(IntStream.range(0, 9).filter(i -> queues.offer("a", i, 1, 100 - i, 0)))
                .hasSize(4);
        assertThat(queues.offer("b", 9, 1, 0, 0)).isFalse();
        assertThat(queues.takeDue(0)).containsExactly(0, 1);
        assertThat(queues.takeDue(97)).isEmpty();
        assertThat(queues.takeDue(98)).containsExactly(2, 3);
        assertThat(queues.offer("a", 4, 1, 0, 98)).isTrue();
        assertThat(queues.afterWork()).isTrue();
        assertThat(queues.takeDue(98)).containsExactly(4);
        assertThat(queues.afterWork()).isFalse();
    }
}
