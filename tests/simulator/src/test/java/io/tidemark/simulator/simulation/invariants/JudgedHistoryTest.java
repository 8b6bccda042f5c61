// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.invariants;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulator.history.Operation;
import io.tidemark.simulator.history.Outcome;
import io.tidemark.simulator.history.PollOperation.Seen;
import io.tidemark.simulator.history.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Values 0 to 5 were acknowledged at the equal offsets. Deletion, compaction and loss excuse only their own records. */
class JudgedHistoryTest {
    private final List<Operation> operations = new ArrayList<>();

    @BeforeEach
    void acknowledge() {
        LongStream.range(0, 6).forEach(value -> send(value, value));
    }

    @Test
    void aTrimExcusesOnlyTheRecordsBelowTheLogStart() {
        assertThat(broken(seen(2, 3, 4, 5), Set.of(), 2, 0)).isEmpty();
        assertThat(broken(seen(3, 4, 5), Set.of(), 2, 0)).containsExactly("AcknowledgedRecordsSurvive");
    }

    @Test
    void aTrimExcusesNoDuplicate() {
        assertThat(broken(List.of(new Seen(5, 5), new Seen(6, 0)), Set.of(), 5, 0))
                .containsExactly("EachRecordOnce");
    }

    @Test
    void compactionExcusesOnlySkipsBelowItsEnd() {
        poll(seen(0, 3));
        assertThat(broken(seen(0, 1, 2, 3, 4, 5), Set.of(), 0, 3)).isEmpty();

        poll(seen(5));
        assertThat(broken(seen(0, 1, 2, 3, 4, 5), Set.of(), 0, 3)).containsExactly("NoSkipBetweenPolls");
    }

    @Test
    void anUncleanElectionExcusesOnlyItsLostValuesAndTheSkipAcrossThem() {
        send(9, 2);
        poll(List.of(new Seen(1, 1), new Seen(2, 9)));
        poll(seen(3));
        assertThat(broken(seen(0, 1, 2, 3, 4, 5), Set.of(9L), 0, 0)).isEmpty();
        assertThat(broken(seen(0, 1, 2, 3, 4), Set.of(9L), 0, 0)).containsExactly("AcknowledgedRecordsSurvive");

        poll(seen(5));
        assertThat(broken(seen(0, 1, 2, 3, 4, 5), Set.of(9L), 0, 0)).containsExactly("NoSkipBetweenPolls");
    }

    private Set<String> broken(List<Seen> finalRead, Set<Long> lost, long logStartOffset, long compactedEndOffset) {
        return Histories.violations(new JudgedHistory(operations, finalRead, lost), logStartOffset, compactedEndOffset)
                .keySet();
    }

    private static List<Seen> seen(long... values) {
        return LongStream.of(values).mapToObj(value -> new Seen(value, value)).toList();
    }

    private void send(long value, long offset) {
        add(Operation.Function.SEND, new Step.Sent(0, value, offset, Outcome.OK));
    }

    private void poll(List<Seen> records) {
        add(Operation.Function.POLL, new Step.Polled(0, records));
    }

    private void add(Operation.Function function, Step step) {
        operations.add(new Operation(operations.size(), 1, function, 0, 1, Outcome.OK, List.of(step)));
    }
}
