// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import static io.tidemark.engine.replication.ReplicaFixture.assigned;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.TierBounds;
import io.tidemark.engine.tier.TierEpochs;
import java.util.List;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Which deletions a leader vouches for to a mirror. */
class RequestedStartTest {
    private final ReplicaFixture leader = ReplicaFixture.over(ReplicaFixture.log(0, 100, 100, 0, 0));

    RequestedStartTest() {
        leader.assign(assigned().leader(1));
    }

    @Test
    void retentionCounts() {
        leader.trim(40);

        assertThat(requestedStart()).isEqualTo(40);
    }

    @Test
    void anExpiryWhileTheTierIsInUseDoesNotBecauseItMayBeOnlyLocalRetention() {
        SortedMap<Integer, Long> uploaded = new TreeMap<>();
        uploaded.put(0, 0L);
        TierEpochs.inputsOf(leader.replica)
                .onBounds(new TierBounds(0, 80, 0, false, uploaded, TierBounds.Phase.ON), effect -> {});

        leader.trim(40);

        assertThat(requestedStart()).isZero();
    }

    private long requestedStart() {
        return leader
                .fetch(new FetchInput.Consumer(
                        1, 90, 1_000, 0, OptionalInt.empty(), 0, List.of(), true, OptionalInt.empty(), true))
                .stream()
                .filter(Effect.ServeFetch.class::isInstance)
                .mapToLong(effect -> ((Effect.ServeFetch) effect).requestedStartOffset())
                .findFirst()
                .orElseThrow();
    }
}
