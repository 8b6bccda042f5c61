// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.verify;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LedgerTest {
    private final AtomicInteger clockMs = new AtomicInteger();
    private final Ledger ledger = new Ledger(0, () -> clockMs.addAndGet(10));

    LedgerTest() {
        ledger.acknowledged(ledger.sent(new byte[] {0}, 0), 0, 0);
        ledger.acknowledged(ledger.sent(new byte[] {1}, 0), 0, 1);
        ledger.sent(new byte[] {2}, 0);
    }

    @Test
    void onlyAcknowledgedRecordsAboveAForkAreLost() {
        assertThat(ledger.acknowledgedFrom(1)).isEqualTo(1);
        assertThat(ledger.ageMs(1, 50)).isEqualTo(30);
        assertThat(ledger.ageMs(2, 50)).isZero();
    }

    @Test
    void aNumberIsUsedAgainAfterATruncation() {
        ledger.truncate(1);

        assertThat(ledger.matches(1, new byte[] {1})).isFalse();
        assertThat(ledger.sent(new byte[] {9}, 0)).isEqualTo(1);
        assertThat(ledger.matches(1, new byte[] {1})).isFalse();
        assertThat(ledger.isAcknowledged(1)).isFalse();
    }

    @Test
    void aValueMatchesOnlyWithEveryByteInItsPlace() {
        int number = ledger.sent(new byte[] {1, 2}, 0);

        assertThat(ledger.matches(number, new byte[] {1, 2})).isTrue();
        assertThat(ledger.matches(number, new byte[] {2, 1})).isFalse();
        assertThat(ledger.matches(number, new byte[] {1, 2, 0})).isFalse();
        assertThat(ledger.matches(number, null)).isFalse();
    }
}
