// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WithdrawnLeaderTest {
    private final ReplicaFixture leader = ReplicaFixture.leading();

    @Test
    void waitingRequestsFailAndTheLeaderContinuesInItsEpoch() {
        leader.write(1);
        leader.consume(1, 0, 1, ReplicaFixture.FAR);

        assertThat(leader.withdraw())
                .map(Effect.RejectRequest.class::cast)
                .allMatch(rejected -> rejected.error() == ReplicaError.NOT_LEADER_OR_FOLLOWER)
                .extracting(Effect.RejectRequest::appended)
                .containsExactly(true, false);

        leader.fetch(leader.fetchOf(2, 1).epochs(1, 1));
        assertThat(leader.fetch(leader.fetchOf(3, 1).epochs(1, 1))).noneMatch(Effect.CompleteProduce.class::isInstance);
        assertThat(leader.highWatermark()).isEqualTo(1);
    }
}
