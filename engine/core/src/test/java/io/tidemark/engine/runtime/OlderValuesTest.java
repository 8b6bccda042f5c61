// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static io.tidemark.engine.replication.ReplicaState.Role.FOLLOWER;
import static io.tidemark.engine.replication.ReplicaState.Role.LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.Retraction;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class OlderValuesTest {
    private final OlderValues values = new OlderValues(new PartitionKey(new UUID(1, 1), 0));
    private final Retraction.Builder row =
            Retraction.newBuilder().setId("a").setTimeMs(5).setErased(true).setWholeKeys(true);

    OlderValuesTest() {
        row.getSearchBuilder().addPartitionsBuilder().setCompactedEndOffset(10).setLeaderEpoch(3);
        values.onErasures(List.of(row.build()));
    }

    private static ReplicaState state(ReplicaState.Role role, int leaderEpoch, long end) {
        List<Integer> all = List.of(1, 2);
        return new ReplicaState(
                role, 1, leaderEpoch, 0, 0, end, end, end, all, all, all, 1, List.of(), List.of(), 0, 0);
    }

    @Test
    void onlyTheSearchedLogServesItsCompactedRange() {
        assertThat(values.withholds(9, state(LEADER, 3, 12))).isFalse();
        assertThat(values.withholds(9, state(FOLLOWER, 3, 12))).isTrue();
        assertThat(values.withholds(9, state(LEADER, 4, 12))).isTrue();
        assertThat(values.withholds(10, state(LEADER, 4, 12))).isFalse();
    }

    @Test
    void aSearchBeyondTheLogHoldsBackNoOther() {
        Retraction first = row.build();
        for (long timeMs : List.of(4L, 6L)) {
            row.setId("b")
                    .setTimeMs(timeMs)
                    .getSearchBuilder()
                    .getPartitionsBuilder(0)
                    .setCompactedEndOffset(20);
            OlderValues two = new OlderValues(new PartitionKey(new UUID(1, 1), 0));
            two.onErasures(List.of(first, row.build()));

            two.onRemoved(two.removable(12, 6));

            assertThat(two.withholds(0, state(LEADER, 4, 12))).isFalse();
            assertThat(two.withholds(0, state(LEADER, 4, 20))).isTrue();
        }
    }

    @Test
    void aPassEndsTheWaitUntilTheNextErasure() {
        values.onRemoved(List.of(5L));
        values.onErasures(List.of(row.build()));
        assertThat(values.withholds(0, state(LEADER, 4, 12))).isFalse();

        values.onErasures(List.of(row.build(), row.setId("b").setTimeMs(6).build()));

        assertThat(values.withholds(0, state(LEADER, 4, 12))).isTrue();
    }
}
