// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.simulation;

import static io.tidemark.chaos.simulation.TieredCluster.EAGER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.simulation.TieredCluster.Partition;
import io.tidemark.engine.tier.internal.TierException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A disk keeps the records whose objects the store has lost, and the leader uploads them again. */
class TierLostObjectsTest {
    private final TieredCluster cluster = new TieredCluster();
    private final Partition orders = cluster.tiered("orders", "segment.ms=300");
    private List<ByteBuffer> written = List.of();

    @BeforeEach
    void upload() {
        orders.writeUntil(60);
        cluster.await("the upload", () -> orders.content().getEndOffset() == 60);
        cluster.await("the sweep", () -> cluster.tier.model.garbage().isEmpty());
        cluster.tier.stopChecking();
        written = orders.read(0, 60);
    }

    @ParameterizedTest
    @CsvSource({"/, true", "/, false", "/data-, false", "/root-, true", "/root-, false"})
    void localRetentionWaitsUntilLostObjectsAreUploadedAgain(String kind, boolean changesLeader) {
        lose(kind);
        if (changesLeader) {
            orders.failOver(1_000);
        }

        orders.configure(EAGER);
        orders.tierUntil(80);
        orders.failOver(1_000);

        assertThat(orders.read(0, 80)).startsWith(written.toArray(ByteBuffer[]::new));
    }

    @Test
    void aCorruptObjectIsUploadedAgain() throws TierException {
        cluster.store.get(orders.objects().get(1))[100] ^= 1;

        orders.configure(EAGER);
        orders.awaitTiered(60);

        assertThat(orders.read(0, 60)).isEqualTo(written);
    }

    @Test
    void aLossIsRepairedWhenAReplicaIsAdded() {
        lose("/data-");

        orders.moveTo(0, 1, 3);
        cluster.pass(3_000);
        orders.moveTo(3);

        assertThat(orders.read(0, 60)).isEqualTo(written);
    }

    @Test
    void followersKeepWhatTheLeaderCannotUploadAgain() {
        orders.moveTo(3, 0);
        orders.moveTo(3, 1, 0);
        cluster.stage.machines().get(0).crash(false, 1_000);
        cluster.await(
                "all run",
                () -> orders.metadata().leader() == 3 && orders.metadata().isr().size() == 3);
        cluster.pass(5_000);
        lose("/");

        orders.configure(EAGER);
        cluster.pass(10_000);

        assertThat(orders.disk(0).logStartOffset()).isZero();
        orders.moveTo(0);
        orders.awaitTiered(60);
        assertThat(orders.read(0, 60)).isEqualTo(written);
    }

    @Test
    void theLocalPartOfALostObjectIsUploadedAgainAndTheRestCanBePutBack() throws TierException {
        orders.configure("segment.ms=3600000", "segment.bytes=1024", "remote.log.copy.disable=true");
        orders.configure("remote.log.copy.disable=false", "local.retention.bytes=2500");
        cluster.await("a local trim", () -> orders.disk(0).logStartOffset() > 0);
        cluster.pass(2_000);
        long localStart = orders.disk(0).logStartOffset();
        List<String> keys =
                orders.objects().stream().filter(key -> key.contains("/data-")).toList();
        List<byte[]> contents = new ArrayList<>();
        for (String key : keys) {
            contents.add(cluster.store.get(key));
        }
        lose("/data-");

        orders.configure(EAGER);
        orders.awaitTiered(60);
        cluster.pass(3 * SimTier.DELETE_DELAY_MS);

        assertThat(orders.read(localStart, 60)).isSubsetOf(written);
        for (int i = 0; i < keys.size(); i++) {
            cluster.store.put(keys.get(i), contents.get(i));
        }
        assertThat(orders.read(0, 60)).isEqualTo(written);
    }

    private void lose(String kind) {
        orders.objects().stream().filter(key -> key.contains(kind)).forEach(cluster.store::delete);
    }
}
