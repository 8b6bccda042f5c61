// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.history.PollOperation.Seen;
import io.tidemark.simulator.isolation.Anomaly;
import io.tidemark.simulator.isolation.IsolationChecker;
import io.tidemark.simulator.isolation.Read;
import io.tidemark.simulator.isolation.Transaction;
import io.tidemark.simulator.isolation.TransactionHistory;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Value 10 was committed at offset 0, 11 aborted at offset 2, and 12 committed at offset 4, which an unclean election has lost. */
class KeptPrefixTest {
    private static final Seen COMMITTED = new Seen(0, 10);
    private static final Seen ABORTED = new Seen(2, 11);
    private static final Seen LOST = new Seen(4, 12);

    private static Set<Anomaly> anomalies(List<Seen> kept, Seen... read) {
        TransactionHistory history = new TransactionHistory(
                List.of(writing(COMMITTED, Outcome.OK), writing(ABORTED, Outcome.FAIL), writing(LOST, Outcome.OK)),
                List.of(new Read("p", 0, 6, List.of(read), true)),
                Map.of(),
                Map.of());
        return IsolationChecker.check(new KeptPrefix("p", 4, kept).addTo(history))
                .anomalies()
                .keySet();
    }

    private static Transaction writing(Seen record, Outcome outcome) {
        return new Transaction(
                "app", outcome, List.of(new Transaction.Write("p", record.value(), record.offset())), List.of(), null);
    }

    @Test
    void theLostRangeIsExcused() {
        assertThat(anomalies(List.of(COMMITTED), COMMITTED, LOST)).isEmpty();
    }

    @Test
    void faultsBelowItAreReported() {
        assertThat(anomalies(List.of(), LOST)).containsExactly(Anomaly.LOST_WRITE);
        assertThat(anomalies(List.of(COMMITTED, ABORTED), COMMITTED, ABORTED)).containsExactly(Anomaly.ABORTED_READ);
        assertThat(anomalies(List.of(COMMITTED), COMMITTED, ABORTED)).containsExactly(Anomaly.ABORTED_READ);
        assertThat(anomalies(List.of(COMMITTED), LOST)).containsExactly(Anomaly.SKIPPED_RECORD);
    }
}
