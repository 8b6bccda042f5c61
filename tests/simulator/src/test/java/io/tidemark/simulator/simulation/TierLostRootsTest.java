// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static io.tidemark.simulator.simulation.TieredCluster.EAGER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.tier.Heartbeat;
import io.tidemark.simulator.simulation.TieredCluster.Partition;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The roots of lost commits stay in the store while a recovered cluster reuses their versions. */
class TierLostRootsTest {
    private final TieredCluster cluster = new TieredCluster();
    private final Partition orders = cluster.tiered("orders", "segment.ms=100");

    @Tag("full")
    @Test
    void aRootThatOneLeaderPassedOverCostsTheNextNoRecord() {
        cluster.stage.oracle().suspendLogInvariants();
        cluster.tier.stopChecking();
        loseCommitsThatEndWithATrim();
        trim();

        // The next leader plans its first deletion before it has listed the roots.
        cluster.store.setLatencyMs(4 * SimTier.DELETE_DELAY_MS);
        orders.failOver(120_000);
        cluster.pass(6 * SimTier.DELETE_DELAY_MS);
        cluster.store.setLatencyMs(20);
        cluster.store.delete(Heartbeat.sharedKey("simulated"));
        cluster.pass(5 * SimTier.DELETE_DELAY_MS);

        orders.configure(EAGER, "remote.log.copy.disable=false");
        orders.awaitTiered(40);
        assertThat(orders.read(2, 40)).hasSize(19);
    }

    private void loseCommitsThatEndWithATrim() {
        upload(10);
        long staleIndex = cluster.image().index();
        List.of(20, 30, 40).forEach(this::upload);
        trim();
        // Stands for a backlog that is not due yet.
        orders.configure("remote.log.copy.disable=true");

        List.of(0, 1, 2).forEach(id -> cluster.stage.machines().get(id).crash(false, 2_000));
        cluster.stage.quorum().rewindTables(staleIndex);
        int epoch = orders.metadata().leaderEpoch();
        cluster.await(
                "the replicas run again",
                () -> orders.metadata().leaderEpoch() > epoch
                        && orders.metadata().leader() == 0
                        && orders.metadata().isr().size() == 3);
        orders.awaitLeader();
    }

    private void upload(long endOffset) {
        orders.writeUntil(endOffset);
        cluster.await("the records are uploaded", () -> orders.content().getEndOffset() == endOffset);
    }

    private void trim() {
        String root = orders.content().getRootKey();
        orders.deleteBefore(2);
        cluster.await(
                "a root has the new start", () -> !orders.content().getRootKey().equals(root));
    }
}
