// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulator.simulation.TieredCluster.Partition;
import io.tidemark.simulator.simulation.invariants.InventedFall;
import org.junit.jupiter.api.Test;

/** After a loss beyond the guarantee, an empty follower may start at a batch that spans its start. Every other fall is reported. */
class LostStartTest {
    private static final String FELL = "fell without an unclean election";
    /** Each batch has two records, so one spans every odd offset. */
    private static final long END = 20;

    private final TieredCluster cluster = new TieredCluster();

    @Test
    void anEmptyFollowerMayStartAtABatchThatReusesItsOffsets() {
        Partition orders = trimmedTo(END);
        InventedFall follower = new InventedFall(cluster.stage, cluster.broker(1), orders.key);
        assertThat(follower.ofLogStart(11, 10)).as("within the guarantee").contains(FELL);

        cluster.stage.oracle().beyondBudget(orders.key, 8);

        assertThat(follower.ofLogStart(11, 10)).isNull();
        assertThat(follower.ofLogStart(7, 6)).as("below the loss").contains(FELL);
        assertThat(follower.ofLogStart(12, 10)).as("a trimmed batch returns").contains(FELL);
        assertThat(new InventedFall(cluster.stage, orders.leader(), orders.key).ofLogStart(11, 10))
                .as("at the leader")
                .contains(FELL);
    }

    @Test
    void aFollowerWithRecordsKeepsItsStart() {
        Partition orders = trimmedTo(10);
        cluster.stage.oracle().beyondBudget(orders.key, 8);

        assertThat(new InventedFall(cluster.stage, cluster.broker(1), orders.key).ofLogStart(11, 10))
                .contains(FELL);
    }

    private Partition trimmedTo(long offset) {
        Partition orders = cluster.create("orders");
        orders.writeUntil(END);
        orders.deleteBefore(offset);
        cluster.await("the follower has the log start and the high watermark", () -> {
            var state = requireNonNull(cluster.broker(1).stateOf(orders.key));
            return state.logStartOffset() == offset && state.highWatermark() == END;
        });
        return orders;
    }
}
