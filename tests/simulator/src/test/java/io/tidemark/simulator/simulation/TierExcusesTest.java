// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.Tiers;
import io.tidemark.simulator.simulation.TieredCluster.Partition;
import io.tidemark.simulator.simulation.invariants.InventedFall;
import org.junit.jupiter.api.Test;

/** A log start may fall from a disk's start to that of the tier. Every fall beside that one is reported. */
class TierExcusesTest {
    private static final String FELL = "fell without an unclean election";

    private final TieredCluster cluster = new TieredCluster();

    @Test
    void aLogStartFallsOnlyToTheStartOfATierThatTheReplicaLearnsOf() {
        Partition plain = cluster.create("plain");
        plain.writeUntil(20);
        plain.deleteBefore(10);
        Partition orders = cluster.tiered("orders", TieredCluster.EAGER);
        orders.tierUntil(20);
        orders.deleteBefore(10);
        orders.writeUntil(24);
        cluster.await(
                "the follower has the high watermark",
                () -> requireNonNull(cluster.broker(1).stateOf(orders.key)).highWatermark() == 24);
        cluster.await(
                "its image has the trim",
                () -> Tiers.row(cluster.broker(1).image().rows(Tiers.TABLE), orders.key)
                                .getContent()
                                .getStartOffset()
                        == 10);
        cluster.pass(10);
        long diskStart = orders.disk(1).logStartOffset();
        InventedFall follower = new InventedFall(cluster.stage, cluster.broker(1), orders.key);
        InventedFall leader = new InventedFall(cluster.stage, orders.leader(), orders.key);

        assertThat(follower.ofLogStart(20, 10)).isNull();
        assertThat(follower.ofLogStart(20, 9)).as("trimmed records return").contains(FELL);
        assertThat(follower.ofLogStart(diskStart + 1, 10))
                .as("the disk's start falls")
                .contains(FELL);
        assertThat(follower.ofBoth(20, 10)).as("the high watermark falls").contains(FELL);
        assertThat(leader.ofLogStart(20, 10)).as("at the leader").contains(FELL);
        assertThat(new InventedFall(cluster.stage, cluster.broker(1), plain.key).ofLogStart(10, 9))
                .as("without a tier")
                .contains(FELL);

        cluster.stage.oracle().beyondBudget(orders.key, 0);
        assertThat(leader.ofLogStart(20, 10)).isNull();
        assertThat(leader.ofLogStart(20, 9)).as("below a recovered row").contains(FELL);
    }
}
