// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.replication.OffsetInput;
import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.request.OffsetQuery;
import io.tidemark.engine.request.PartitionRef;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.WireIds;
import io.tidemark.engine.runtime.PartitionHost;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimStore;
import io.tidemark.simulator.simulation.cluster.SimulationConfig;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.simulator.simulation.faults.FaultPlan;
import io.tidemark.v1.Acks;
import io.tidemark.v1.DeleteRecordsPartition;
import io.tidemark.v1.DeleteRecordsRequest;
import io.tidemark.v1.DeleteRecordsResponse;
import io.tidemark.v1.DeletedRecords;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.ListedOffset;
import io.tidemark.v1.ProduceResponse;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierStatus;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Four simulated brokers and a store, driven step by step. Every invariant is checked while time passes. */
final class TieredCluster {
    static final String EAGER = "local.retention.ms=100";
    static final int BATCH_RECORDS = 2;
    private static final int SEGMENT_BYTES = 2_000;

    final Stage stage;
    final SimTier tier;
    final SimStore store;

    TieredCluster() {
        this(SimTier.PACE_MS);
    }

    TieredCluster(long paceMs) {
        this(paceMs, SimTier.DELETE_DELAY_MS);
    }

    TieredCluster(long paceMs, long deleteDelayMs) {
        stage = Simulation.empty(
                1,
                new SimulationConfig(
                        4,
                        1,
                        1,
                        1,
                        false,
                        false,
                        1_000,
                        800,
                        SEGMENT_BYTES,
                        -1,
                        -1,
                        3_600_000,
                        0,
                        512,
                        false,
                        false,
                        false,
                        false),
                new FaultPlan(List.of()));
        tier = new SimTier(stage, paceMs, deleteDelayMs);
        store = tier.store;
        await(
                "the brokers run",
                () -> !Tiers.id(image()).isEmpty()
                        && stage.machines().stream()
                                .allMatch(machine -> machine.broker() != null
                                        && broker(machine.node()).isRunning()));
    }

    ClusterImage image() {
        return stage.quorum().image();
    }

    SimBroker broker(int id) {
        return Objects.requireNonNull(stage.machines().get(id).broker(), "a broker that runs");
    }

    long wallMs() {
        return stage.machines().get(0).clock().wallMs();
    }

    void pass(long ms) {
        stage.world().runUntil(stage.world().nowMicros() + ms * 1000);
        assertThat(stage.world().violation()).isNull();
    }

    void await(String what, BooleanSupplier condition) {
        await(what, 40_000, condition);
    }

    void await(String what, long timeoutMs, BooleanSupplier condition) {
        for (long limitMs = stage.world().nowMs() + timeoutMs; !condition.getAsBoolean(); pass(10)) {
            assertThat(stage.world().nowMs())
                    .as(() -> "the time until " + what + ", with "
                            + image().rows(Tiers.TABLE).values())
                    .isLessThan(limitMs);
        }
    }

    <T> T await(CompletableFuture<T> response) {
        await("the response", response::isDone);
        return response.join();
    }

    /** Submits a command through the last broker, which the tests leave running. */
    CommandAnswer submit(ClusterCommand command) {
        return await(broker(3).metadata().submit(command, 10_000).toCompletableFuture());
    }

    /** A tiered topic on brokers 0 to 2. */
    Partition tiered(String name, String... configs) {
        return create(
                name,
                Stream.concat(Stream.of("remote.storage.enable=true"), Stream.of(configs))
                        .toArray(String[]::new));
    }

    Partition create(String name, String... configs) {
        SortedMap<String, String> all = new TreeMap<>(Map.of("min.insync.replicas", "1", "retention.ms", "-1"));
        Stream.of(configs).map(config -> config.split("=", 2)).forEach(config -> all.put(config[0], config[1]));
        UUID id = new UUID(1, image().index());
        CommandAnswer created = submit(new ClusterCommand.CreateTopic(name, id, 1, 3, all, List.of(List.of(0, 1, 2))));
        assertThat(created.message()).isEmpty();
        Partition partition = new Partition(new PartitionKey(id, 0));
        partition.awaitLeader();
        return partition;
    }

    static ByteBuffer batch(long producerId, int sequence, long... timestampsMs) {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        if (producerId >= 0) {
            builder.producer(producerId, (short) 0, sequence);
        }
        for (long timestampMs : timestampsMs) {
            builder.append(timestampMs, null, new byte[50], List.of());
        }
        return builder.build(0, 0);
    }

    /** The only partition of a topic. */
    final class Partition {
        final PartitionKey key;

        Partition(PartitionKey key) {
            this.key = key;
        }

        PartitionImage metadata() {
            return Objects.requireNonNull(image().partition(key));
        }

        SimBroker leader() {
            return broker(metadata().leader());
        }

        PartitionHost host() {
            return leader().hosts().stream()
                    .filter(host -> host.key().equals(key))
                    .findFirst()
                    .orElseThrow();
        }

        void awaitLeader() {
            await("a broker leads", () -> {
                SimBroker leader = metadata().hasLeader()
                        ? stage.machines().get(metadata().leader()).broker()
                        : null;
                ReplicaState state = leader == null ? null : leader.stateOf(key);
                return state != null
                        && state.role() == ReplicaState.Role.LEADER
                        && state.leaderEpoch() == metadata().leaderEpoch()
                        && state.highWatermark() == state.logEndOffset();
            });
        }

        TierContent content() {
            return Tiers.row(image().rows(Tiers.TABLE), key).getContent();
        }

