// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PartitionOutcomeTest {
    @Test
    void aLossMustBeWithinTheReportedRecoveryPoint() {
        assertThat(new PartitionOutcome(0, 100, 50, 50, 90, 70, 80).violations())
                .isEmpty();
        assertThat(new PartitionOutcome(0, 100, 50, 60, 90, 70, 80).violations())
                .singleElement()
                .asString()
                .contains("60 ms old");
        assertThat(new PartitionOutcome(0, 100, -1, 0, 90, 70, 80).violations())
                .singleElement()
                .asString()
                .contains("no recovery point");
    }

    @Test
    void theGroupNeitherSkipsRecordsNorStartsOver() {
        assertThat(new PartitionOutcome(0, 100, 50, 0, 90, 70, 91).violations()).hasSize(1);
        assertThat(new PartitionOutcome(0, 100, 50, 0, 120, 70, 101).violations())
                .hasSize(1);
        assertThat(new PartitionOutcome(0, 100, 50, 0, 90, 70, 0).violations()).hasSize(1);
    }

    @Test
    void onlyAcknowledgedRecordsAboveTheForkAreLost() {
        WriteLedger ledger = new WriteLedger();
        ledger.acknowledged(ledger.sent(new byte[] {0}), 10);
        ledger.acknowledged(ledger.sent(new byte[] {1}), 20);
        ledger.sent(new byte[] {2});

        assertThat(ledger.acknowledgedFrom(1)).isEqualTo(1);
        assertThat(ledger.ageMs(1, 50)).isEqualTo(30);
        assertThat(ledger.ageMs(2, 50)).isZero();

        ledger.truncate(1);
        assertThat(ledger.sent(new byte[] {9})).isEqualTo(1);
        assertThat(ledger.matches(1, new byte[] {1})).isFalse();
    }
}
