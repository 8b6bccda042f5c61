// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.invariant;

import static io.tidemark.simulator.invariant.Histories.polled;
import static io.tidemark.simulator.invariant.Histories.sent;
import static io.tidemark.simulator.invariant.Runs.SECOND_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulator.history.Operation.Function;
import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.history.RunRecord;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A send may be slow while the harness still starts its clients, but must succeed soon afterwards. */
class ClientStartTest {
    private static final long STARTED_NANOS = 16 * SECOND_NANOS;
    private static final long FAULT_NANOS = STARTED_NANOS + 10 * SECOND_NANOS;

    private static Histories flowing() {
        return new Histories().during(1, Function.SEND, 0, SECOND_NANOS, sent(0, 0));
    }

    private static Histories sendFromSecond8(int untilSecond) {
        return flowing().during(2, Function.SEND, 8 * SECOND_NANOS, untilSecond * SECOND_NANOS, sent(1, 1));
    }

    /** A run whose only healthy period ends with the first fault. */
    private static RunRecord run(Histories history, long clientsStartedNanos) {
        return new Runs()
                .saw(history)
                .clientsStarted(clientsStartedNanos)
                .fault(FAULT_NANOS, 2 * FAULT_NANOS, 2 * FAULT_NANOS, 0)
                .loadEnds(2 * FAULT_NANOS)
                .end();
    }

    private static List<String> slowAnswers(Histories history, long clientsStartedNanos) {
        return new WholeClusterAnswersInTime().violations(run(history, clientsStartedNanos));
    }

    @Test
    void acceptsASendThatEndsSoonAfterTheLastClientHasStarted() {
        assertThat(slowAnswers(sendFromSecond8(18), STARTED_NANOS)).isEmpty();
    }

    @Test
    void reportsTheSameSendIfAllClientsStartAtOnce() {
        assertThat(slowAnswers(sendFromSecond8(18), 0)).hasSize(1);
    }

    @Test
    void reportsASendThatHangsUntilTheFirstFault() {
        assertThat(slowAnswers(sendFromSecond8(38), STARTED_NANOS)).hasSize(1);
    }

    @Test
    void reportsASlowSendThatDoesNotSucceed() {
        for (Outcome outcome : List.of(Outcome.FAIL, Outcome.INFO)) {
            Histories history = flowing().toldDuring(outcome, 2, 1, 8 * SECOND_NANOS, 18 * SECOND_NANOS);

            assertThat(slowAnswers(history, STARTED_NANOS)).hasSize(1);
        }
    }

    @Test
    void reportsASlowPoll() {
        Histories history = flowing().during(2, Function.POLL, 8 * SECOND_NANOS, 18 * SECOND_NANOS, polled());

        assertThat(slowAnswers(history, STARTED_NANOS)).hasSize(1);
    }

    @Test
    void reportsAPartitionThatIsSilentWhileClientsStart() {
        Histories history = flowing();
        for (int process = 2; process < 5; process++) {
            history.during(process, Function.SEND, 5 * SECOND_NANOS, 15 * SECOND_NANOS, sent(process, process));
        }

        assertThat(new WholeClusterTakesWrites().violations(run(history, STARTED_NANOS)))
                .singleElement()
                .asString()
                .contains("nothing for 11000 ms");
    }
}
