// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static io.tidemark.integration.mirror.LinkSite.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.producer.TransactionalProducer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Only what a link selects holds back its cut. */
@Timeout(180)
@Tag("ci")
class CutSelectionTest extends BankSites {
    private static final String INPUT = "bank-in";
    private static final String LEDGER = "bank-ledger";

    CutSelectionTest() {
        super(1, 1);
        east.create(INPUT, "first");
        east.create(LEDGER);
        east.create("other");
        west.mirrors.create(east.spec(BANK).build());
    }

    @Test
    void transactionsOfOtherGroupsAndTopicsHoldNothingBack() {
        try (var otherGroup = pendingOffset("a", "shop", INPUT);
                var otherTopic = pendingOffset("b", BANK, "other");
                TransactionalProducer otherRecords = producer("c");
                TransactionalProducer teller = producer("teller")) {
            otherRecords.begin();
            otherRecords.send(LinkSite.record("other", "open")).join();

            process(teller, INPUT, 1, LEDGER, "paid");

            west.awaitCommitted(BANK, INPUT, 1);
            west.mirrors.failover(BANK);
            otherGroup.abortTransaction();
            otherTopic.abortTransaction();
        }
        assertThat(read(LEDGER, 0)).containsExactly("paid");
    }

    @Test
    @Tag("full")
    void theDescriptionNamesPendingOffsetsAndOpenTransactionsUntilTheyEnd() {
        try (var pending = pendingOffset("sleeper", "bank-audit", INPUT);
                TransactionalProducer open = producer("open");
                TransactionalProducer teller = producer("teller")) {
            process(teller, INPUT, 1, LEDGER, "paid");
            eventually(() -> assertThat(west.mirrors.describe(BANK).toString()).contains("sleeper", "bank-audit"));
            assertThat(read(LEDGER, 0)).isEmpty();

            open.begin();
            open.send(LinkSite.record(INPUT, "open")).join();
            pending.abortTransaction();
            eventually(() -> assertThat(west.mirrors.describe(BANK).toString())
                    .contains("open transaction")
                    .doesNotContain("sleeper"));
            open.abort();
        }
        eventually(() -> assertThat(read(LEDGER, 0)).containsExactly("paid"));
    }
}
