// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SwitchLedgerTest {
    private static final byte[] VALUE = {1};
    private final SwitchLedger ledger = new SwitchLedger(3);

    SwitchLedgerTest() {
        IntStream.range(0, 3).forEach(number -> {
            ledger.onSent(number, VALUE);
            ledger.onAcknowledged(number, 0, 10);
        });
    }

    @Test
    void aLostRecordIsAccountedForOnlyIfTheFailbackListsIt() {
        for (int number = 0; number < 2; number++) {
            ledger.onProcessed(number);
            ledger.onStored(number, VALUE);
        }
        assertThat(ledger.violations()).singleElement().asString().contains("neither stored nor listed");

        ledger.onListed(2);
        assertThat(ledger.violations()).isEmpty();
        assertThat(ledger.oldestLostMs(25)).isEqualTo(15);
    }

    @Test
    void duplicatesOtherValuesAndSkippedRecordsAreViolations() {
        IntStream.range(0, 3).forEach(number -> ledger.onStored(number, VALUE));
        ledger.onStored(1, new byte[] {2});

        assertThat(ledger.violations())
                .containsExactly(
                        "1 records are stored twice or out of order",
                        "1 records are stored with another value",
                        "3 records were skipped by the group");
    }
}
