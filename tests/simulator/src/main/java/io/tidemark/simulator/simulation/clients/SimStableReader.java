// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.clients;

import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.request.FetchRequests;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.Responder;
import io.tidemark.engine.request.WireIds;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.record.Batches;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.TransactionMarker;
import io.tidemark.simulator.history.PollOperation.Seen;
import io.tidemark.simulator.isolation.Read;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimRequests;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.v1.AbortedTransaction;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchPartition;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.ListOffsetsPartition;
import io.tidemark.v1.ListOffsetsRequest;
import io.tidemark.v1.ListedOffset;
import io.tidemark.v1.OffsetSpec;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Reads as {@code read_committed} from leaders and followers, either filtered by the broker or raw and filtered here as Kafka's
 * consumer does. It often starts again at an arbitrary offset, so that reads begin inside transactions and compacted data.
 */
public final class SimStableReader extends SimClient {
    private final TransactionJournal journal;
    private final Calls calls = new Calls(this, 0, 0);
    private final Map<PartitionKey, Long> positions = new TreeMap<>();
    private boolean isRoaming = true;
    private int sweeps;

    private record Cursor(PartitionKey key, int broker, boolean isRaw, long offset) {}

    /** Starts at once. */
    public SimStableReader(Stage stage, int node, TransactionJournal journal) {
        super(stage, node);
        this.journal = journal;
        roam();
    }

    private void roam() {
        world().after(prng().between(10_000, 120_000), this, World.CLIENT, () -> {
            refreshWhenOld();
            List<PartitionKey> all = TransactionJournal.partitions(view());
            if (isRoaming && !all.isEmpty()) {
                visit(prng().pick(all));
            }
            if (isRoaming) {
                roam();
            }
        });
    }

    private void visit(PartitionKey key) {
        List<Integer> replicas = Objects.requireNonNull(view().partition(key)).replicas();
        int broker = prng().chance(0.5) ? calls.leaderOf(key) : prng().pick(replicas);
        long position = positions.getOrDefault(key, 0L);
        if (prng().chance(0.15)) {
            lookUp(key, broker);
            return;
        }
        long offset = prng().chance(0.7) ? position : prng().between(Math.max(0, position - 100), position);
        int maxBytes = prng().pick(List.of(1, 400, 4_000, 64_000));
        fetch(new Cursor(key, broker, prng().chance(0.5), offset), maxBytes, next -> {
            if (next < 0) {
                refresh();
            }
            positions.merge(key, Math.max(0, next), Math::max);
        });
    }

    /** Stops roaming, and reads every replica to the end of its log in both ways. The cluster must be at rest. */
    public void sweep() {
        isRoaming = false;
        ClusterImage image = stage().quorum().image();
        for (PartitionKey key : TransactionJournal.partitions(image)) {
            for (int broker : Objects.requireNonNull(image.partition(key)).replicas()) {
                sweeps += 2;
                sweep(new Cursor(key, broker, false, 0));
                sweep(new Cursor(key, broker, true, 0));
            }
        }
    }

    private void sweep(Cursor cursor) {
        if (isGone(cursor)
                || cursor.offset() >= stage().oracle().truth(cursor.key()).highWatermark()) {
            sweeps--;
            return;
        }
        fetch(cursor, 1 << 20, next -> {
            Cursor moved = new Cursor(cursor.key(), cursor.broker(), cursor.isRaw(), Math.max(next, cursor.offset()));
            world().after(next > cursor.offset() ? 0 : 100_000, this, World.CLIENT, () -> sweep(moved));
        });
    }

    /** The operator may still delete the topic, or move the replica, while it is being read. */
    private boolean isGone(Cursor cursor) {
        ClusterImage image = stage().quorum().image();
        return !TransactionJournal.partitions(image).contains(cursor.key())
                || !Objects.requireNonNull(image.partition(cursor.key()))
                        .replicas()
                        .contains(cursor.broker());
    }

    /** Whether {@link #sweep} has read everything. */
    public boolean hasSwept() {
        return !isRoaming && sweeps == 0;
    }

    /** {@code done} gets the offset to read next, or -1 after a failure. */
    private void fetch(Cursor cursor, int maxBytes, LongConsumer done) {
        FetchRequest request = FetchRequest.newBuilder()
                .setMaxWaitMs(100)
                .setRack(
                        calls.leaderOf(cursor.key()) == cursor.broker() || cursor.broker() < 0
                                ? ""
                                : SimBroker.rackOf(cursor.broker()))
                .setRawBatches(cursor.isRaw())
                .addPartitions(FetchPartition.newBuilder()
                        .setTopicId(WireIds.toWire(cursor.key().topicId()))
                        .setPartition(cursor.key().partition())
                        .setFetchOffset(cursor.offset())
                        .setMaxBytes(maxBytes))
                .build();
        Calls.Service<Long> service = (broker, context, respond) -> {
            FetchRequests.Fetch[] open = {() -> {}};
            open[0] = broker.requests().fetch().fetch(context, request, responder(response -> {
                respond.accept(onFetched(broker, cursor, response.getPartitions(0)));
                world().after(0, broker, World.TASK, () -> open[0].close());
            }));
        };
        calls.call(cursor.broker(), service, next -> {
            if (next == null || next <= cursor.offset()) {
                refresh();
            }
            done.accept(next == null ? -1 : next);
        });
    }

