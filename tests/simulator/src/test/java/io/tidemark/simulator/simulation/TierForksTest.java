// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static io.tidemark.simulator.simulation.TieredCluster.EAGER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.tier.Heartbeat;
import io.tidemark.engine.tier.HeldRoot;
import io.tidemark.engine.tier.TierKey;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.simulator.simulation.TieredCluster.Partition;
import io.tidemark.simulator.simulation.cluster.World;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster and a copy of its disks on one store. Two runs with the same seed and steps are such copies. */
class TierForksTest {
    private static final long SWEEPS_MS = 4 * SimTier.DELETE_DELAY_MS;

    private final TieredCluster original = new TieredCluster();
    private final TieredCluster copy = new TieredCluster();
    private final Partition kept = original.tiered("orders", EAGER);
    private final Partition copied = copy.tiered("orders", EAGER);
    private boolean runsTogether;

    @BeforeEach
    void fill() {
        kept.tierUntil(20);
        copied.tierUntil(20);
        copy.tier.stopChecking();
    }

    @Test
    void aCopyThatIsNoCommitBehindDeletesItsTopicButNoObject() {
        List<String> objects = kept.objects();
        startCopy(true);

        copy.submit(new ClusterCommand.DeleteTopic(copied.key.topicId(), 0L));
        copy.pass(SWEEPS_MS);

        assertThat(kept.objects()).containsAll(objects);
        assertThat(kept.read(0, 20)).hasSize(10);
        assertThat(kept.status().getDeletionHold()).contains(Heartbeat.sharedKey("simulated"));
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3})
    void aCopyDeletesNothingOfAnOriginalThatRanOnAndThenStopped(int commitsBehind) {
        for (int commit = 1; commit <= commitsBehind; commit++) {
            kept.tierUntil(20 + 2 * commit);
        }
        original.pass(SWEEPS_MS);
        List<String> objects = kept.objects();
        startCopy(false);

        copied.tierUntil(40);
        assertThat(copied.read(0, 40)).hasSize(20);
        copied.deleteBefore(40);
        copy.pass(SWEEPS_MS);

        assertThat(kept.objects()).containsAll(objects);
        assertThat(copied.status().getDeletionHold()).contains("did not write");
    }

    @Tag("full")
    @Test
    void aCopyDeletesNothingAtTheEndOfAnOutageThatHidTheOriginal() {
        List<String> objects = kept.objects();
        original.store.setFailureChance(1);
        copy.store.setFailureChance(1);
        startCopy(true);
        copy.submit(new ClusterCommand.DeleteTopic(copied.key.topicId(), 0L));
        copy.pass(SWEEPS_MS);

        copy.store.setFailureChance(0);
        copy.pass(1_000);
        original.store.setFailureChance(0);
        copy.pass(SWEEPS_MS);

        assertThat(kept.objects()).containsAll(objects);
    }

    @Tag("full")
    @Test
    void theOriginalTakesNoRootOfACopyAndDeletesAgainOnceTheHoldIsRemoved() {
        startCopy(true);
        copied.tierUntil(30);
        copied.deleteBefore(10);
        copy.pass(SWEEPS_MS);
        runsTogether = false;
        original.pass(SWEEPS_MS);
        assertThat(kept.status().getDeletionHold()).isNotEmpty();

        original.store.delete(Heartbeat.sharedKey("simulated"));
        kept.failOver(1_000);
        original.pass(SWEEPS_MS);

        assertThat(kept.status().getDeletionHold()).isEmpty();
        assertThat(kept.earliest()).isZero();
        assertThat(kept.read(0, 20)).hasSize(10);
        assertThat(kept.status().getHeldRecords()).contains("offsets 20 to 29");
        original.store.delete(HeldRoot.key(TierKey.prefix("simulated", kept.key)));
        List<String> objects = kept.objects();
        kept.deleteBefore(20);
        original.await("objects are deleted", () -> !kept.objects().contains(objects.get(0)));
    }

    @Tag("full")
    @Test
    void theOriginalTakesNoRecordThatACopyWroteInTheSameLeaderEpoch() {
        kept.configure("remote.log.copy.disable=true");
        startCopy(false);
        original.pass(1_234);
        restart(original, kept);
        assertThat(kept.metadata().leaderEpoch()).isEqualTo(copied.metadata().leaderEpoch());
        kept.writeUntil(30);
        List<ByteBuffer> written = kept.read(0, 30);
        copied.tierUntil(30);

        kept.failOver(1_000);
        kept.configure("remote.log.copy.disable=false");
        kept.awaitTiered(30);
        original.await("the preferred replica leads", () -> kept.metadata().leader() == 0);
        kept.awaitLeader();

        assertThat(kept.read(0, 30)).isEqualTo(written);
    }

    @Tag("full")
    @Test
    void aCopyThatCannotWriteHeartbeatsDeletesNothingAndSaysWhy() {
        List<String> objects = kept.objects();
        copy.store.deny(Heartbeat.key("simulated")::equals);
        startCopy(false);
        copy.await("the preferred replica leads", () -> copied.metadata().leader() == 0);
        copied.awaitLeader();

        copied.deleteBefore(20);
        copy.pass(SWEEPS_MS);

        assertThat(kept.objects()).containsAll(objects);
        assertThat(copied.status().getError()).contains("cannot write the object simulated/heartbeat");
    }

    @Tag("full")
    @Test
    void anOriginalThatRestsOnAVersionedStoreStillShowsItselfToACopy() {
        for (TieredCluster cluster : List.of(original, copy)) {
            cluster.store.keepVersions();
            cluster.pass(SWEEPS_MS);
        }
        List<String> objects = kept.objects();
        startCopy(true);

        copy.submit(new ClusterCommand.DeleteTopic(copied.key.topicId(), 0L));
        copy.pass(SWEEPS_MS);

        assertThat(kept.objects()).containsAll(objects);
    }

    private void startCopy(boolean together) {
        copy.store.share(original.store);
        // Until they crash, the brokers of both runs would choose the same random names.
        copy.stage.machines().forEach(machine -> machine.crash(false, 1_000));
        runsTogether = together;
        runOriginal();
        awaitRestart(copy, copied);
    }

    private static void restart(TieredCluster cluster, Partition partition) {
        cluster.stage.machines().forEach(machine -> machine.crash(false, 1_000));
        awaitRestart(cluster, partition);
    }

    private static void awaitRestart(TieredCluster cluster, Partition partition) {
        int epoch = partition.metadata().leaderEpoch();
        cluster.await(
                "the brokers run again",
                () -> partition.metadata().leaderEpoch() > epoch
                        && partition.metadata().isr().size() == 3
                        && cluster.broker(3).isRunning());
        partition.awaitLeader();
    }

    private void runOriginal() {
        copy.stage.world().after(10_000, null, World.TICK, () -> {
            if (runsTogether) {
                original.pass(10);
                runOriginal();
            }
        });
    }
}
