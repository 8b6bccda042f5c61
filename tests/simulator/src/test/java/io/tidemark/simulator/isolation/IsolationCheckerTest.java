// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.isolation;

import static io.tidemark.simulator.history.Outcome.FAIL;
import static io.tidemark.simulator.history.Outcome.INFO;
import static io.tidemark.simulator.history.Outcome.OK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.history.PollOperation.Seen;
import io.tidemark.simulator.isolation.Transaction.Progress;
import io.tidemark.simulator.isolation.Transaction.Write;
import io.tidemark.simulator.isolation.TransactionHistory.FinalRead;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Unless a test says otherwise, a value is written at the offset of the same number. */
class IsolationCheckerTest {
    private final List<Transaction> transactions = new ArrayList<>();
    private final List<Read> reads = new ArrayList<>();
    private final Map<String, FinalRead> partitions = new TreeMap<>();
    private final Map<String, Long> offsets = new TreeMap<>();

    @Test
    void acceptsEveryOutcomeWhenTheLogsAgree() {
        add("p", OK, new Progress("g", 0, 3), write("a", 1), write("b", 2));
        add("p", FAIL, new Progress("g", 3, 9), write("a", 3));
        add("p", INFO, new Progress("g", 3, 5), write("a", 4), write("b", 5));
        add("q", INFO, new Progress("g", 5, 7), write("a", 6), write("b", 7));
        holds("a", 1, 4);
        holds("b", 2, 5);
        reads.add(read("a", 0, 8, 1, 4));
        offsets.put("g", 5L);

        assertThat(check().anomalies()).isEmpty();
        assertThat(check().counts())
                .containsEntry(IsolationChecker.COMMITTED, 1L)
                .containsEntry(IsolationChecker.ABORTED, 1L)
                .containsEntry(IsolationChecker.UNKNOWN, 2L)
                .containsEntry(IsolationChecker.RECORDS_READ, 2L);
    }

    @Test
    void findsAnAbortedValueInTheFinalRead() {
        add("p", FAIL, null, write("a", 1));
        holds("a", 1);

        assertFinds(Anomaly.ABORTED_READ);
    }

    @Test
    void findsAReadOfATransactionThatLaterTurnedOutAborted() {
        add("p", INFO, null, write("a", 1));
        holds("a");
        reads.add(read("a", 0, 2, 1));

        assertFinds(Anomaly.ABORTED_READ);
    }

    @Test
    void findsATornTransactionEvenIfItsOutcomeIsUnknown() {
        add("p", INFO, null, write("a", 1), write("b", 2));
        holds("a", 1);
        holds("b");

        assertFinds(Anomaly.TORN_TRANSACTION);
    }

    @Test
    void findsALostWrite() {
        add("p", OK, null, write("a", 1));
        holds("a");

        assertFinds(Anomaly.LOST_WRITE);
    }

    @Test
    void findsADuplicateWrite() {
        add("p", OK, null, write("a", 1));
        partitions.put("a", new FinalRead(List.of(new Seen(1, 1), new Seen(2, 1)), 3, 3));

        assertFinds(Anomaly.DUPLICATE_WRITE);
    }

    @Test
    void findsAValueInTheWrongPartition() {
        add("p", OK, null, write("a", 1));
        holds("a", 1);
        holds("b", 1);

        assertFinds(Anomaly.UNEXPECTED_VALUE);
    }

    @Test
    void findsAWriteAcknowledgedAtAnotherOffset() {
        add("p", OK, null, new Write("a", 1, 7));
        holds("a", 1);

        assertFinds(Anomaly.INCONSISTENT_OFFSET);
    }

    @Test
    void findsAReadAtAnotherOffset() {
        add("p", OK, null, write("a", 1));
        holds("a", 1);
        reads.add(new Read("a", 5, 6, List.of(new Seen(5, 1)), true));

        assertFinds(Anomaly.INCONSISTENT_OFFSET);
    }

    @Test
    void findsASkippedRecordUnlessThePartitionIsCompacted() {
        add("p", OK, null, write("a", 1), write("a", 2));
        holds("a", 1, 2);
        reads.add(new Read("a", 0, 3, List.of(new Seen(2, 2)), false));
        assertThat(check().anomalies()).isEmpty();

        reads.add(read("a", 0, 3, 1));
        assertFinds(Anomaly.SKIPPED_RECORD);
    }

