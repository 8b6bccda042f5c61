// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.simulator.simulation.TieredCluster.Partition;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Turning tiering off deletes only records that no replica has on its disk. */
class TierExitTest {
    private static final long SWEEPS_MS = 3 * SimTier.DELETE_DELAY_MS;

    private final TieredCluster cluster = new TieredCluster();

    @Test
    void aReplicaThatWasAddedLaterLeadsWithoutALoss() {
        Partition orders = withShortReplica();
        List<ByteBuffer> written = orders.read(0, 60);

        turnOff(orders);
        cluster.pass(SWEEPS_MS);
        lead(orders, 3, 0, 1);
        assertThat(orders.earliest()).isZero();
        assertThat(orders.read(0, 60)).isEqualTo(written);
        lead(orders, 0, 1, 3);

        assertThat(orders.earliest()).isZero();
        assertThat(orders.read(0, 60)).isEqualTo(written);
    }

    @Test
    void aShortLeaderKeepsWhatItsFollowersHave() {
        Partition orders = withShortReplica();
        lead(orders, 3, 0, 1);

        turnOff(orders);
        cluster.pass(SWEEPS_MS);

        assertThat(orders.earliest()).isZero();
        assertThat(orders.read(0, 60)).hasSize(30);
    }

    @Test
    void aReplicaThatIsDownMayHaveTheOnlyLocalCopy() {
        Partition orders = withShortReplica();
        orders.moveTo(3, 0);
        cluster.stage.machines().get(0).crash(false, SWEEPS_MS);
        cluster.await(
                "the short replica is alone", () -> orders.metadata().isr().equals(List.of(3)));

        turnOff(orders);
        cluster.await("the other returns", () -> orders.metadata().isr().size() == 2);
        cluster.pass(SWEEPS_MS);

        assertThat(orders.earliest()).isZero();
        assertThat(orders.read(0, 60)).hasSize(30);
    }

    @Test
    void aShortReplicaThatIsRestartedCopiesEverythingAndTheStoreIsEmptied() {
        Partition orders = withShortReplica();
        turnOff(orders);

        cluster.await("the advice", () -> orders.status().getStillNeeded().contains("restart [3]"));
        cluster.stage.machines().get(3).crash(false, 1_000);
        cluster.await("the store is empty", () -> orders.objects().isEmpty());

        lead(orders, 3, 0, 1);
        assertThat(orders.read(0, 60)).hasSize(30);
    }

    @Test
    void theStoreKeepsWhatOnlyARemovedReplicaHad() {
        Partition orders = withShortReplica();
        turnOff(orders);
        cluster.pass(SWEEPS_MS);
        assertThat(orders.status().getStillNeeded()).contains("[3] lack offsets 0 to ");

        orders.moveTo(3);
        cluster.pass(SWEEPS_MS);

        assertThat(orders.read(0, 60)).hasSize(30);
        assertThat(orders.status().getStillNeeded()).contains("only in the store");
        orders.deleteBefore(orders.disk(3).logStartOffset());
        cluster.await("the store is empty", () -> orders.objects().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"local.retention.ms=8000", "local.retention.bytes=200"})
    void recordsPastTheLocalRetentionKeepNoObject(String retention) {
        Partition orders = withShortReplica(retention, "segment.bytes=1000000");
        for (int endOffset = 62; endOffset < 70; endOffset += 2) {
            cluster.pass(3_000);
            orders.writeUntil(endOffset);
        }
        assertThat(orders.disk(0).logStartOffset()).isZero();

        turnOff(orders);

        cluster.await("the store is empty", () -> orders.objects().isEmpty());
        assertThat(orders.earliest()).isEqualTo(orders.disk(3).logStartOffset());
    }

    @Test
    void turningItOnAgainContinuesTheSameTier() {
        Partition orders = withShortReplica();
        turnOff(orders);
        cluster.pass(SWEEPS_MS);

        orders.configure("remote.storage.enable=true", TieredCluster.EAGER);
        lead(orders, 3, 0, 1);
        orders.tierUntil(80);

        assertThat(Tiers.row(cluster.image().rows(Tiers.TABLE), orders.key).getClosed())
                .isFalse();
        assertThat(orders.read(0, 80)).hasSize(40);
    }

    /** Brokers 0 and 1 have all 60 records, and broker 3 only the last ones. */
    private Partition withShortReplica(String... configs) {
        Partition orders = cluster.tiered("orders", configs);
        orders.writeUntil(60);
        cluster.await("full objects are uploaded", () -> orders.content().getEndOffset() > 40);
        orders.moveTo(0, 1, 3);
        assertThat(orders.disk(3).logStartOffset()).isGreaterThan(40);
        return orders;
    }

    private void turnOff(Partition orders) {
        assertThat(orders.configure("remote.storage.enable=false", "remote.log.delete.on.disable=true")
                        .message())
                .isEmpty();
        cluster.pass(1_500);
        orders.awaitLeader();
    }

    private void lead(Partition orders, Integer... replicas) {
        orders.moveTo(replicas);
        cluster.submit(new ClusterCommand.ElectLeaders(ClusterCommand.ElectionKind.PREFERRED, List.of(orders.key)));
        cluster.await("the election", () -> orders.metadata().leader() == replicas[0]);
        orders.awaitLeader();
        cluster.pass(1_000);
    }
}
