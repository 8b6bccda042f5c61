// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static io.tidemark.simulator.simulation.TieredCluster.EAGER;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_CORRUPT_BATCH;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_OFFSET_NOT_AVAILABLE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.replication.OffsetInput.Spec;
import io.tidemark.engine.runtime.tier.TierService;
import io.tidemark.engine.tier.TierException;
import io.tidemark.record.RecordBatch;
import io.tidemark.simulator.simulation.TieredCluster.Partition;
import io.tidemark.simulator.simulation.cluster.Prng;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimRequests;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.ListedOffset;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads and look-ups below the local start, over a store that is slow, down or damaged. */
class TierReadsTest {
    private final TieredCluster cluster = new TieredCluster();

    @Test
    void aFetchWithoutAWaitGetsItsRecords() {
        Partition orders = cluster.tiered("orders", EAGER);
        orders.tierUntil(20);
        cluster.store.setLatencyMs(4_000);

        FetchedPartition read = orders.fetch(3, 0);

        assertThat(SimTier.batchesOf(read))
                .first()
                .extracting(RecordBatch::baseOffset)
                .isEqualTo(2L);
        assertThat(read.getLogStartOffset()).isZero();
        assertThat(read.getHighWatermark()).isEqualTo(20);
    }

    @Test
    void consumersWithShortWaitsAdvanceOverASlowStore() {
        Partition orders = cluster.tiered("orders", EAGER);
        orders.tierUntil(40);
        cluster.store.setLatencyMs(4_000);

        assertThat(orders.fetch(0, 100).getBatches()).isEmpty();
        assertThat(orders.read(0, 40)).hasSize(20);
    }

    @Test
    void aRemoteAndAHotPartitionInOneFetchBothAdvance() {
        Partition cold = cluster.tiered("cold", EAGER);
        Partition hot = cluster.create("hot");
        cold.tierUntil(20);
        cluster.store.setLatencyMs(300);

        long coldOffset = 0;
        for (long hotOffset = 0; coldOffset < 20; hotOffset += TieredCluster.BATCH_RECORDS) {
            assertThat(hotOffset).isLessThan(2_000);
            hot.writeUntil(hotOffset + 1);
            FetchRequest both = SimTier.rawRead(cold.key, coldOffset, 5_000)
                    .addPartitions(SimTier.rawRead(hot.key, hotOffset, 0).getPartitions(0))
                    .build();
            long startMs = cluster.stage.world().nowMs();
            FetchResponse response = cluster.await(SimTier.fetch(cold.leader(), both));

            assertThat(cluster.stage.world().nowMs() - startMs)
                    .as("simulated ms")
                    .isLessThan(100);
            assertThat(response.getPartitions(1).getBatches()).isNotEmpty();
            for (ByteBuffer batch : SimTier.batchesOf(response.getPartitions(0))) {
                coldOffset = RecordBatch.endOffset(batch);
            }
        }
    }

    @Tag("full")
    @Test
    void twoHundredReadersOfWhichHalfStallShareTheBudget() {
        Partition orders = cluster.tiered("orders", EAGER);
        orders.tierUntil(400);
        TierService service = orders.leader().tier();

        List<CompletableFuture<FetchResponse>> reading = new ArrayList<>();
        for (int reader = 0; reader < 200; reader++) {
            FetchRequest request =
                    SimTier.rawRead(orders.key, 2L * reader, 30_000).build();
            if (reader % 2 == 0) {
                reading.add(SimTier.fetch(orders.leader(), request));
            } else {
                // It never closes its response.
                var unused = orders.leader()
                        .requests()
                        .fetch()
                        .fetch(SimRequests.from(reader), request, SimTier.into(new CompletableFuture<>()));
            }
        }

        cluster.await("every reader has records", () -> {
            assertThat(service.readBytes()).isLessThanOrEqualTo(SimTier.SIZES.readBytes());
            return reading.stream().allMatch(CompletableFuture::isDone);
        });
        assertThat(reading)
                .allMatch(response ->
                        !response.join().getPartitions(0).getBatches().isEmpty());
    }

    @Tag("full")
    @Test
    void aStoreThatHangsDelaysNoWriteAndItsReadersGetARetriableError() {
        Partition orders = cluster.tiered("orders", EAGER);
        orders.tierUntil(20);
        cluster.store.setLatencyMs(3_600_000);
        List<CompletableFuture<List<ListedOffset>>> lookUps = Stream.generate(
                        () -> orders.startLookUp(Spec.TIMESTAMP, 0))
                .limit(50)
                .toList();

        orders.writeUntil(40);

        assertThat(lookUps).noneMatch(CompletableFuture::isDone);
        assertThat(orders.lookUp(Spec.TIMESTAMP, cluster.wallMs() + 1).getError())
                .isEqualTo(ERROR_CODE_UNSPECIFIED);
        assertThat(orders.fetch(0, 30_000).getError()).isEqualTo(ERROR_CODE_OFFSET_NOT_AVAILABLE);
        assertThat(lookUps)
                .allMatch(found -> cluster.await(found).get(0).getError() == ERROR_CODE_OFFSET_NOT_AVAILABLE);
    }

