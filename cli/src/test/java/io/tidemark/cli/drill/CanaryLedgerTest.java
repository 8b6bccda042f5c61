// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.drill;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CanaryLedgerTest {
    private final CanaryLedger ledger = new CanaryLedger(2);

    @Test
    void everyKindOfAnomalyIsCounted() {
        IntStream.range(0, 5).forEach(i -> ledger.onAcknowledged(ledger.nextNumber(), 0));
        IntStream.of(2, 0, 1, 1, 3).forEach(number -> ledger.onDelivered(number, 0));
        IntStream.of(0, 1, 2).forEach(ledger::onStored);

        assertThat(ledger.result()).isEqualTo(new CanaryLedger.Result(0, 0, 5, 0, null, 2, 1, 1));
    }

    @Test
    void thePauseExcludesTheWarmUpAndEndsOnlyWhenEveryPartitionFlows() {
        pass(900);
        ledger.startMeasuring();
        pass(40);
        assertThat(ledger.flowsSince(1)).isFalse();
        pass(5);
        assertThat(ledger.flowsSince(1)).isTrue();
        assertThat(ledger.result().pauseMs()).isEqualTo(41);
    }

    private void pass(long delayMs) {
        int number = ledger.nextNumber();
        ledger.onAcknowledged(number, delayMs);
        ledger.onDelivered(number, delayMs + 1);
    }
}
