// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static io.tidemark.simulator.simulation.TieredCluster.EAGER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.simulator.simulation.TieredCluster.Partition;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What leaves the disks and the store, and when. */
class TierRetentionTest {
    private final TieredCluster cluster = new TieredCluster();

    @Tag("full")
    @Test
    void failedUploadsExpireNothingBeforeTheSizeLimit() {
        Partition orders = cluster.tiered("orders", EAGER, "retention.bytes=12000");
        orders.tierUntil(40);
        cluster.store.setFailureChance(0.7);
        orders.writeUntil(120);
        cluster.pass(10_000);
        assertThat(orders.earliest()).isZero();

        cluster.store.setFailureChance(0);
        orders.tierUntil(240);
        cluster.await("the tier is within its limit", () -> orders.content().getSizeBytes() < 14_000);

        assertThat(orders.read(orders.earliest(), 240).stream()
                        .mapToInt(ByteBuffer::remaining)
                        .sum())
                .isBetween(12_000, 14_000);
    }

    @Test
    void anOutageKeepsLocalRecordsUntilTheTopicsRetentionEnds() {
        Partition orders = cluster.tiered("orders", EAGER, "retention.ms=12000");
        orders.tierUntil(20);
        cluster.store.setFailureChance(1);
        orders.writeUntil(80);

        cluster.pass(6_000);
        assertThat(List.of(0, 1, 2)).allMatch(id -> orders.disk(id).logStartOffset() == 20);
        assertThat(orders.earliest()).isZero();
        assertThat(orders.status().getError()).contains("unavailable");

        cluster.await("the disks are free", () -> Stream.of(0, 1, 2)
                .allMatch(id -> orders.disk(id).logStartOffset() == 80));
        assertThat(orders.earliest()).isEqualTo(80);
    }

    @Test
    void aTrimThatOvertakesAReaderAndAnUploadLeavesNothingStuck() {
        Partition orders = cluster.tiered("orders", EAGER);
        orders.tierUntil(40);
        cluster.store.setLatencyMs(4_000);
        orders.writeUntil(80);
        cluster.pass(1_000);
        CompletableFuture<FetchResponse> overtaken = SimTier.fetch(
                orders.leader(), SimTier.rawRead(orders.key, 2, 30_000).build());
        cluster.pass(100);

        orders.deleteBefore(80);

        assertThat(cluster.await(overtaken).getPartitions(0).getError())
                .isEqualTo(ErrorCode.ERROR_CODE_OFFSET_OUT_OF_RANGE);
        cluster.store.setLatencyMs(20);
        orders.tierUntil(100);
        assertThat(orders.read(80, 100)).hasSize(10);
        cluster.await(
                "the trimmed objects are deleted",
                () -> cluster.tier.model.garbage().isEmpty());
    }

    @Tag("full")
    @Test
    void retentionThatOvertakesAReaderAndAnUploadLeavesNothingStuck() {
        Partition orders = cluster.tiered("orders", EAGER);
        orders.tierUntil(40);
        cluster.store.setLatencyMs(16_000);
        orders.writeUntil(80);
        cluster.pass(1_000);
        CompletableFuture<FetchResponse> overtaken = SimTier.fetch(
                orders.leader(), SimTier.rawRead(orders.key, 2, 30_000).build());

        orders.configure("retention.ms=500");

        assertThat(cluster.await(overtaken).getPartitions(0).getError())
                .isEqualTo(ErrorCode.ERROR_CODE_OFFSET_OUT_OF_RANGE);
        cluster.await("the tier is empty", () -> orders.earliest() == 80);
        cluster.store.setLatencyMs(20);
        orders.configure("retention.ms=-1");
        orders.tierUntil(100);
        assertThat(orders.read(80, 100)).hasSize(10);
    }

    @Test
    void timestampsFromTheFutureKeepNeitherSegmentsNorObjects() {
        Partition orders = cluster.tiered("orders", EAGER, "retention.ms=6000");

        orders.write(TieredCluster.batch(-1, 0, cluster.wallMs() + 365L * 86_400_000));

        orders.awaitTiered(1);
        assertThat(orders.earliest()).isZero();
        cluster.await("the store is empty", () -> orders.objects().isEmpty());
        assertThat(orders.earliest()).isOne();
    }

    @Tag("full")
    @Test
    void aTopicThatIsRecreatedWhileABrokerIsDownLosesOnlyItsOldObjects() {
        Partition old = cluster.tiered("orders", EAGER);
        old.tierUntil(20);
        cluster.stage.machines().get(0).crash(false, 8_000);
        cluster.await("the broker is fenced", () -> old.metadata().leader() > 0);

        cluster.submit(new ClusterCommand.DeleteTopic(old.key.topicId(), 0L));
        Partition orders = cluster.tiered("orders", EAGER);
        orders.tierUntil(30);

        cluster.await(
                "the old row is forgotten",
                () -> !cluster.image().rows(Tiers.TABLE).containsKey(old.key));
        assertThat(old.objects()).isEmpty();
        assertThat(orders.read(0, 30)).hasSize(15);
    }

    @Test
    void aTopicInItsGracePeriodKeepsItsObjects() {
        Partition orders = cluster.tiered("orders", EAGER);
        orders.tierUntil(20);

        cluster.submit(new ClusterCommand.DeleteTopic(orders.key.topicId(), 600_000L));
        cluster.pass(3 * SimTier.DELETE_DELAY_MS);
        cluster.submit(new ClusterCommand.UndeleteTopic(orders.key.topicId(), ""));

        orders.awaitLeader();
        assertThat(orders.read(0, 20)).hasSize(10);
    }

    @Test
    void pausedUploadsLeaveNoGapAndDisablingDeletesOnlyWhatLeftTheDisk() {
        Partition orders = cluster.tiered("orders", EAGER);
        orders.tierUntil(20);
        orders.configure("remote.log.copy.disable=true", "local.retention.ms=-2");
        orders.writeUntil(80);
        cluster.pass(3_000);
        assertThat(orders.content().getEndOffset()).isEqualTo(20);

        orders.configure("remote.log.copy.disable=false");
        cluster.await("uploads continue", () -> orders.content().getEndOffset() > 60);
        assertThat(orders.read(0, 80)).hasSize(40);

        assertThat(orders.configure("remote.storage.enable=false").message()).contains("remote.log.delete.on.disable");
        orders.configure("remote.storage.enable=false", "remote.log.delete.on.disable=true");
        cluster.await("the store is empty", () -> orders.objects().isEmpty());
        assertThat(orders.earliest()).isEqualTo(20);

        orders.configure("remote.storage.enable=true", EAGER);
        orders.tierUntil(100);
        assertThat(orders.read(20, 100)).hasSize(40);
    }

    @Test
    void aLagDelaysUploadsButNotBeyondLocalRetention() {
        Partition orders = cluster.tiered("orders", "remote.copy.lag.ms=-1", "local.retention.ms=8000");
        orders.writeUntil(80);

        cluster.pass(5_000);
        assertThat(orders.objects()).isEmpty();
        assertThat(orders.status().getOverdueMs()).isZero();

        orders.awaitTiered(80);
    }
}