    @Test
    void findsOneProducersTransactionsOutOfOrder() {
        add("p", OK, null, write("a", 2));
        add("p", OK, null, write("a", 1));
        holds("a", 1, 2);

        assertFinds(Anomaly.REORDERED_WRITE);
    }

    @Test
    void countsButAcceptsAWriteCycleBetweenProducers() {
        add("p", OK, null, write("a", 1), write("b", 4));
        add("q", OK, null, write("a", 2), write("b", 3));
        holds("a", 1, 2);
        holds("b", 3, 4);

        assertThat(check().anomalies()).isEmpty();
        assertThat(check().counts()).containsEntry(IsolationChecker.WRITE_CYCLES, 1L);
    }

    @Test
    void findsTransactionsThatReadEachOther() {
        transactions.add(new Transaction("p", OK, List.of(write("a", 1)), List.of(read("b", 0, 3, 2)), null));
        transactions.add(new Transaction("q", OK, List.of(write("b", 2)), List.of(read("a", 0, 2, 1)), null));
        holds("a", 1);
        holds("b", 2);

        assertFinds(Anomaly.READ_CYCLE);
    }

    @Test
    void findsATransactionThatReadsItsOwnWrite() {
        transactions.add(new Transaction("p", OK, List.of(write("a", 1)), List.of(read("a", 0, 2, 1)), null));
        holds("a", 1);

        assertFinds(Anomaly.READ_CYCLE);
    }

    @Test
    void reportsAStuckPartitionButNotTheWritesBehindIt() {
        add("p", OK, null, write("a", 5));
        partitions.put("a", new FinalRead(List.of(), 2, 7));

        assertFinds(Anomaly.STUCK_STABLE_OFFSET);
    }

    @Test
    void findsTheOffsetOfAnAbortedTransaction() {
        add("p", FAIL, new Progress("g", 0, 3), write("a", 1));
        holds("a");
        offsets.put("g", 3L);

        assertFinds(Anomaly.OFFSETS_DISAGREE);
    }

    @Test
    void findsWritesThatCommittedWithoutTheirOffset() {
        add("p", INFO, new Progress("g", 0, 3), write("a", 1));
        holds("a", 1);
        offsets.put("g", 0L);

        assertFinds(Anomaly.OFFSETS_DISAGREE);
    }

    @Test
    void findsInputThatWasProcessedTwice() {
        add("p", OK, new Progress("g", 0, 3), write("a", 1));
        add("q", OK, new Progress("g", 0, 4), write("a", 2));
        holds("a", 1, 2);
        offsets.put("g", 4L);

        assertFinds(Anomaly.OFFSETS_DISAGREE);
    }

    @Test
    void acceptsEitherOutcomeWhenNoFinalReadCanTell() {
        add("p", INFO, new Progress("g", 0, 3), write("deleted", 1));
        for (long offset : new long[] {0, 3}) {
            offsets.put("g", offset);
            assertThat(check().anomalies()).isEmpty();
        }

        offsets.put("g", 2L);
        assertFinds(Anomaly.OFFSETS_DISAGREE);
    }

    @Test
    void refusesAHistoryWithARepeatedValue() {
        add("p", OK, null, write("a", 1), write("b", 1));

        assertThatIllegalArgumentException().isThrownBy(this::check).withMessageContaining("written twice");
    }

    private void add(String producer, Outcome outcome, @Nullable Progress progress, Write... writes) {
        transactions.add(new Transaction(producer, outcome, List.of(writes), List.of(), progress));
    }

    private static Write write(String partition, long value) {
        return new Write(partition, value, value);
    }

    private static Read read(String partition, long from, long to, long... values) {
        return new Read(partition, from, to, seen(values), true);
    }

    private void holds(String partition, long... values) {
        partitions.put(partition, new FinalRead(seen(values), 10, 10));
    }

    private static List<Seen> seen(long... values) {
        return Arrays.stream(values).mapToObj(value -> new Seen(value, value)).toList();
    }

    private Findings check() {
        return IsolationChecker.check(new TransactionHistory(transactions, reads, partitions, offsets));
    }

    private void assertFinds(Anomaly anomaly) {
        assertThat(check().anomalies()).containsOnlyKeys(anomaly);
    }
}
