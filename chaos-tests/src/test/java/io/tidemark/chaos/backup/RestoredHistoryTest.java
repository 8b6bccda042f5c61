// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulator.history.History;
import io.tidemark.simulator.history.Operation;
import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.history.PollOperation.Seen;
import io.tidemark.simulator.history.Step;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RestoredHistoryTest {
    private static final Seen EARLY = new Seen(0, 100);
    private static final Seen LATE = new Seen(1, 101);

    private static Operation send(Seen record, long nanos) {
        return new Operation(
                record.offset(),
                0,
                Operation.Function.SEND,
                nanos,
                nanos + 1,
                Outcome.OK,
                List.of(new Step.Sent(0, record.value(), record.offset(), Outcome.OK)));
    }

    private static RestoredHistory restored(Seen... records) {
        History history =
                new History(List.of(send(EARLY, 10), send(LATE, 30)), new TreeMap<>(Map.of(0, List.of(EARLY, LATE))));
        return new RestoredHistory(history, new TreeMap<>(Map.of(0, List.of(records))));
    }

    @Test
    void aRestoreToTheEndMayNeitherLoseNorAddRecords() {
        assertThat(restored(EARLY, LATE).differencesAtEnd()).isEmpty();
        assertThat(restored(EARLY).differencesAtEnd()).anyMatch(line -> line.startsWith("lost"));
        assertThat(restored(EARLY, LATE, new Seen(2, 7)).differencesAtEnd()).hasSize(1);
    }

    @Test
    void aRestoreToATimeMayEndNeitherEarlyNorLate() {
        assertThat(restored(EARLY).differencesBetween(19, 21)).isEmpty();
        assertThat(restored().differencesBetween(19, 21))
                .singleElement()
                .asString()
                .startsWith("missing");
        assertThat(restored(EARLY, LATE).differencesBetween(19, 21))
                .singleElement()
                .asString()
                .startsWith("sent after");
    }
}
