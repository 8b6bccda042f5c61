// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.request.WireIds;
import io.tidemark.engine.runtime.PartitionHost;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.simulator.simulation.Simulation;
import io.tidemark.simulator.simulation.Violation;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimulationConfig;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.simulator.simulation.faults.Fault;
import io.tidemark.simulator.simulation.faults.FaultPlan;
import io.tidemark.v1.AcquiredRecords;
import io.tidemark.v1.ShareFetchRequest;
import io.tidemark.v1.ShareFetchResponse;
import io.tidemark.v1.ShareFetchedPartition;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class QueueJournalTest {
    private static final long STEP_MICROS = 100_000;

    @Test
    void aWithdrawalExcusesASecondHolderOfAnEarlierLockButNotOfALaterOne() {
        SimulationConfig config = LongStream.iterate(1, seed -> seed + 1)
                .mapToObj(seed -> SimulationConfig.of(seed, false, true))
                .filter(each -> each.brokers() == 3 && each.faultsMs() > 10_000 && !each.waits())
                .findFirst()
                .orElseThrow();
        FaultPlan plan =
                new FaultPlan(List.of(Fault.parse("2000 ISOLATE 0 0 7000"), Fault.parse("2000 ISOLATE 1 0 7000")));

        Simulation.Outcome outcome = Simulation.observe(1, config, plan, stage -> List.of(0, 1)
                .forEach(node -> deliverTwice(stage, node, new QueueJournal(stage), 1)));

        assertThat(outcome.coverage()).containsKey(QueueJournal.ENDED_BY_WITHDRAWAL);
        assertThat(outcome.violation())
                .isNotNull()
                .extracting(Violation::invariant)
                .isEqualTo("Q2 a record has one holder");
    }

    /** Each step delivers a new record. From a partition's first withdrawal on, another member gets that of the step before. */
    private static void deliverTwice(Stage stage, int node, QueueJournal journal, long offset) {
        stage.world().after(STEP_MICROS, null, World.CLIENT, () -> {
            SimBroker broker = Objects.requireNonNull(stage.machines().get(node).broker());
            for (PartitionHost host : broker.hosts()) {
                deliver(journal, broker, "first", host.key(), offset);
                if (broker.hasWithdrawnSince(host.key(), Long.MIN_VALUE)) {
                    deliver(journal, broker, "second", host.key(), offset - 1);
                }
            }
            deliverTwice(stage, node, journal, offset + 1);
        });
    }

    private static void deliver(QueueJournal journal, SimBroker broker, String member, PartitionKey key, long offset) {
        BatchBuilder batch = new BatchBuilder(Compression.NONE);
        batch.append(0, null, new byte[1], List.of());
        ShareFetchedPartition.Builder result = ShareFetchedPartition.newBuilder()
                .setTopicId(WireIds.toWire(key.topicId()))
                .setPartition(key.partition())
                .setBatches(ByteString.copyFrom(batch.build(offset, 0)))
                .addAcquired(AcquiredRecords.newBuilder()
                        .setFirstOffset(offset)
                        .setEndOffset(offset + 1)
                        .setDeliveryCount(1));
        journal.onResponse(
                broker,
                journal.onRequest(
                        broker,
                        ShareFetchRequest.newBuilder().setMemberId(member).build()),
                ShareFetchResponse.newBuilder().addPartitions(result).build());
    }
}
