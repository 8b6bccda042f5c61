// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILOVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.v1.PartitionRecord;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The source loses the only replica of an offsets partition that has no selected group. */
@Tag("full")
@Timeout(180)
class OfflineOffsetsPartitionTest extends BankSites {
    private static final int NODES = 3;
    private static final String INPUT = "bank-in";
    private static final String LEDGER = "bank-ledger";

    OfflineOffsetsPartitionTest() {
        super(NODES, NODES);
    }

    @ParameterizedTest
    @CsvSource({"bank, false", "bank.*, true"})
    void theCutMovesOnAndIsAtRiskOnlyIfANewGroupCouldMatch(String groups, boolean isAtRisk) {
        east.create(INPUT, "first", "second");
        east.create(LEDGER);
        west.mirrors.create(east.spec(BANK).setGroups(0, groups).build());
        try (TransactionalProducer teller = producer("teller")) {
            process(teller, INPUT, 1, LEDGER, "first");
            west.awaitCommitted(BANK, INPUT, 1);
            List<PartitionRecord> partitions = east.topic(OffsetsTopic.NAME).getPartitionsList();
            int needed = partitions.get(OffsetsTopic.partitionOf(BANK, NODES)).getLeader();
            east.cluster.stop(partitions.stream()
                    .map(PartitionRecord::getLeader)
                    .filter(leader -> leader != needed)
                    .findFirst()
                    .orElseThrow());

            process(teller, INPUT, 2, LEDGER, "second");
        }

        west.awaitCommitted(BANK, INPUT, 2);
        assertThat(read(LEDGER, 0)).containsExactly("first", "second");
        assertThat(west.mirrors.plan(BANK, MIRROR_SWITCH_FAILOVER).getTransactionsAtRisk())
                .isEqualTo(isAtRisk);
    }
}
