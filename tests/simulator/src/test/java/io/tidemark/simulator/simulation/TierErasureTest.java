// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static io.tidemark.simulator.simulation.TieredCluster.EAGER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.request.WireIds;
import io.tidemark.engine.tier.TierException;
import io.tidemark.metadata.command.AlterRetractions;
import io.tidemark.metadata.command.BackupCommands;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.simulator.simulation.TieredCluster.Partition;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.ChangeRetractions;
import io.tidemark.v1.ErasedCopy;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import io.tidemark.wire.ErasedCopies;
import io.tidemark.wire.RetractedSpans;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When the tier confirms an erasure. */
class TierErasureTest {
    private static final long SWEEPS_MS = 5 * SimTier.DELETE_DELAY_MS;

    private final TieredCluster cluster = new TieredCluster();
    private final Partition orders = cluster.tiered("orders", EAGER);

    TierErasureTest() {
        orders.tierUntil(40);
    }

    private void erase() {
        ChangeRetractions command = ChangeRetractions.newBuilder()
                .setChange(RetractionChange.RETRACTION_CHANGE_RETRACT)
                .addRetractions(Retraction.newBuilder()
                        .setId("a")
                        .setTopicId(WireIds.toWire(orders.key.topicId()))
                        .setErased(true)
                        .setFormat(RetractedSpans.FORMAT)
                        .addSpans(RetractedSpan.newBuilder()
                                .setStartOffset(5)
                                .setEndOffset(6)
                                .setArrivedUntilMs(cluster.wallMs())))
                .build();
        assertThat(cluster.submit(new AlterRetractions(command)).message()).isEmpty();
    }

    private void turnTieringOff() {
        assertThat(orders.configure("remote.storage.enable=false", "remote.log.delete.on.disable=true")
                        .message())
                .isEmpty();
        cluster.await("the row is closed", () -> Tiers.of(cluster.image(), orders.key) == null);
    }

    private void emptyTheTier() {
        orders.deleteBefore(40);
        cluster.pass(SWEEPS_MS);
        assertThat(dataObjects()).isEmpty();
    }

    private List<String> dataObjects() {
        return orders.objects().stream().filter(key -> key.contains("/data-")).toList();
    }

    private ErasedCopy copy(String name) {
        return ErasedCopies.named(
                cluster.image()
                        .rows(BackupCommands.TABLE)
                        .getOrDefault(orders.key.topicId(), BackupStatus.getDefaultInstance()),
                name);
    }

    private boolean isClean(String name) {
        return copy(name).getErasedUntilMs() > 0;
    }

    private String leadersReason() {
        return copy(ErasedCopies.BROKER + orders.metadata().leader()).getTierReason();
    }

    private void assertPendingForVersions() {
        cluster.await("the replicas confirm", () -> isClean(ErasedCopies.REPLICAS));
        assertThat(isClean(ErasedCopies.TIER)).isFalse();
        assertThat(copy(ErasedCopies.TIER).getReason()).contains("versions");
    }

    @Test
    void aTierThatWasTurnedOffIsPendingUntilItsObjectsAreDeleted() {
        String held = dataObjects().get(0);
        cluster.store.deny(held::equals);
        turnTieringOff();

        erase();
        cluster.await("only that object is left", () -> leadersReason().contains(held));
        cluster.pass(SWEEPS_MS);

        assertThat(isClean(ErasedCopies.TIER)).isFalse();
        assertThat(leadersReason()).contains(held);
        cluster.store.deny(key -> false);
        cluster.await("the tier confirms", () -> isClean(ErasedCopies.TIER));
        assertThat(dataObjects()).isEmpty();
    }

    @Test
    void aTierThatIsTurnedOffDuringAnErasureIsPendingWhileItsStoreIsDown() {
        cluster.store.deny(key -> key.contains("/data-"));
        erase();
        turnTieringOff();
        cluster.store.setFailureChance(1);
        cluster.pass(SWEEPS_MS);

        assertThat(isClean(ErasedCopies.TIER)).isFalse();
        assertThat(leadersReason()).contains("a simulated failure");
        cluster.store.deny(key -> false);
        cluster.store.setFailureChance(0);
        cluster.await("the tier confirms", () -> isClean(ErasedCopies.TIER));
        assertThat(dataObjects()).isEmpty();
    }

    @Test
    void aTierThatWasTurnedOffIsPendingIfItsStoreKeepsVersions() {
        cluster.store.keepVersions();
        turnTieringOff();
        erase();
        assertPendingForVersions();
    }

    @Test
    void aLeaderThatHasDeletedNothingFindsOutThatItsStoreKeepsVersions() {
        emptyTheTier();
        cluster.store.keepVersionsUnnoticed();
        erase();
        assertPendingForVersions();
    }

    @Test
    void versionsFromBeforeVersioningWasTurnedOffKeepTheTierPending() {
        cluster.store.keepOldVersions();
        erase();
        assertPendingForVersions();
    }

    @Test
    void anUploadOfTheFormerLeaderThatArrivesLateKeepsTheTierPending() throws TierException {
        String late = dataObjects().get(0);
        byte[] content = cluster.store.get(late);
        emptyTheTier();
        orders.failOver(100);
        erase();
        cluster.pass(SimTier.DELETE_DELAY_MS / 2);

        cluster.store.put(late, content);
        cluster.store.deny(late::equals);
        cluster.pass(10 * SWEEPS_MS);

        assertThat(isClean(ErasedCopies.TIER)).isFalse();
        cluster.store.delete(late);
        cluster.store.deny(key -> false);
        cluster.await("the tier confirms", () -> isClean(ErasedCopies.TIER));
    }

    @Test
    void aRefusedProbeKeepsTheTierPendingAndStopsNoUpload() {
        emptyTheTier();
        cluster.store.deny(key -> key.contains("/probe"));

        erase();
        cluster.pass(SWEEPS_MS);

        assertThat(isClean(ErasedCopies.TIER)).isFalse();
        assertThat(leadersReason()).contains("is denied");
        orders.tierUntil(60);
        cluster.store.deny(key -> false);
        cluster.await("the tier confirms", () -> isClean(ErasedCopies.TIER));
        assertThat(orders.objects()).noneMatch(key -> key.contains("/probe"));
    }
}
