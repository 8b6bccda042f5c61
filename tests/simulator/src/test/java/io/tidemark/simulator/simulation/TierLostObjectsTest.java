// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static io.tidemark.simulator.simulation.TieredCluster.EAGER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.tier.TierException;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.TierCommands;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.simulator.simulation.TieredCluster.Partition;
import io.tidemark.v1.CommitTier;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.TierChange;
import io.tidemark.v1.TierRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A disk keeps the records whose objects the store has lost, and its broker uploads them again. */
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
    void aFollowerUploadsWhatTheLeaderLacks() {
        orders.moveTo(3, 0);
        orders.moveTo(3, 1, 0);
        cluster.stage.machines().get(0).crash(false, 1_000);
        cluster.await(
                "all run",
                () -> orders.metadata().leader() == 3 && orders.metadata().isr().size() == 3);
        cluster.pass(5_000);
        lose("/");

        orders.configure(EAGER);
        orders.awaitTiered(60);

        assertThat(orders.metadata().leader()).isEqualTo(3);
        assertThat(orders.read(0, 60)).isEqualTo(written);
    }

    @Test
    void theLocalPartOfALostObjectIsUploadedAgainAndTheRestCanBePutBack() throws TierException {
        orders.configure("segment.ms=3600000", "segment.bytes=1024", "remote.log.copy.disable=true");
        orders.configure("remote.log.copy.disable=false", "local.retention.bytes=2500");
        cluster.await("a local trim", () -> orders.disk(0).logStartOffset() > 0);
        cluster.pass(2_000);
        long localStart = orders.disk(0).logStartOffset();
        List<String> keys = dataObjects();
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

    @ParameterizedTest
    @ValueSource(strings = {"/data-", "/"})
    void aReturningBrokerUploadsWhatOnlyItHasBeforeItResetsItsLog(String kind) {
        leaveBehind(2, 20_000);
        lose(kind);
        orders.writeUntil(90);

        cluster.await("it rejoins", () -> orders.metadata().isr().size() == 3);

        assertThat(orders.read(0, 60)).isEqualTo(written);
        assertThat(cluster.stage.machines().get(2).disk().strays()).isZero();
    }

    @Test
    void aReturningBrokerUploadsItsPartOfAnObjectAndTheRestCanBePutBack() throws TierException {
        orders.configure("remote.log.copy.disable=true");
        orders.writeUntil(62);
        List<ByteBuffer> own = orders.read(0, 62);
        cluster.stage.machines().get(2).crash(false, 20_000);
        orders.writeUntil(80);
        orders.configure("remote.log.copy.disable=false", EAGER);
        orders.awaitTiered(80);
        cluster.pass(2 * SimTier.DELETE_DELAY_MS);
        List<ByteBuffer> all = orders.read(0, 80);
        Map<String, byte[]> lost = new TreeMap<>();
        for (String key : dataObjects()) {
            lost.put(key, cluster.store.get(key));
        }
        lose("/data-");

        cluster.await("it rejoins", () -> orders.metadata().isr().size() == 3);
        orders.moveTo(2);

        assertThat(orders.read(0, 62)).isEqualTo(own);
        for (Map.Entry<String, byte[]> object : lost.entrySet()) {
            if (!cluster.store.keys().contains(object.getKey())) {
                cluster.store.put(object.getKey(), object.getValue());
            }
        }
        // The failures of the read-ahead are cached.
        cluster.pass(10_000);
        assertThat(orders.read(0, 80)).isEqualTo(all);
    }

    @Test
    void anUncleanLeaderUploadsWhatOnlyItHasBeforeItResetsItsLog() {
        orders.configure("unclean.leader.election.enable=true");
        leaveBehind(2, 20_000);
        lose("/data-");
        List.of(0, 1).forEach(id -> cluster.stage.machines().get(id).crash(false, 3_600_000));

        cluster.await("it is elected", () -> orders.metadata().leader() == 2);
        orders.awaitLeader();

        assertThat(orders.read(0, 60)).isEqualTo(written);
    }

    @Test
    void anElectionDoesNotWaitForTheStoreAndKeepsTheUnconfirmedLog() {
        orders.configure("unclean.leader.election.enable=true");
        leaveBehind(2, 20_000);
        cluster.store.setFailureChance(1);
        List.of(0, 1).forEach(id -> cluster.stage.machines().get(id).crash(false, 3_600_000));

        cluster.await("it is elected", () -> orders.metadata().leader() == 2);
        orders.awaitLeader();

        assertThat(orders.write(TieredCluster.batch(-1, 0, cluster.wallMs())).getBaseOffset())
                .isEqualTo(80);
        assertThat(cluster.stage.machines().get(2).disk().strays()).isOne();
    }

    @Test
    void aLogThatCannotBeUploadedAgainIsQuarantined() {
        leaveBehind(2, 20_000);
        lose("/");
        // No cache has the root any more.
        List.of(0, 1).forEach(id -> cluster.stage.machines().get(id).crash(false, 1_000));
        cluster.pass(40_000);

        cluster.await("it rejoins", () -> orders.metadata().isr().size() == 3);

        assertThat(cluster.stage.machines().get(2).disk().strays()).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"before", "after", "corrupt", "down"})
    void aReassignedReplicaUploadsWhatOnlyItHasBeforeItIsDeleted(String loss) throws TierException {
        orders.moveTo(0, 3);
        cluster.await("the others are deleted", 100_000, () -> !hasLog(1) && !hasLog(2));
        switch (loss) {
            case "before" -> lose("/data-");
            case "corrupt" -> cluster.store.get(dataObjects().get(1))[100] ^= 1;
            case "down" -> {
                cluster.stage.machines().get(0).crash(false, 20_000);
                lose("/data-");
            }
            default -> {}
        }

        orders.moveTo(3);
        if (loss.equals("after")) {
            cluster.pass(20_000);
            lose("/data-");
        }
        cluster.await("the replica is deleted", 150_000, () -> !hasLog(0));

        assertThat(orders.read(0, 60)).isEqualTo(written);
        assertThat(cluster.stage.machines().get(0).disk().strays()).isZero();
    }

    @Test
    void aReassignedReplicaStaysWhileTheStoreIsDown() {
        cluster.store.setFailureChance(1);
        orders.moveTo(3);

        cluster.pass(90_000);

        assertThat(hasLog(0)).isTrue();
        cluster.store.setFailureChance(0);
        cluster.await("the replica is deleted", () -> !hasLog(0));
    }

    @Test
    void followersReplaceACorruptObjectWhoseRecordsTheLeaderLacks() throws TierException {
        letAShortReplicaLead();
        cluster.store.get(dataObjects().get(1))[100] ^= 1;

        orders.configure(EAGER);
        orders.awaitTiered(60);

        assertThat(orders.read(0, 60)).isEqualTo(written);
    }

    @Test
    void aDiskThatIsShortOfSpaceReplacesACorruptObject() throws TierException {
        cluster.store.get(dataObjects().get(1))[100] ^= 1;

        List.of(0, 1, 2).forEach(id -> cluster.stage.machines().get(id).disk().setShortOfSpace(true));
        cluster.await("the disks give records up", () -> orders.disk(0).logStartOffset() > 16);

        assertThat(orders.read(0, 60)).isEqualTo(written);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReadMakesFollowersUploadWhatTheLeaderLacks(boolean isCorrupt) throws TierException {
        letAShortReplicaLead();
        if (isCorrupt) {
            cluster.store.get(dataObjects().get(0))[100] ^= 1;
        } else {
            lose("/data-");
        }

        assertThat(orders.fetch(0, 1_000).getError()).isEqualTo(ErrorCode.ERROR_CODE_OFFSET_NOT_AVAILABLE);
        cluster.await("the repair", () -> !orders.fetch(0, 1_000).getBatches().isEmpty());
        cluster.pass(5_000);

        assertThat(orders.read(0, 60)).isEqualTo(written);
        assertThat(orders.metadata().leader()).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"2, 60", "0, 58", "0, 62"})
    void aBrokerThatDoesNotLeadCannotChangeTheBounds(long startOffset, long endOffset) {
        TierRecord row = Tiers.row(cluster.image().rows(Tiers.TABLE), orders.key);
        TierChange.Builder change = TierChange.newBuilder()
                .setRepair(true)
                .setTopicId(row.getTopicId())
                .setLeaderEpoch(orders.metadata().leaderEpoch())
                .setExpectedVersion(row.getVersion())
                .setExpectedEndOffset(60)
                .setContent(
                        row.getContent().toBuilder().setStartOffset(startOffset).setEndOffset(endOffset));

        CommandAnswer answer = cluster.submit(new TierCommands.Commit(CommitTier.newBuilder()
                .setBrokerId(3)
                .setBrokerEpoch(
                        Objects.requireNonNull(cluster.image().brokers().get(3)).brokerEpoch())
                .addChanges(change)
                .build()));

        assertThat(answer.partitions().get(0).error()).isEqualTo(ErrorCode.ERROR_CODE_INVALID_REQUEST);
    }

    private void letAShortReplicaLead() {
        orders.moveTo(3, 0, 1);
        cluster.submit(new ClusterCommand.ElectLeaders(ClusterCommand.ElectionKind.PREFERRED, List.of(orders.key)));
        cluster.await("the new replica leads", () -> orders.metadata().leader() == 3);
        orders.awaitLeader();
        cluster.pass(5_000);
    }

    /** Stops a broker, and lets the other disks pass its log end. */
    private void leaveBehind(int brokerId, long downMs) {
        cluster.stage.machines().get(brokerId).crash(false, downMs);
        orders.configure(EAGER);
        orders.tierUntil(80);
    }

    private boolean hasLog(int brokerId) {
        return !cluster.stage.machines().get(brokerId).disk().list().isEmpty();
    }

    private List<String> dataObjects() {
        return orders.objects().stream().filter(key -> key.contains("/data-")).toList();
    }

    private void lose(String kind) {
        orders.objects().stream().filter(key -> key.contains(kind)).forEach(cluster.store::delete);
    }
}
