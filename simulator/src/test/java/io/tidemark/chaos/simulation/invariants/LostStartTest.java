// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.simulation.invariants;

import static io.tidemark.engine.replication.ReplicaState.Role.FOLLOWER;
import static io.tidemark.engine.replication.ReplicaState.Role.LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.replication.ReplicaState;
import java.util.List;
import org.junit.jupiter.api.Test;

class LostStartTest {
    private static final long LOST_FROM = 209;
    private static final ReplicaState EMPTY = state(FOLLOWER, 219, 219);
    private static final ReplicaState COPIED = state(FOLLOWER, 217, 290);

    @Test
    void anEmptyFollowerMayStartLowerAmongReusedOffsets() {
        assertThat(HighWatermarkMonotone.givesUpLostStart(EMPTY, COPIED, LOST_FROM))
                .isTrue();
    }

    @Test
    void noStartFallsWithinTheGuaranteeOrBelowTheLoss() {
        assertThat(HighWatermarkMonotone.givesUpLostStart(EMPTY, COPIED, Long.MAX_VALUE))
                .isFalse();
        assertThat(HighWatermarkMonotone.givesUpLostStart(EMPTY, state(FOLLOWER, LOST_FROM - 1, 290), LOST_FROM))
                .isFalse();
    }

    @Test
    void aLeaderOrAFollowerWithRecordsKeepsItsStart() {
        assertThat(HighWatermarkMonotone.givesUpLostStart(state(LEADER, 219, 219), COPIED, LOST_FROM))
                .isFalse();
        assertThat(HighWatermarkMonotone.givesUpLostStart(state(FOLLOWER, 219, 220), COPIED, LOST_FROM))
                .isFalse();
    }

    private static ReplicaState state(ReplicaState.Role role, long start, long end) {
        List<Integer> none = List.of();
        return new ReplicaState(role, 3, 3, 11, start, end, 0, end, none, none, none, 2, none, List.of(), 0, 0);
    }
}
