// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import static io.tidemark.engine.replication.ReplicaFixture.SELF;
import static io.tidemark.engine.replication.ReplicaFixture.assigned;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class IdleFollowerLagTest {
    @Test
    void onlyAFollowerOutsideTheIsrHasItsLongWaitCutShort() {
        ReplicaFixture leader = ReplicaFixture.overEmptyLog();
        leader.assign(assigned().leader(SELF).isr(1, 2));
        leader.fetch(leader.fetchOf(2, 0).waiting());
        leader.fetch(leader.fetchOf(3, 0).waiting());

        assertThat(leader.tick(2_999)).noneMatch(Effect.ServeFetch.class::isInstance);
        assertThat(leader.tick(1))
                .filteredOn(Effect.ServeFetch.class::isInstance)
                .hasSize(1);
        assertThat(leader.tick(10_000)).noneMatch(Effect.ServeFetch.class::isInstance);
    }
}
