// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.clients;

import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.request.FetchRequests;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.Responder;
import io.tidemark.engine.request.WireIds;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.Batches;
import io.tidemark.record.RecordBatch;
import io.tidemark.simulator.history.PollOperation;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimConnection;
import io.tidemark.simulator.simulation.cluster.SimRequests;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.Truth;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchPartition;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.ListOffsetsPartition;
import io.tidemark.v1.ListOffsetsRequest;
import io.tidemark.v1.ListOffsetsResponse;
import io.tidemark.v1.ListedOffset;
import io.tidemark.v1.OffsetSpec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An application that reads one partition from its start, and occasionally looks up the end offset or a timestamp. Some
 * readers fetch from a nearby replica (KIP-392). Every reader occasionally sends a request to a replica that is no longer
 * the leader, or never was.
 */
public final class SimReader extends SimClient {
    private static final long STEP_MICROS = 60_000;
    private static final int MAX_BYTES = 2_000;
    private static final int JUMP = 10_000;

    private final String topic;
    private final int partition;
    private final Writes writes;
    private @Nullable PartitionKey key;
    private final boolean readsNear;
    private int newestEpoch = -1;
    private long position;
    /** The leader epoch of the batch before the position; -1 if it was not read. */
    private int lastEpoch = -1;

    private boolean asking;
    private int jumps;
    /** The preferred read replica that the leader named; -1 for none. */
    private int near = -1;

    public SimReader(Stage stage, int node, String topic, int partition, Writes writes) {
        super(stage, node);
        this.topic = topic;
        this.partition = partition;
        this.writes = writes;
        this.readsNear = prng().chance(0.4);
        step();
    }

    private void step() {
        world().after(prng().between(STEP_MICROS / 2, STEP_MICROS), this, World.CLIENT, () -> {
            refreshWhenOld();
            ask();
            step();
        });
    }

    private void ask() {
        TopicImage known = topic(topic);
        PartitionImage image = partition(known, partition);
        if (known == null || image == null || image.leader() < 0) {
            refresh();
            return;
        }
        if (asking) {
            return;
        }
        PartitionKey wanted = new PartitionKey(known.topicId(), partition);
        if (!wanted.equals(key)) {
            // An undeleted topic is read from its start again, so the checker must see a new process.
            jumps++;
            key = wanted;
            position = 0;
            lastEpoch = -1;
            near = -1;
            newestEpoch = -1;
        }
        if (image.leaderEpoch() < newestEpoch) {
            // Like the real client, never go back to an older leader epoch.
            refresh();
            return;
        }
        newestEpoch = image.leaderEpoch();
        asking = true;
        double what = prng().below(100) / 100.0;
        int anybody = prng().pick(stage().machines()).node();
        if (what < 0.3) {
            askOffset(open(what % 0.1 < 0.05 ? anybody : image.leader()), wanted, what < 0.26);
        } else {
            int reader = near >= 0 ? near : what < 0.34 ? anybody : image.leader();
            fetch(open(reader), wanted, image.leaderEpoch());
        }
    }

    private SimConnection open(int broker) {
        SimConnection call = new SimConnection(stage().network(), node(), broker);
        call.onBroken(this, this::failed);
        return call;
    }

    private void failed() {
        asking = false;
        near = -1;
        refresh();
    }

    private void fetch(SimConnection call, PartitionKey wanted, int leaderEpoch) {
        long from = position;
        FetchPartition.Builder read = FetchPartition.newBuilder()
                .setTopicId(WireIds.toWire(wanted.topicId()))
                .setPartition(partition)
                .setFetchOffset(from)
                .setMaxBytes(MAX_BYTES);
        if (prng().chance(0.8)) {
            read.setCurrentLeaderEpoch(leaderEpoch);
        }
        FetchRequest request = FetchRequest.newBuilder()
                .setMaxWaitMs(300)
                .setRack(readsNear ? SimBroker.rackOf(node()) : "")
                .addPartitions(read)
                .build();
        call.toServer(target -> new Read((SimBroker) target, call, wanted, from).start(request));
    }

    private void askOffset(SimConnection call, PartitionKey wanted, boolean latest) {
        Truth.Floor floor = stage().oracle().truth(wanted).floor();
        ListOffsetsRequest request = ListOffsetsRequest.newBuilder()
                .addPartitions(ListOffsetsPartition.newBuilder()
                        .setTopicId(WireIds.toWire(wanted.topicId()))
                        .setPartition(partition)
                        .setSpec(latest ? OffsetSpec.OFFSET_SPEC_LATEST : OffsetSpec.OFFSET_SPEC_TIMESTAMP)
                        .setTimestampMs(latest ? -1 : Writes.TIMESTAMP_MS + prng().below(2_000)))
                .build();
        call.toServer(target -> {
            SimBroker broker = (SimBroker) target;
            broker.requests()
                    .offsets()
                    .list(SimRequests.from(node()), request, new Lookup(broker, call, wanted, floor, latest));
        });
    }

    private void onBatches(SimConnection call, PartitionKey of, long from, int leaderEpoch, List<ByteBuffer> batches) {
        call.close();
        asking = false;
        if (!of.equals(key) || from != position) {
            return;
        }
        newestEpoch = Math.max(newestEpoch, leaderEpoch);
        List<PollOperation.Seen> seen = new ArrayList<>();
        for (ByteBuffer batch : batches) {
            position = BatchValues.readInto(seen, batch, position);
            lastEpoch = RecordBatch.leaderEpoch(batch);
        }
        if (!seen.isEmpty()) {
            writes.recordPoll(of, node() + jumps * JUMP, world().nowMicros() * 1000, seen);
        }
    }

