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
}
