// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import static io.tidemark.engine.replication.ReplicaFixture.assigned;
import static io.tidemark.engine.replication.ReplicaFixture.life;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The lag that a leader reports of its followers 2 and 3, on which the alert for replica lag depends. */
class FollowerLagTest {
    private final ReplicaFixture leader = ReplicaFixture.overEmptyLog();

    @Test
    void aFollowerThatHasLeftTheIsrLagsThoughNothingIsWritten() {
        leader.assign(assigned());
        leader.fetch(leader.fetchOf(2, 0));
        leader.fetch(leader.fetchOf(3, 0));
        assertThat(lagsAfter(1_000)).containsExactly(0L, 0L);

        leader.assign(assigned().isr(1, 2).eligible(life(1), life(2)).epochs(1, 2));
        assertThat(lagsAfter(6_000)).containsExactly(0L, 7_000L);
    }

    @Test
    void theFirstWriteDoesNotClearTheLagOfAStoppedFollower() {
        leader.assign(assigned());
        leader.fetch(leader.fetchOf(2, 0));
        leader.fetch(leader.fetchOf(3, 0));
        leader.assign(assigned().isr(1, 2).eligible(life(1), life(2)).epochs(1, 2));
        leader.nowMs += 600_000;
        leader.write(1);

        assertThat(lagsAfter(1_000)).containsExactly(1_000L, 601_000L);
    }

    @Test
    void aFollowerThatWasGoneBeforeTheElectionLagsSinceThen() {
        leader.nowMs = 50_000;
        leader.assign(assigned().isr(1, 2).eligible(life(1), life(2)));
        leader.fetch(leader.fetchOf(2, 0));

        assertThat(lagsAfter(6_000)).containsExactly(0L, 6_000L);
    }

    @Test
    void aRestartedFollowerKeepsItsLagUntilItHasCaughtUp() {
        leader.assign(assigned());
        leader.nowMs = 1_000;
        leader.fetch(leader.fetchOf(3, 0));
        leader.write(5);
        leader.nowMs = 3_000;
        leader.assign(assigned()
                .isr(1, 2)
                .registered(life(1), life(2), new ReplicaLife(3, 31))
                .epochs(1, 2));
        leader.fetch(leader.fetchOf(3, 0).life(31));
        assertThat(lagsAfter(4_000).get(1)).isEqualTo(6_000);

        leader.fetch(leader.fetchOf(3, 5).life(31));
        assertThat(lagsAfter(0).get(1)).isZero();
    }

    @Test
    void aNewReplicaLagsSinceItsAssignment() {
        leader.assign(assigned().replicas(1, 2).isr(1, 2));
        leader.nowMs = 2_000;
        leader.assign(assigned().isr(1, 2).epochs(1, 2));

        assertThat(lagsAfter(6_000).get(1)).isEqualTo(6_000);
    }

    private List<Long> lagsAfter(long elapsedMs) {
        leader.nowMs += elapsedMs;
        return leader.replica.followerLagsMs(leader.nowMs);
    }
}
