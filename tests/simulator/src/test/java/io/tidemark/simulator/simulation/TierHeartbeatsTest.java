// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static io.tidemark.simulator.simulation.TieredCluster.EAGER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.tier.Head;
import io.tidemark.engine.tier.Heartbeat;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierKey;
import io.tidemark.simulator.simulation.TieredCluster.Partition;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.v1.TierContent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a cluster shows of itself to others in its store. */
class TierHeartbeatsTest {
    private static final String ID = "simulated";
    private static final long PERIOD_MS = Heartbeat.periodMs(SimTier.DELETE_DELAY_MS);

    private final TieredCluster cluster = new TieredCluster();
    private final Partition orders = cluster.tiered("orders", EAGER);
    private final List<String> writes = new ArrayList<>();

    @Test
    void aHoldOutlastsTheForeignHeartbeatAndEndsOnlyWithItsObject() {
        orders.tierUntil(20);
        Heartbeat foreign = new Heartbeat("0".repeat(15) + "1000-" + "a".repeat(16), 1, PERIOD_MS, PERIOD_MS);
        cluster.await("the hold begins", () -> {
            cluster.store.put(Heartbeat.key(ID), foreign.toString().getBytes(StandardCharsets.UTF_8));
            return !orders.status().getDeletionHold().isEmpty();
        });
        List<String> objects = orders.objects();

        orders.deleteBefore(20);
        cluster.pass(16 * PERIOD_MS);

        assertThat(orders.objects()).containsAll(objects);
        assertThat(cluster.store.keys())
                .filteredOn(key -> !orders.objects().contains(key))
                .containsExactly(Heartbeat.key(ID), Heartbeat.sharedKey(ID));
        cluster.store.delete(Heartbeat.sharedKey(ID));
        cluster.await("the objects are deleted", () -> orders.objects().isEmpty());
    }

    @Test
    void aVersionedStoreGetsHeartbeatsOnlyWhenAnotherClusterCalls() {
        cluster.store.keepVersions();
        orders.tierUntil(10);
        cluster.pass(10 * PERIOD_MS);
        cluster.store.afterPut(writes::add);

        cluster.pass(10 * PERIOD_MS);
        assertThat(writes).isEmpty();

        cluster.store.put(Heartbeat.callKey(ID), new byte[] {'1'});
        cluster.pass(2 * PERIOD_MS);
        assertThat(writes).contains(Heartbeat.key(ID));
    }

    @Tag("full")
    @Test
    void aClusterWithoutAQuorumStillShowsThatItRuns() throws TierException {
        orders.tierUntil(10);
        cluster.pass(4 * PERIOD_MS);
        IntStream.range(0, 4).forEach(id -> cluster.stage.network().setControlLoss(id, 1));
        cluster.pass(4 * PERIOD_MS);
        Heartbeat before = Heartbeat.read(cluster.store, ID);

        cluster.pass(3 * PERIOD_MS);

        assertThat(Heartbeat.read(cluster.store, ID)).isNotEqualTo(before);
    }

    @Test
    void theHeadNamesNoRootBeforeItsCommit() throws TierException {
        Head head = new Head(cluster.store, TierKey.prefix(ID, orders.key));
        orders.tierUntil(10);
        cluster.pass(2_000);
        String committed = orders.content().getRootKey();
        SimBroker leader = orders.leader();
        cluster.store.afterPut(key -> {
            if (key.contains("/root-")) {
                leader.pause();
            }
        });
        orders.writeUntil(12);
        cluster.await("the root is written", leader::isPaused);
        cluster.store.afterPut(key -> {});

        assertThat(head.read()).extracting(TierContent::getRootKey).isEqualTo(committed);

        leader.resume();
        orders.awaitTiered(12);
        cluster.pass(2_000);
        assertThat(head.read()).isEqualTo(orders.content());
    }
}
