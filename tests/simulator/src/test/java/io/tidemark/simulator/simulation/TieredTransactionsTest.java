// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordBatch;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimulationConfig;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.simulator.simulation.faults.FaultPlan;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchedPartition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Transactions that span blocks and objects read the same from the tier as they did from the disk. */
class TieredTransactionsTest {
    private final List<Stage> stages = new ArrayList<>();

    @Test
    void everyKindOfReaderGetsWhatItGotBeforeTheRecordsLeftTheDisk() {
        List<SimTier> tiers = new ArrayList<>();
        SimulationConfig config = new SimulationConfig(
                3, 1, 1, 2, false, false, 1_000, 800, 2_000, -1, -1, 3_000, 0, 64, false, false, false, true);
        Simulation.observe(1, config, new FaultPlan(List.of()), stage -> {
            stages.add(stage);
            tiers.add(new SimTier(stage));
        });
        TopicImage topic = Objects.requireNonNull(stages.get(0).quorum().image().topic("topic0"));
        PartitionKey key = new PartitionKey(topic.topicId(), 0);
        SimBroker leader = Objects.requireNonNull(
                stages.get(0).machines().get(topic.partitions().get(0).leader()).broker());
        long endOffset = Objects.requireNonNull(leader.stateOf(key)).highWatermark();
        List<Seen> fromDisk = readAll(leader, key, endOffset);

        tiers.get(0).configure(topic, "remote.storage.enable=true", TieredCluster.EAGER);
        await(() -> Objects.requireNonNull(leader.machine().disk().log(key)).logStartOffset() >= endOffset);

        assertThat(fromDisk).anyMatch(Seen::isAborted).anyMatch(seen -> CommitTimes.of(seen.transferred) > 0);
        assertThat(tiers.get(0).store.keys()).hasSizeGreaterThan(3);
        assertThat(readAll(leader, key, endOffset)).isEqualTo(fromDisk);
    }

    /** One batch as a Kafka consumer, a native one and a backup get it. */
    private record Seen(
            ByteBuffer stored,
            boolean isAborted,
            ByteString committed,
            ByteBuffer transferred,
            List<Long> arrivalsMs) {}

    private List<Seen> readAll(SimBroker leader, PartitionKey key, long endOffset) {
        List<Seen> all = new ArrayList<>();
        Set<Long> open = new HashSet<>();
        for (long offset = 0; offset < endOffset; ) {
            FetchRequest.Builder request =
                    SimTier.rawRead(key, offset, 1_000).clearIsolation().setMaxBytes(1);
            FetchedPartition raw = fetch(leader, request);
            ByteString committed = fetch(leader, request.setRawBatches(false)).getBatches();
            FetchedPartition transfer = fetch(leader, request.setTransfer(true).setKnowsRetractions(true));
            ByteBuffer batch = SimTier.batchesOf(raw).get(0);
            long producerId = RecordBatch.producerId(batch);
            if (RecordBatch.isControl(batch)) {
                open.remove(producerId);
            } else if (RecordBatch.isTransactional(batch)) {
                open.add(producerId);
            }
            assertThat(open.isEmpty() || transfer.getTransfer().getMayEndInTransaction())
                    .as("an open transaction is reported at offset %d", offset)
                    .isTrue();
            all.add(new Seen(
                    batch,
                    raw.getAbortedTransactionsList().stream().anyMatch(each -> each.getProducerId() == producerId),
                    committed,
                    SimTier.batchesOf(transfer).get(0),
                    transfer.getTransfer().getArrivalTimesMsList()));
            offset = RecordBatch.endOffset(batch);
        }
        return all;
    }

    private FetchedPartition fetch(SimBroker leader, FetchRequest.Builder request) {
        CompletableFuture<FetchResponse> response = SimTier.fetch(leader, request.build());
        await(response::isDone);
        return response.join().getPartitions(0);
    }

    private void await(BooleanSupplier condition) {
        World world = stages.get(0).world();
        for (long limitMs = world.nowMs() + 30_000; !condition.getAsBoolean(); ) {
            assertThat(world.violation()).isNull();
            assertThat(world.nowMs()).isLessThan(limitMs);
            world.runUntil(world.nowMicros() + 2_000);
        }
    }
}
