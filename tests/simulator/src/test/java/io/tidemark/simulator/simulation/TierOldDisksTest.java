// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static io.tidemark.simulator.simulation.TieredCluster.EAGER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.tier.Heartbeat;
import io.tidemark.engine.tier.HeldRoot;
import io.tidemark.engine.tier.TierKey;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.simulator.simulation.TieredCluster.Partition;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster starts from old disks, on a store with later uploads. An equal run that stops earlier stands for the old disks. */
class TierOldDisksTest {
    private static final long SWEEPS_MS = 4 * SimTier.DELETE_DELAY_MS;

    private final TieredCluster lost = new TieredCluster();
    private final TieredCluster old = new TieredCluster();
    private final Partition later = lost.tiered("orders", "segment.ms=300");
    private final Partition orders = old.tiered("orders", "segment.ms=300");

    @Test
    void laterUploadsStayUntilTheOperatorReleasesThem() {
        List<String> objects = loseAt(60);
        startOldDisks();

        orders.configure(EAGER);
        orders.tierUntil(30);
        confirmThatNoCopyRuns();
        orders.failOver(1_000);
        orders.tierUntil(80);
        orders.deleteBefore(70);
        old.pass(SWEEPS_MS);

        assertThat(orders.objects()).containsAll(objects);
        String held = HeldRoot.key(TierKey.prefix("simulated", orders.key));
        assertThat(orders.status().getHeldRecords()).contains("offsets 20 to 59", held);

        old.store.delete(held);
        orders.failOver(1_000);
        old.await("the objects are deleted", () -> objects.stream().noneMatch(orders.objects()::contains));
        assertThat(orders.status().getHeldRecords()).isEmpty();
    }

    @Test
    void newRecordsAtTheUploadedOffsetsAreNotTakenForUploaded() {
        copyDisks();
        restart(lost, later);
        int epoch = later.metadata().leaderEpoch();
        upload(lost, later, 60);
        lost.pass(SWEEPS_MS);
        old.store.setFailureChance(1);
        startOldDisks();
        old.pass(77);
        while (orders.metadata().leaderEpoch() < epoch) {
            orders.failOver(1_000);
        }
        assertThat(orders.metadata().leaderEpoch()).isEqualTo(epoch);
        orders.writeUntil(40);
        List<ByteBuffer> written = orders.read(0, 40);

        old.store.setFailureChance(0);
        orders.configure(EAGER);
        orders.awaitTiered(40);

        assertThat(orders.read(0, 40)).isEqualTo(written);
    }

    @Test
    void recordsThatWereTrimmedLaterStayOnTheOldDisks() {
        loseAt(60);
        later.deleteBefore(50);
        lost.pass(SWEEPS_MS);

        startOldDisks();
        confirmThatNoCopyRuns();
        orders.configure(EAGER);
        orders.awaitTiered(20);

        assertThat(orders.earliest()).isZero();
        assertThat(orders.read(0, 20)).hasSize(10);
    }

    @Test
    void aDeletionOnTheOldDisksPurgesNoLaterUpload() {
        List<String> objects = loseAt(60);
        old.submit(new ClusterCommand.DeleteTopic(orders.key.topicId(), 0L));
        old.store.share(lost.store);

        confirmThatNoCopyRuns();

        assertThat(orders.objects()).containsAll(objects);
    }

    @ParameterizedTest
    @ValueSource(longs = {40, 60, 80})
    void laterUploadsStayIfTheirOffsetsAreWrittenAndTrimmedBeforeTheStoreIsReached(long trimmed) {
        List<String> objects = loseAt(60);
        startWithoutStore(trimmed);
        old.store.setFailureChance(0);
        confirmThatNoCopyRuns();
        orders.configure(EAGER);
        orders.tierUntil(100);
        old.pass(SWEEPS_MS);

        assertThat(orders.objects()).containsAll(objects);
        assertThat(orders.status().getHeldRecords()).contains("offsets 0 to 59");

        old.store.delete(HeldRoot.key(TierKey.prefix("simulated", orders.key)));
        orders.failOver(1_000);
        old.await("the objects are deleted", () -> objects.stream().noneMatch(orders.objects()::contains));
    }