    /** Runs as the broker responds, so that a read counts even if the network loses it. */
    private long onFetched(SimBroker broker, Cursor cursor, FetchedPartition fetched) {
        if (fetched.getError() != ErrorCode.ERROR_CODE_UNSPECIFIED) {
            world().reached("stable read rejected " + SimRequests.nameOf(fetched.getError()));
            return fetched.getLogStartOffset() > cursor.offset() ? fetched.getLogStartOffset() : -1;
        }
        List<ByteBuffer> batches =
                Batches.split(ByteBuffer.wrap(fetched.getBatches().toByteArray()));
        if (batches.isEmpty()) {
            return cursor.offset();
        }
        long endOffset = RecordBatch.endOffset(batches.get(batches.size() - 1));
        List<Seen> seen = new ArrayList<>();
        for (ByteBuffer batch :
                cursor.isRaw() ? withoutAborted(batches, fetched.getAbortedTransactionsList()) : batches) {
            long unused = BatchValues.readInto(seen, batch, cursor.offset());
        }
        ReplicaState state = broker.stateOf(cursor.key());
        world().reached((cursor.isRaw() ? "raw" : "filtered") + " stable read at a "
                + (state != null && state.role() == ReplicaState.Role.LEADER ? "leader" : "follower"));
        stage().oracle()
                .onStable(
                        cursor.key(),
                        Math.max(endOffset, fetched.getLastStableOffset()),
                        "a fetch from broker " + broker.node());
        boolean isComplete = stage().oracle().truth(cursor.key()).originals().compactedEndOffset() <= cursor.offset();
        journal.add(new Read(TransactionJournal.nameOf(cursor.key()), cursor.offset(), endOffset, seen, isComplete));
        if (world().isVerbose()) {
            world().say("read " + cursor + " to " + endOffset + ": "
                    + seen.stream().map(Seen::offset).toList());
        }
        return endOffset;
    }

    /** A producer's batches are skipped from the first offset of a listed transaction up to its next abort marker. */
    private static List<ByteBuffer> withoutAborted(List<ByteBuffer> batches, List<AbortedTransaction> aborted) {
        Deque<AbortedTransaction> coming = new ArrayDeque<>(aborted);
        Set<Long> skipped = new HashSet<>();
        List<ByteBuffer> kept = new ArrayList<>();
        for (ByteBuffer batch : batches) {
            while (!coming.isEmpty() && coming.getFirst().getFirstOffset() < RecordBatch.endOffset(batch)) {
                skipped.add(coming.removeFirst().getProducerId());
            }
            if (RecordBatch.isControl(batch)) {
                if (!TransactionMarker.of(batch).isCommit()) {
                    skipped.remove(RecordBatch.producerId(batch));
                }
            } else if (!RecordBatch.isTransactional(batch) || !skipped.contains(RecordBatch.producerId(batch))) {
                kept.add(batch);
            }
        }
        return kept;
    }

    /** Looks up the end offset, or the offset for the timestamp of a recent value. */
    private void lookUp(PartitionKey key, int target) {
        boolean isLatest = prng().chance(0.5);
        ListOffsetsRequest request = ListOffsetsRequest.newBuilder()
                .addPartitions(ListOffsetsPartition.newBuilder()
                        .setTopicId(WireIds.toWire(key.topicId()))
                        .setPartition(key.partition())
                        .setSpec(isLatest ? OffsetSpec.OFFSET_SPEC_LATEST : OffsetSpec.OFFSET_SPEC_TIMESTAMP)
                        .setTimestampMs(isLatest ? -1 : journal.lastTimestampMs() - prng().below(10)))
                .build();
        Calls.Service<Boolean> service =
                (broker, context, respond) -> broker.requests().offsets().list(context, request, responder(response -> {
                    ListedOffset listed = response.getPartitions(0);
                    if (listed.getError() == ErrorCode.ERROR_CODE_UNSPECIFIED) {
                        stage().oracle()
                                .onStable(
                                        key,
                                        listed.getOffset() + (isLatest ? 0 : 1),
                                        "a lookup at broker " + broker.node());
                    }
                    respond.accept(true);
                }));
        calls.call(target, service, unused -> {});
    }

    private <R> Responder<R> responder(Consumer<R> then) {
        return new Responder<>() {
            @Override
            public void respond(R response) {
                then.accept(response);
            }

            @Override
            public void fail(String reason, Refusal refusal) {
                world().violated("contract", "a valid read failed as a whole: " + refusal.message());
            }
        };
    }
}
