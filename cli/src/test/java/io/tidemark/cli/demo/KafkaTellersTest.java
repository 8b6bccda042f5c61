// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.NetworkClients;
import io.tidemark.cli.Polling;
import io.tidemark.testkit.EmbeddedCluster;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
@Tag("full")
class KafkaTellersTest {
    @Test
    void everyAcknowledgedPaymentIsBookedOnce() {
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1, Map.of())) {
            Bank bank = new Bank(new NetworkClients(), cluster.clientConfig(), "");
            bank.open(1);
            Tellers tellers = new Tellers(bank, cluster.bootstrapServers());
            try (tellers) {
                Polling.await().until(() -> tellers.booked() >= 1_000);
            }

            Bank.Audit audit = bank.audit(tellers.booked(), Long.MAX_VALUE);

            assertThat(audit.isBalanced()).as(audit.line()).isTrue();
        }
    }
}
