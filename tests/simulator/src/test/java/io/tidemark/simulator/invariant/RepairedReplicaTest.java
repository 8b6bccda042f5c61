// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.invariant;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A high watermark may fall in the repair of an injected corruption, and in nothing that merely resembles one. */
class RepairedReplicaTest {
    private static Runs follower(Runs run, int leaderEpoch, long highWatermark, Integer... isr) {
        return run.told(told -> told.node(2)
                .role("FOLLOWER", leaderEpoch)
                .offsets(0, highWatermark, highWatermark)
                .inSync(isr));
    }

    private static Runs repaired(Runs run) {
        return follower(follower(run, 4, 9, 1, 2, 3), 5, 6, 1, 3);
    }

    private static Runs damaged() {
        return new Runs().damaged(0, 2, 0);
    }

    private static List<String> violations(Runs run) {
        return new HighWatermarkNeverFalls().violations(run.end());
    }

    @Test
    void acceptsTheRepairOfADamagedReplica() {
        assertThat(violations(repaired(damaged()))).isEmpty();
    }

    @Test
    void reportsTheSameFallOnAReplicaThatWasNotDamaged() {
        assertThat(violations(repaired(new Runs()))).hasSize(1);
        assertThat(violations(repaired(new Runs().damaged(0, 3, 0)))).hasSize(1);
        assertThat(violations(repaired(new Runs().damaged(0, 2, 1)))).hasSize(1);
    }

    @Test
    void reportsAFallBeforeTheDamage() {
        assertThat(violations(repaired(new Runs().damaged(7, 2, 0)))).hasSize(1);
    }

    @Test
    void reportsAFallInTheSameLeaderEpoch() {
        assertThat(violations(follower(follower(damaged(), 4, 9, 1, 3), 4, 6, 1, 3)))
                .hasSize(1);
    }

    @Test
    void reportsAFallInsideTheIsr() {
        assertThat(violations(follower(follower(damaged(), 4, 9, 1, 3), 5, 6, 1, 2, 3)))
                .hasSize(1);
    }

    @Test
    void reportsAFallThatDropsRecordsBeforeTheDamagedSegment() {
        assertThat(violations(follower(follower(damaged(), 4, 9, 1, 2, 3), 5, 4, 1, 3)))
                .isEmpty();
        assertThat(violations(follower(follower(damaged(), 4, 9, 1, 2, 3), 5, 3, 1, 3)))
                .hasSize(1);
    }

    @Test
    void reportsAFallAfterAStartHasDroppedTheDamagedSegment() {
        assertThat(violations(repaired(follower(damaged(), 4, 4, 1, 3)))).hasSize(1);
    }

    @Test
    void reportsAFallAfterRetentionHasDeletedTheDamagedSegment() {
        Runs trimmed = damaged().told(told -> told.node(2).role("FOLLOWER", 4).offsets(8, 20, 20));

        assertThat(violations(follower(trimmed, 5, 10, 1, 3))).hasSize(1);
    }

    @Test
    void reportsASecondFallAfterOneDamage() {
        assertThat(violations(follower(repaired(damaged()), 6, 5, 1, 3))).hasSize(1);
    }
}