    @Test
    void aFollowerWhoseRootIsGoneGivesARetriableError() {
        Partition orders = cluster.tiered("orders", EAGER);
        orders.tierUntil(20);
        cluster.tier.stopChecking();
        String root = orders.content().getRootKey();
        cluster.stage.network().setImageDelay(1, 60_000_000);
        orders.writeUntil(30);
        cluster.await("the old root is deleted", () -> !orders.objects().contains(root));

        FetchRequest nearby = SimTier.rawRead(orders.key, 0, 100)
                .setRack(
                        Objects.requireNonNull(cluster.image().brokers().get(1)).rack())
                .build();
        FetchedPartition read =
                cluster.await(SimTier.fetch(cluster.broker(1), nearby)).getPartitions(0);

        assertThat(read.getErrorMessage()).contains(root);
        assertThat(read.getError()).isEqualTo(ERROR_CODE_OFFSET_NOT_AVAILABLE);
        assertThat(orders.read(0, 30)).hasSize(15);
    }

    @Test
    void anOutageGivesARetriableErrorAndThenEnds() {
        Partition orders = cluster.tiered("orders", EAGER);
        orders.tierUntil(20);
        cluster.store.setFailureChance(1);

        FetchedPartition failed = orders.fetch(0, 100);

        assertThat(failed.getError()).isEqualTo(ERROR_CODE_OFFSET_NOT_AVAILABLE);
        assertThat(failed.getErrorMessage()).contains("tiered storage is unavailable");
        cluster.store.setFailureChance(0);
        cluster.pass(1_200);
        assertThat(orders.read(0, 20)).hasSize(10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMissingOrCorruptObjectIsReportedByKeyAndTakesNothingOffline(boolean isMissing) throws TierException {
        Partition orders = cluster.tiered("orders", EAGER);
        orders.tierUntil(40);
        cluster.tier.stopChecking();
        String key = orders.objects().get(0);
        if (isMissing) {
            cluster.store.delete(key);
        } else {
            cluster.store.get(key)[100] ^= 1;
        }

        FetchedPartition read = orders.fetch(0, 100);

        assertThat(read.getError()).isEqualTo(ERROR_CODE_CORRUPT_BATCH);
        assertThat(read.getErrorMessage()).contains(key);
        assertThat(orders.lookUp(Spec.TIMESTAMP, 0).getErrorMessage()).contains(key);
        assertThat(orders.status().getError()).contains(key);
        orders.tierUntil(60);
        assertThat(orders.read(40, 60)).hasSize(10);
        assertThat(orders.metadata().leaderEpoch()).isZero();
    }

    @Tag("full")
    @Test
    void aDiskReadThatALocalTrimOvertakesIsServedFromTheTier() {
        Partition orders = cluster.tiered("orders");
        orders.moveTo(0);
        orders.writeUntil(60);
        cluster.await("an upload", () -> orders.content().getEndOffset() > 20);
        // After a restart, every read of the old records goes to a log thread.
        orders.failOver(100);
        SimBroker leader = orders.leader();
        leader.machine().disk().setSlow(true);
        List<CompletableFuture<FetchResponse>> queued = Stream.generate(() -> SimTier.fetch(
                        leader, SimTier.rawRead(orders.key, 0, 30_000).build()))
                .limit(12)
                .toList();

        orders.configure(EAGER);
        cluster.await("the local trim", () -> orders.disk(0).logStartOffset() > 0);

        assertThat(queued).anyMatch(response -> !response.isDone());
        assertThat(queued)
                .allMatch(response ->
                        !cluster.await(response).getPartitions(0).getBatches().isEmpty());
    }

    @Tag("full")
    @Test
    void lookUpsEqualThoseOfAnUntieredTwin() {
        Partition tiered = cluster.tiered("tiered", "local.retention.bytes=1000");
        Partition twin = cluster.create("twin");
        Prng prng = new Prng(1);
        for (int i = 0; i < 60; i++) {
            ByteBuffer batch =
                    TieredCluster.batch(-1, 0, i == 3 ? 5_000 : prng.below(200 + 10 * i), prng.below(200 + 10 * i));
            tiered.write(batch);
            twin.write(batch);
            if (i == 25) {
                tiered.failOver(500);
                twin.awaitLeader();
            }
        }
        tiered.awaitTiered(80);
        for (Partition each : List.of(tiered, twin)) {
            cluster.await(
                    "the preferred replica leads again", () -> each.metadata().leader() == 0);
            each.awaitLeader();
        }

        for (long start : List.of(0L, 7L, 45L)) {
            tiered.deleteBefore(start);
            twin.deleteBefore(start);
            for (long timeMs = 0; timeMs < 900; timeMs += 60) {
                assertThat(tiered.lookUp(Spec.TIMESTAMP, timeMs)).isEqualTo(twin.lookUp(Spec.TIMESTAMP, timeMs));
            }
            for (Spec spec : List.of(Spec.MAX_TIMESTAMP, Spec.EARLIEST, Spec.LATEST, Spec.EPOCH_END)) {
                assertThat(tiered.lookUp(spec, 0)).as("%s from %d", spec, start).isEqualTo(twin.lookUp(spec, 0));
            }
        }
        assertThat(tiered.lookUp(Spec.EARLIEST_LOCAL, 0).getOffset()).isGreaterThanOrEqualTo(80);
        assertThat(tiered.lookUp(Spec.LATEST_TIERED, 0).getOffset())
                .isEqualTo(tiered.lookUp(Spec.EARLIEST_PENDING_UPLOAD, 0).getOffset() - 1)
                .isEqualTo(tiered.content().getEndOffset() - 1);
        assertThat(twin.lookUp(Spec.EARLIEST_LOCAL, 0).getOffset()).isEqualTo(45);
        assertThat(twin.lookUp(Spec.LATEST_TIERED, 0).getOffset()).isEqualTo(-1);
    }
}
