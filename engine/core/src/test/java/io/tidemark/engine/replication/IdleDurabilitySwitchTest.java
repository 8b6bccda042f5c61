// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.replication;

import static io.tidemark.engine.replication.ReplicaFixture.LAG_MAX_MS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A topic becomes flushed while its fetches have been parked for longer than a follower may lag. */
class IdleDurabilitySwitchTest {
    private static List<Effect> switchToFlushed(ReplicaFixture fixture) {
        List<Effect> effects = new ArrayList<>();
        fixture.replica.onDurability(true, fixture.nowMs, effects::add);
        return effects;
    }

    @Test
    void followersThatHoldTheLogGetTheWholeLagTimeToFlushIt() {
        ReplicaFixture leader = ReplicaFixture.leading();
        leader.write(1);
        leader.fetch(leader.fetchOf(2, 1).flushed(0).knows(1, 0).waiting());
        leader.fetch(leader.fetchOf(3, 1).flushed(0).knows(1, 0).waiting());
        leader.tick(10 * LAG_MAX_MS);

        switchToFlushed(leader);

        assertThat(leader.tick(LAG_MAX_MS)).noneMatch(Effect.ProposeIsr.class::isInstance);
        assertThat(leader.tick(1)).anyMatch(Effect.ProposeIsr.class::isInstance);
    }

    @Test
    void aFollowerThatLagsGetsNoMoreTime() {
        ReplicaFixture leader = ReplicaFixture.leading();
        leader.write(1);
        leader.fetch(leader.fetchOf(2, 1));
        leader.fetch(leader.fetchOf(3, 0));
        leader.tick(LAG_MAX_MS);

        switchToFlushed(leader);

        assertThat(leader.tick(1)).anyMatch(Effect.ProposeIsr.class::isInstance);
    }

    @Test
    void aFollowerReportsWhatItHasFlushedSinceItsFetchWasParked() {
        ReplicaFixture follower = ReplicaFixture.following();
        follower.replyBatches(1, 1, 0, Batches.stored(0, 1, 1));
        follower.appended(1);
        assertThat(follower.flushed(1)).isEmpty();

        assertThat(switchToFlushed(follower))
                .filteredOn(Effect.SendFetch.class::isInstance)
                .extracting(fetch -> ((Effect.SendFetch) fetch).flushedOffset())
                .containsExactly(1L);
    }
}
