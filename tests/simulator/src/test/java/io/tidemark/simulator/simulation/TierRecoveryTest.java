// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static io.tidemark.simulator.simulation.TieredCluster.EAGER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.replication.OffsetInput.Spec;
import io.tidemark.engine.tier.TierException;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.simulator.simulation.TieredCluster.Partition;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchedPartition;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Records that are only in the store survive a quorum that has lost their commits. */
class TierRecoveryTest {
    private static final String ON_DISK = "local.retention.ms=-2";

    private final TieredCluster cluster = new TieredCluster();

    @BeforeEach
    void allowLostCommits() {
        cluster.stage.oracle().suspendLogInvariants();
        cluster.tier.stopChecking();
    }

    @Test
    void aRowThatWasLostWithItsOnlyCommitIsFoundAgain() {
        long beforeTheRow = cluster.image().index();
        Partition orders = cluster.tiered("orders");
        tierInOneCommit(orders, 20);
        List<ByteBuffer> before = orders.read(0, 20);

        recoverQuorum(orders, beforeTheRow);
        cluster.pass(3 * SimTier.DELETE_DELAY_MS);

        assertThat(orders.earliest()).isZero();
        assertThat(orders.read(0, 20)).isEqualTo(before);
    }

    @Test
    void untilALostRowIsFoundItsOffsetsGetARetriableError() {
        long beforeTheRow = cluster.image().index();
        Partition orders = cluster.tiered("orders", EAGER);
        orders.tierUntil(20);
        cluster.store.setFailureChance(1);

        recoverQuorum(orders, beforeTheRow);
        cluster.pass(2_000);

        assertThat(orders.fetch(4, 0))
                .extracting(FetchedPartition::getError, FetchedPartition::getLogStartOffset)
                .containsExactly(ErrorCode.ERROR_CODE_OFFSET_NOT_AVAILABLE, 0L);
        assertThat(orders.earliest()).isZero();
        assertThat(orders.lookUp(Spec.TIMESTAMP, 0).getError()).isEqualTo(ErrorCode.ERROR_CODE_OFFSET_NOT_AVAILABLE);
        cluster.store.setFailureChance(0);
        cluster.await("the root is found", () -> orders.status().getRow().getVersion() > 0);
        assertThat(orders.read(0, 20)).hasSize(10);
    }

    @Tag("full")
    @Test
    void recordsThatWereDeletedBeforeTieringAreOutOfRangeOnceTheStoreHasShownThat() {
        Partition orders = cluster.create("orders");
        orders.writeUntil(20);
        orders.deleteBefore(10);
        long beforeTheRow = cluster.image().index();
        orders.configure("remote.storage.enable=true");

        recoverQuorum(orders, beforeTheRow);

        cluster.await("the start is committed", () -> orders.host().state().logStartOffset() == 10);
        assertThat(orders.fetch(4, 0).getError()).isEqualTo(ErrorCode.ERROR_CODE_OFFSET_OUT_OF_RANGE);
    }

    @Tag("full")
    @Test
    void aTrimBeforeTheRootIsFoundIsNotUndone() {
        Partition orders = cluster.tiered("orders", EAGER);
        cluster.await("the row is open", () -> !Tiers.row(cluster.image().rows(Tiers.TABLE), orders.key)
                .getClosed());
        long staleIndex = cluster.image().index();
        orders.tierUntil(20);
        orders.tierUntil(40);
        cluster.store.setFailureChance(1);
        recoverQuorum(orders, staleIndex);

        orders.deleteBefore(30);
        cluster.store.setFailureChance(0);

        cluster.await(
                "the root is found", () -> orders.status().getRow().getContent().getEndOffset() == 40);
        assertThat(orders.content().getStartOffset()).isEqualTo(30);
        assertThat(orders.read(30, 40)).hasSize(5);
    }

    @Tag("full")
    @Test
    void aTrimBeyondAnOldRowsEndKeepsTheRecordsAboveIt() {
        Partition orders = cluster.tiered("orders");
        tierInOneCommit(orders, 20);
        long staleIndex = cluster.image().index();
        tierInOneCommit(orders, 40);
        cluster.store.setFailureChance(1);
        recoverQuorum(orders, staleIndex);

        cluster.stage.world().after(3_000_000, null, World.FAULT, () -> cluster.store.setFailureChance(0));
        orders.deleteBefore(30);
        cluster.pass(5 * SimTier.DELETE_DELAY_MS);

        assertThat(orders.earliest()).isEqualTo(30);
        assertThat(orders.read(30, 40)).hasSize(5);
    }

    @Tag("full")
    @Test
    void oneMissingObjectCostsNoOtherRecord() throws TierException {
        long beforeTheRow = cluster.image().index();
        Partition orders = cluster.tiered("orders", EAGER);
        orders.tierUntil(20);
        orders.tierUntil(40);
        String first = orders.objects().get(0);
        byte[] content = cluster.store.get(first);
        cluster.store.delete(first);

        recoverQuorum(orders, beforeTheRow);
        orders.tierUntil(60);
        cluster.pass(3 * SimTier.DELETE_DELAY_MS);

        assertThat(orders.fetch(0, 0).getError()).isEqualTo(ErrorCode.ERROR_CODE_CORRUPT_BATCH);
        cluster.store.put(first, content);
        cluster.pass(2_000);
        assertThat(orders.read(0, 60)).hasSize(30);
    }

    @Tag("full")
    @Test
    void aCorruptRootIsReportedInsteadOfSkipped() throws TierException {
        long beforeTheRow = cluster.image().index();
        Partition orders = cluster.tiered("orders", EAGER);
        orders.tierUntil(20);
        orders.tierUntil(40);
        String root = orders.content().getRootKey();
        byte[] content = cluster.store.get(root);
        cluster.store.put(root, new byte[16]);

        recoverQuorum(orders, beforeTheRow);
        cluster.pass(3 * SimTier.DELETE_DELAY_MS);

        assertThat(orders.status().getError()).contains(root);
        cluster.store.put(root, content);
        cluster.await(
                "the root is found",
                () -> orders.status().getRow().getContent().getRootKey().equals(root));
        assertThat(orders.read(0, 40)).hasSize(20);
    }

    private void tierInOneCommit(Partition orders, long endOffset) {
        long version = version(orders);
        orders.configure(ON_DISK, "remote.log.copy.disable=true");
        orders.writeUntil(endOffset);
        cluster.pass(1_000);
        orders.configure(EAGER, "remote.log.copy.disable=false");
        orders.awaitTiered(endOffset);
        assertThat(version(orders)).isEqualTo(version + 1);
    }

    private long version(Partition orders) {
        return Tiers.row(cluster.image().rows(Tiers.TABLE), orders.key).getVersion();
    }

    private void recoverQuorum(Partition orders, long toIndex) {
        List.of(0, 1, 2).forEach(id -> cluster.stage.machines().get(id).crash(false, 2_000));
        cluster.stage.quorum().rewindTables(toIndex);
        int epoch = orders.metadata().leaderEpoch();
        cluster.await(
                "the preferred replica leads again",
                () -> orders.metadata().leaderEpoch() > epoch
                        && orders.metadata().leader() == 0
                        && orders.metadata().isr().size() == 3);
        orders.awaitLeader();
    }
}
