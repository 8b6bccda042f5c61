// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SwitchAccountTest {
    private static final byte[] VALUE = {1};
    private final SwitchAccount account = new SwitchAccount(3, () -> 10);

    SwitchAccountTest() {
        IntStream.range(0, 3).forEach(number -> {
            account.onSent(VALUE);
            account.onAcknowledged(number, 10);
        });
    }

    @Test
    void aLostRecordIsAccountedForOnlyIfTheFailbackListsIt() {
        for (int number = 0; number < 2; number++) {
            account.onProcessed(number);
            account.onStored(number, VALUE);
        }
        assertThat(account.violations()).singleElement().asString().contains("neither stored nor listed");

        account.onListed(2);
        assertThat(account.violations()).isEmpty();
        assertThat(account.oldestLostMs(25)).isEqualTo(15);
    }

    @Test
    void duplicatesOtherValuesAndSkippedRecordsAreViolations() {
        IntStream.range(0, 3).forEach(number -> account.onStored(number, VALUE));
        account.onStored(1, new byte[] {2});

        assertThat(account.violations())
                .containsExactly(
                        "1 records are stored twice or out of order",
                        "1 records are stored with another value",
                        "3 records were skipped by the group");
    }
}
