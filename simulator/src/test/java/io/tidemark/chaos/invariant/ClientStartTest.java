// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.invariant;

import static io.tidemark.chaos.invariant.Histories.sent;
import static io.tidemark.chaos.invariant.Runs.SECOND_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.history.Operation.Function;
import io.tidemark.chaos.history.RunRecord;
import org.junit.jupiter.api.Test;

/** A send may be slow while the harness still starts its clients, but not afterwards. */
class ClientStartTest {
    private static RunRecord sendFromSecond8(int untilSecond, int clientsStartedSecond) {
        return new Runs()
                .saw(new Histories()
                        .during(1, Function.SEND, 0, SECOND_NANOS, sent(0, 0))
                        .during(2, Function.SEND, 8 * SECOND_NANOS, untilSecond * SECOND_NANOS, sent(1, 1)))
                .clientsStarted(clientsStartedSecond * SECOND_NANOS)
                .loadEnds(60 * SECOND_NANOS)
                .end();
    }

    @Test
    void acceptsASendThatEndsSoonAfterTheLastClientHasStarted() {
        assertThat(new WholeClusterAnswersInTime().violations(sendFromSecond8(18, 16)))
                .isEmpty();
    }

    @Test
    void reportsTheSameSendIfAllClientsHadStarted() {
        assertThat(new WholeClusterAnswersInTime().violations(sendFromSecond8(18, 8)))
                .hasSize(1);
    }

    @Test
    void reportsASendThatGoesOnLongAfterTheLastClientHasStarted() {
        assertThat(new WholeClusterAnswersInTime().violations(sendFromSecond8(25, 16)))
                .hasSize(1);
    }

    @Test
    void reportsAPartitionThatIsSilentWhileClientsStart() {
        assertThat(new WholeClusterTakesWrites().violations(silentFromSecond5()))
                .hasSize(1);
    }

    private static RunRecord silentFromSecond5() {
        Histories history = new Histories().during(1, Function.SEND, 0, SECOND_NANOS, sent(0, 0));
        for (int process = 2; process < 5; process++) {
            history.during(process, Function.SEND, 5 * SECOND_NANOS, 15 * SECOND_NANOS, sent(process, process));
        }
        return new Runs()
                .saw(history)
                .clientsStarted(16 * SECOND_NANOS)
                .loadEnds(20 * SECOND_NANOS)
                .end();
    }
}
