// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import static io.tidemark.engine.replication.ReplicaFixture.assigned;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Below the minimum, a replica outside the ISR can be elected cleanly, and would serve the trimmed records again. */
class TrimBelowMinimumTest {
    private final ReplicaFixture leader = ReplicaFixture.leading();

    @BeforeEach
    void trimWithoutFollowers() {
        leader.write(3);
        leader.fetch(leader.fetchOf(2, 3));
        leader.fetch(leader.fetchOf(3, 3));
        leader.assign(assigned().epochs(1, 2).isr(1).elr(2).eligible(new ReplicaLife(1, 10)));

        assertThat(leader.delete(90, 2))
                .contains(new Effect.TrimLog(2))
                .doesNotHaveAnyElementsOfTypes(Effect.AnswerOffset.class);
    }

    @Test
    void succeedsOnceEveryReplicaHasTrimmed() {
        assertThat(leader.fetch(leader.fetchOf(2, 3).knows(3, 2)))
                .doesNotHaveAnyElementsOfTypes(Effect.AnswerOffset.class);

        assertThat(leader.fetch(leader.fetchOf(3, 3).knows(3, 2))).contains(new Effect.AnswerOffset(90, 2, 1));
    }

    @Test
    void succeedsWithoutADeadReplicaOnceTheIsrHasItsMinimum() {
        leader.fetch(leader.fetchOf(2, 3).knows(3, 2));

        assertThat(leader.assign(assigned().epochs(1, 3).isr(1, 2))).contains(new Effect.AnswerOffset(90, 2, 1));
    }
}
