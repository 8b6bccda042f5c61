// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static io.tidemark.integration.mirror.LinkSite.eventually;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILOVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.record.CommitTimes;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Two transactional stages move payments through a topic whose consumed records are deleted, as in Kafka Streams. An open
 * transaction stops the copy between the two stages of the second payment.
 */
@Tag("full")
@Timeout(180)
class PurgedInputTest extends BankSites {
    private static final String PAYMENTS = "bank-payments";
    private static final String MIDDLE = "bank-middle";
    private static final String LEDGER = "bank-ledger";

    PurgedInputTest() {
        super(1, 1);
        east.create(PAYMENTS, "first", "second");
        east.create(MIDDLE);
        east.create(LEDGER);
    }

    @Test
    void aFirstCopyKeepsNoOffsetWhoseOutputWasDeleted() {
        try (TransactionalProducer teller = producer("teller");
                TransactionalProducer stuck = producer("stuck")) {
            process(teller, PAYMENTS, 1, MIDDLE, "first");
            long stuckMs = payAndPurgeBehind(teller, stuck);
            west.mirrors.create(east.spec(BANK).build());
            awaitCaughtUp(stuckMs);

            assertThat(west.mirrors.plan(BANK, MIRROR_SWITCH_FAILOVER).getWarningsList())
                    .anyMatch(line -> line.contains("at risk") && line.contains(MIDDLE));
            west.mirrors.failover(BANK);
        }
        assertThat(read(LEDGER, 0)).isEmpty();
        assertThat(west.groups.listGroups()).isEmpty();
    }

    @Test
    void aCopyThatADeletionOvertakesKeepsItsCutAndTheInputAtThatCut() {
        try (TransactionalProducer teller = producer("teller");
                TransactionalProducer stuck = producer("stuck")) {
            overtakeDuringAPause(teller, stuck);

            assertThat(west.mirrors.plan(BANK, MIRROR_SWITCH_FAILOVER).getWarningsList())
                    .noneMatch(line -> line.contains("at risk"));
            assertThat(read(MIDDLE, 0)).containsExactly("first");
            west.mirrors.failover(BANK);
        }
        assertThat(west.committed(BANK, PAYMENTS)).isOne();
        assertThat(read(MIDDLE, 0)).containsExactly("first");
        assertThat(read(LEDGER, 0)).isEmpty();
    }

    @Test
    void theCutMovesOnOnceTheCopyHasCaughtUpEvenAfterARestart() {
        try (TransactionalProducer teller = producer("teller");
                TransactionalProducer stuck = producer("stuck")) {
            overtakeDuringAPause(teller, stuck);
            west.cluster.stop(west.cluster.nodeIds().first());
            west.startStoppedNodes();
            stuck.abort();
        }
        west.awaitCommitted(BANK, MIDDLE, 4);

        assertThat(read(LEDGER, 0)).containsExactly("first", "second");
        assertThat(west.committed(BANK, PAYMENTS)).isEqualTo(2);
        assertThat(west.mirrors.plan(BANK, MIRROR_SWITCH_FAILOVER).getWarningsList())
                .noneMatch(line -> line.contains("at risk"));
    }

    private void overtakeDuringAPause(TransactionalProducer teller, TransactionalProducer stuck) {
        west.mirrors.create(east.spec(BANK).build());
        process(teller, PAYMENTS, 1, MIDDLE, "first");
        west.awaitCommitted(BANK, PAYMENTS, 1);
        west.pause(BANK);
        long stuckMs = payAndPurgeBehind(teller, stuck);
        west.mirrors.resume(BANK);
        awaitCaughtUp(stuckMs);
    }

    /** Returns a time up to which all partitions can be copied. Each payment takes two offsets of the middle topic. */
    private long payAndPurgeBehind(TransactionalProducer teller, TransactionalProducer stuck) {
        process(teller, PAYMENTS, 2, MIDDLE, "second");
        long stuckMs = System.currentTimeMillis() + 2 * CommitTimes.CLOCK_ERROR_MS;
        eventually(() -> assertThat(System.currentTimeMillis()).isGreaterThan(stuckMs));
        east.write(PAYMENTS, "third");
        stuck.begin();
        stuck.send(LinkSite.record(PAYMENTS, "open")).join();
        process(teller, MIDDLE, 2, LEDGER, "first");
        process(teller, MIDDLE, 4, LEDGER, "second");
        east.admin.deleteRecords(Map.of(new TopicPartition(MIDDLE, 0), 4L));
        return stuckMs;
    }

    /** The other partitions get far enough ahead for a cut to have moved. */
    private void awaitCaughtUp(long stuckMs) {
        long laterMs = System.currentTimeMillis() + 3_000;
        eventually(() -> assertThat(west.mirrors.describe(BANK).getPartitionsList())
                .hasSize(3)
                .allMatch(copy -> copy.getCopiedUntilMs() >= (copy.getTopic().equals(PAYMENTS) ? stuckMs : laterMs)));
    }
}