    private void onRejected(SimConnection call, FetchedPartition rejection, PartitionKey of, long from) {
        call.close();
        failed();
        world().reached("read rejected " + SimRequests.nameOf(rejection.getError()));
        world().reached("error " + SimRequests.nameOf(rejection.getError()));
        if (rejection.getError() == ErrorCode.ERROR_CODE_OFFSET_OUT_OF_RANGE && of.equals(key) && from == position) {
            // A failover may undo an unacknowledged deletion, so later reads count as a new process.
            jumps++;
            if (rejection.getLogStartOffset() > position) {
                position = rejection.getLogStartOffset();
                // The client follows this hint too. An earlier leader may never have reached the offset.
                newestEpoch = Math.max(newestEpoch, rejection.getCurrentLeader().getLeaderEpoch());
            } else {
                stage().oracle().onReaderOutOfRange(of, position, lastEpoch, rejection);
                position = 0;
            }
            lastEpoch = -1;
        }
    }

    /** A fetch at a broker, which need not be the leader. */
    private final class Read implements Responder<FetchResponse> {
        private final SimBroker broker;
        private final SimConnection call;
        private final PartitionKey of;
        private final long from;
        private FetchRequests.Fetch open = () -> {};
        /** The epoch in which the read began. One that is still in flight when the replica's role changes belongs to it. */
        private int startEpoch;

        Read(SimBroker broker, SimConnection call, PartitionKey of, long from) {
            this.broker = broker;
            this.call = call;
            this.of = of;
            this.from = from;
        }

        void start(FetchRequest request) {
            FetchPartition read = request.getPartitions(0);
            startEpoch = read.hasCurrentLeaderEpoch() ? read.getCurrentLeaderEpoch() : replicaEpoch();
            open = broker.requests().fetch().fetch(SimRequests.from(node()), request, this);
        }

        private int replicaEpoch() {
            ReplicaState state = broker.stateOf(of);
            return state == null ? newestEpoch : state.leaderEpoch();
        }

        @Override
        public void respond(FetchResponse response) {
            FetchedPartition answer = response.getPartitions(0);
            if (answer.getError() != ErrorCode.ERROR_CODE_UNSPECIFIED) {
                call.toClient(SimReader.this, () -> onRejected(call, answer, of, from));
            } else if (answer.hasPreferredReplica()) {
                redirected(answer.getPreferredReplica().getLeaderId());
            } else {
                // A replica that went offline meanwhile has no epoch.
                int leaderEpoch = Math.max(startEpoch, replicaEpoch());
                List<ByteBuffer> batches =
                        Batches.split(ByteBuffer.wrap(answer.getBatches().toByteArray()));
                stage().oracle().onServedToReader(broker, of, startEpoch, batches);
                call.toClient(SimReader.this, () -> onBatches(call, of, from, leaderEpoch, batches));
            }
            world().after(0, broker, World.TASK, () -> open.close());
        }

        private void redirected(int replica) {
            world().reached("effect RedirectRead");
            call.toClient(SimReader.this, () -> {
                call.close();
                asking = false;
                near = replica;
            });
        }

        @Override
        public void fail(String reason, Refusal refusal) {
            world().violated("contract", "a valid read failed as a whole: " + refusal.message());
        }
    }

    /** A lookup of the end offset or of a timestamp. */
    private final class Lookup implements Responder<ListOffsetsResponse> {
        private final SimConnection call;
        private final PartitionKey of;
        private final SimBroker broker;
        private final Truth.Floor floor;
        private final boolean latest;

        Lookup(SimBroker broker, SimConnection call, PartitionKey of, Truth.Floor floor, boolean latest) {
            this.call = call;
            this.of = of;
            this.broker = broker;
            this.floor = floor;
            this.latest = latest;
        }

        @Override
        public void respond(ListOffsetsResponse response) {
            ListedOffset answer = response.getPartitions(0);
            if (answer.getError() == ErrorCode.ERROR_CODE_UNSPECIFIED) {
                found(answer.getOffset(), answer.getLeaderEpoch());
            } else {
                rejected(answer);
            }
        }

        @Override
        public void fail(String reason, Refusal refusal) {
            world().violated("contract", "a valid read failed as a whole: " + refusal.message());
        }

        private void found(long offset, int leaderEpoch) {
            world().reached(latest ? "effect AnswerOffset" : "effect LookUpTime");
            call.toClient(SimReader.this, () -> {
                call.close();
                asking = false;
                if (latest) {
                    stage().oracle().onLatest(of, offset, floor, leaderEpoch);
                } else {
                    stage().oracle().onTime(of, offset, leaderEpoch);
                }
            });
        }

        private void rejected(ListedOffset rejection) {
            world().reached((latest ? "latest" : "time") + " rejected " + SimRequests.nameOf(rejection.getError()));
            world().reached("error " + SimRequests.nameOf(rejection.getError()));
            ReplicaState state = broker.stateOf(of);
            if (state != null
                    && state.role() == ReplicaState.Role.LEADER
                    && latest
                    && state.highWatermark() < floor.offset()) {
                world().reached("an old end was kept back");
            }
            call.toClient(SimReader.this, () -> {
                call.close();
                failed();
            });
        }
    }
}