        TierStatus status() {
            return Objects.requireNonNull(
                    host().snapshot(leader().machine().clock().monotonicMs()).tier());
        }

        PartitionLog disk(int brokerId) {
            return Objects.requireNonNull(stage.machines().get(brokerId).disk().log(key));
        }

        List<String> objects() {
            return store.keys().stream()
                    .filter(name -> name.contains(key.topicId().toString()))
                    .toList();
        }

        CommandAnswer configure(String... configs) {
            return submit(new ClusterCommand.AlterConfigs(Stream.of(configs)
                    .map(config -> config.split("=", 2))
                    .map(config -> new ClusterCommand.ConfigChange(key.topicId(), config[0], config[1]))
                    .toList()));
        }

        ProduceResponse write(ByteBuffer batch) {
            CompletableFuture<ProduceResponse> response = new CompletableFuture<>();
            io.tidemark.v1.ProduceRequest request = io.tidemark.v1.ProduceRequest.newBuilder()
                    .setTopicId(WireIds.toWire(key.topicId()))
                    .setAcks(Acks.ACKS_ALL)
                    .setBatch(ByteString.copyFrom(batch.duplicate()))
                    .build();
            SimBroker leader = leader();
            stage.world().after(0, leader, World.TASK, () -> leader.requests()
                    .produce()
                    .produce(RequestContext.LOCAL, request, () -> {}, response::complete));
            assertThat(await(response).getErrorMessage()).isEmpty();
            return response.join();
        }

        /** Writes batches of about 180 bytes until the log ends at the offset. */
        void writeUntil(long endOffset) {
            while (host().state().logEndOffset() < endOffset) {
                write(batch(-1, 0, wallMs(), wallMs()));
            }
        }

        /** Also waits until the records are on no in-sync replica's disk. */
        void tierUntil(long endOffset) {
            writeUntil(endOffset);
            awaitTiered(endOffset);
        }

        void awaitTiered(long endOffset) {
            await(
                    "only the tier has the offsets below " + endOffset,
                    () -> content().getEndOffset() >= endOffset
                            && metadata().isr().stream().allMatch(id -> disk(id).logStartOffset() >= endOffset));
        }

        FetchedPartition fetch(long offset, int maxWaitMs) {
            return await(SimTier.fetch(
                            leader(), SimTier.rawRead(key, offset, maxWaitMs).build()))
                    .getPartitions(0);
        }

        /** The batches of a range, which must be contiguous and readable without an error. */
        List<ByteBuffer> read(long fromOffset, long endOffset) {
            List<ByteBuffer> batches = new ArrayList<>();
            long offset = fromOffset;
            for (long limitMs = stage.world().nowMs() + 120_000; offset < endOffset; ) {
                FetchedPartition read = fetch(offset, 100);
                assertThat(read.getErrorMessage()).isEmpty();
                assertThat(stage.world().nowMs()).isLessThan(limitMs);
                for (ByteBuffer batch : SimTier.batchesOf(read)) {
                    assertThat(offset).isBetween(RecordBatch.baseOffset(batch), RecordBatch.endOffset(batch) - 1);
                    offset = RecordBatch.endOffset(batch);
                    batches.add(batch);
                }
            }
            return batches;
        }

        CompletableFuture<List<ListedOffset>> startLookUp(OffsetInput.Spec spec, long argument) {
            CompletableFuture<List<ListedOffset>> response = new CompletableFuture<>();
            OffsetQuery query = new OffsetQuery(
                    new PartitionRef("", WireIds.toWire(key.topicId()), 0), spec, argument, OptionalInt.empty(), true);
            SimBroker leader = leader();
            stage.world().after(0, leader, World.TASK, () -> leader.requests()
                    .offsets()
                    .lookUp(RequestContext.LOCAL, List.of(query), SimTier.into(response)));
            return response;
        }

        ListedOffset lookUp(OffsetInput.Spec spec, long argument) {
            return await(startLookUp(spec, argument)).get(0);
        }

        long earliest() {
            return lookUp(OffsetInput.Spec.EARLIEST, 0).getOffset();
        }

        void deleteBefore(long offset) {
            CompletableFuture<DeleteRecordsResponse> response = new CompletableFuture<>();
            DeleteRecordsRequest request = DeleteRecordsRequest.newBuilder()
                    .addPartitions(DeleteRecordsPartition.newBuilder()
                            .setTopicId(WireIds.toWire(key.topicId()))
                            .setBeforeOffset(offset))
                    .build();
            SimBroker leader = leader();
            stage.world().after(0, leader, World.TASK, () -> leader.requests()
                    .offsets()
                    .delete(RequestContext.LOCAL, request, SimTier.into(response)));
            assertThat(await(response).getPartitions(0))
                    .extracting(DeletedRecords::getError, DeletedRecords::getLogStartOffset)
                    .containsExactly(ERROR_CODE_UNSPECIFIED, offset);
        }

        void moveTo(Integer... replicas) {
            submit(new ClusterCommand.ReassignPartitions(
                    List.of(new ClusterCommand.ReplicaChange(key, List.of(replicas)))));
            await(
                    "the move ends",
                    () -> metadata().replicas().equals(List.of(replicas))
                            && !metadata().isMoving());
            awaitLeader();
        }

        /** Kills the leader, which returns after the time, and waits for its successor. */
        void failOver(long downMs) {
            int epoch = metadata().leaderEpoch();
            leader().machine().crash(false, downMs);
            await("an election", () -> metadata().leaderEpoch() > epoch);
            awaitLeader();
        }
    }
}
