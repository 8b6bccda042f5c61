// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import static io.tidemark.engine.replication.ReplicaFixture.assigned;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Brokers 1 and 2 share a rack, and two racks are required. */
class RackMinimumLeaderTest {
    private final ReplicaFixture leader = ReplicaFixture.overEmptyLog();

    private List<Effect> assign(int partitionEpoch, Integer... isr) {
        return leader.assign(assigned().epochs(1, partitionEpoch).isr(isr).inTwoOf(Map.of(1, "a", 2, "a", 3, "b")));
    }

    private List<Effect> fetch(int follower) {
        return leader.fetch(leader.fetchOf(follower, 1).epochs(1, 1));
    }

    @Test
    void nothingIsWrittenOrCommittedWhileTheInSyncReplicasShareARack() {
        assign(1, 1, 2, 3);
        leader.write(1);
        fetch(2);

        assertThat(assign(2, 1, 2)).noneMatch(Effect.CompleteProduce.class::isInstance);
        assertThat(leader.tick(2 * ReplicaFixture.LAG_MAX_MS)).noneMatch(Effect.CompleteProduce.class::isInstance);
        assertThat(leader.highWatermark()).isZero();
        assertThat(errors(leader.produce(1, Batches.ofRecords(1), -1)))
                .containsExactly(ReplicaError.NOT_ENOUGH_REPLICAS);

        fetch(3);
        assertThat(assign(3, 1, 2, 3)).anyMatch(Effect.CompleteProduce.class::isInstance);
    }

    @Test
    void twoRacksCommitWithoutTheThirdReplica() {
        assign(1, 1, 3);
        leader.write(1);

        assertThat(fetch(3)).anyMatch(Effect.CompleteProduce.class::isInstance);
    }

    private static List<ReplicaError> errors(List<Effect> effects) {
        return effects.stream()
                .filter(Effect.RejectRequest.class::isInstance)
                .map(effect -> ((Effect.RejectRequest) effect).error())
                .toList();
    }
}