    /** Each of these steps takes a version, until the row has passed those of the later uploads. */
    @ParameterizedTest
    @ValueSource(strings = {"on", "off", "deleted"})
    void laterUploadsStayIfTheRowOvertakesThemBeforeTheStoreIsReached(String end) {
        List<String> objects = loseAt(22);
        startWithoutStore(40);
        while (Tiers.row(old.image().rows(Tiers.TABLE), orders.key).getVersion()
                <= Tiers.row(lost.image().rows(Tiers.TABLE), later.key).getVersion()) {
            setTiering(false);
            setTiering(true);
        }
        if (end.equals("off")) {
            setTiering(false);
        } else if (end.equals("deleted")) {
            old.submit(new ClusterCommand.DeleteTopic(orders.key.topicId(), 0L));
        }
        old.store.setFailureChance(0);
        confirmThatNoCopyRuns();

        assertThat(orders.objects()).containsAll(objects);
    }

    @Test
    void anOrdinaryRestartHoldsNothingThatWasTrimmedBeforeTheStoreWasReached() {
        copyDisks();
        List<String> objects =
                orders.objects().stream().filter(key -> key.contains("/data-")).toList();
        old.store.setFailureChance(1);
        beginTerm(old, 3);
        restart(old, orders);
        orders.writeUntil(40);
        orders.deleteBefore(40);
        old.store.setFailureChance(0);

        old.await("the objects are deleted", () -> objects.stream().noneMatch(orders.objects()::contains));
        assertThat(orders.status().getHeldRecords()).isEmpty();
    }

    private void startWithoutStore(long trimmed) {
        old.store.setFailureChance(1);
        startOldDisks();
        orders.writeUntil(trimmed);
        orders.deleteBefore(trimmed);
    }

    private void setTiering(boolean isOn) {
        assertThat(orders.configure("remote.storage.enable=" + isOn, "remote.log.delete.on.disable=true")
                        .message())
                .isEmpty();
        old.await(
                "the row follows",
                () -> Tiers.row(old.image().rows(Tiers.TABLE), orders.key).getClosed() != isOn);
    }

    private static void beginTerm(TieredCluster cluster, long number) {
        cluster.stage.quorum().beginTerm(number, 1_000 * number);
    }

    /** Returns the data objects of the lost cluster. */
    private List<String> loseAt(long endOffset) {
        copyDisks();
        upload(lost, later, endOffset);
        lost.pass(SWEEPS_MS);
        return later.objects().stream().filter(key -> key.contains("/data-")).toList();
    }

    private void copyDisks() {
        beginTerm(lost, 1);
        beginTerm(old, 1);
        upload(lost, later, 20);
        upload(old, orders, 20);
        old.tier.stopChecking();
    }

    private static void upload(TieredCluster cluster, Partition partition, long endOffset) {
        partition.writeUntil(endOffset);
        cluster.await("the upload", () -> partition.content().getEndOffset() == endOffset);
    }

    private void startOldDisks() {
        old.store.share(lost.store);
        beginTerm(old, 3);
        restart(old, orders);
    }

    private static void restart(TieredCluster cluster, Partition partition) {
        int epoch = partition.metadata().leaderEpoch();
        cluster.stage.machines().forEach(machine -> machine.crash(false, 1_000));
        cluster.await(
                "the brokers run again",
                () -> partition.metadata().leaderEpoch() > epoch
                        && partition.metadata().isr().size() == 3
                        && cluster.broker(3).isRunning());
        partition.awaitLeader();
    }

    private void confirmThatNoCopyRuns() {
        String shared = Heartbeat.sharedKey("simulated");
        old.await("the warning", () -> old.store.keys().contains(shared));
        old.pass(SimTier.DELETE_DELAY_MS);
        old.store.delete(shared);
        old.pass(SWEEPS_MS);
    }
}
