// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.clients;

import com.google.protobuf.ByteString;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.consumer.SteppedReader;
import io.tidemark.client.metadata.TopicView.PartitionLeader;
import io.tidemark.engine.request.FetchRequests;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.Responder;
import io.tidemark.engine.request.WireIds;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.Batches;
import io.tidemark.record.RecordBatch;
import io.tidemark.simulator.history.PollOperation.Seen;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimConnection;
import io.tidemark.simulator.simulation.cluster.SimRequests;
import io.tidemark.simulator.simulation.cluster.Stage;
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
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** An application that reads one partition from its start at the leader, using the real client's fetch logic. */
public final class SimConsumer extends SimClient {
    private static final long STEP_MICROS = 60_000;
    private static final long SEND_MICROS = 500;
    private static final int MAX_BYTES = 3_000;
    private static final int RECORDS_MAX = 20;
    private static final int JUMP = 10_000;

    private final String topic;
    private final int partition;
    private final Writes writes;
    private final SteppedReader core;
    private boolean lookingUp;
    /** Whether the position was reached by reading: only then must it stay in range. */
    private boolean hasRead;
    /** The leader epoch of the last batch that it fetched. */
    private int lastEpoch = -1;
    /** Counts position lookups. The reads after each lookup are recorded as a new process in the history. */
    private int jumps;

    public SimConsumer(Stage stage, int node, String topic, int partition, Writes writes) {
        super(stage, node);
        this.topic = topic;
        this.partition = partition;
        this.writes = writes;
        this.core = new SteppedReader(new TopicPartition(topic, partition), this::refresh);
        step();
    }

    /** Describes why the consumer has not read everything yet; null if it has. */
    public @Nullable String missing() {
        TopicImage now = stage().quorum().image().topic(topic);
        if (now == null || stage().oracle().isBeyondBudget(new PartitionKey(now.topicId(), partition))) {
            return null;
        }
        long end = stage().oracle()
                .truth(new PartitionKey(now.topicId(), partition))
                .highWatermark();
        ByteString id = core.topicId();
        boolean isHere = id != null && idOf(id).equals(now.topicId());
        return isHere && core.position() == end ? null : topic + " is read to " + core.position() + " of " + end;
    }

    private void step() {
        world().after(prng().between(STEP_MICROS / 2, STEP_MICROS), this, World.CLIENT, () -> {
            refreshWhenOld();
            learn();
            poll();
            if (core.wantsPosition()) {
                lookUp();
            } else {
                fetch();
            }
            step();
        });
    }

    private void learn() {
        TopicImage known = topic(topic);
        if (known == null) {
            core.onNoTopic();
            refresh();
            return;
        }
        List<PartitionLeader> leaders = new ArrayList<>();
        for (PartitionImage image : known.partitions()) {
            leaders.add(new PartitionLeader(image.leader(), image.leaderEpoch()));
        }
        core.onTopic(WireIds.toWire(known.topicId()), leaders);
    }

    private void poll() {
        ByteString of = core.topicId();
        try {
            List<Seen> seen = new ArrayList<>();
            for (ConsumerRecord record : core.poll(RECORDS_MAX)) {
                byte[] value = record.value();
                long number = Writes.numberOf(value == null ? null : ByteBuffer.wrap(value), record.timestampMs());
                seen.add(new Seen(record.offset(), number));
            }
            if (of != null && !seen.isEmpty()) {
                hasRead = true;
                writes.recordPoll(
                        new PartitionKey(idOf(of), partition), node() + jumps * JUMP, world().nowMicros() * 1000, seen);
            }
        } catch (TidemarkException failed) {
            world().reached("consumer told of " + failed.code());
            core.seekToBeginning();
        }
    }

    private void lookUp() {
        TopicImage known = topic(topic);
        PartitionImage image = partition(known, partition);
        if (lookingUp || known == null || image == null || image.leader() < 0) {
            refresh();
            return;
        }
        lookingUp = true;
        ListOffsetsRequest request = ListOffsetsRequest.newBuilder()
                .addPartitions(ListOffsetsPartition.newBuilder()
                        .setTopicId(WireIds.toWire(known.topicId()))
                        .setPartition(partition)
                        .setSpec(OffsetSpec.OFFSET_SPEC_EARLIEST)
                        .setCurrentLeaderEpoch(image.leaderEpoch()))
                .build();
        SimConnection call = new SimConnection(stage().network(), node(), image.leader());
        call.onBroken(this, () -> lookedUp(call));
        call.toServer(target -> ((SimBroker) target)
                .requests()
                .offsets()
                .list(SimRequests.from(node()), request, new FirstOffset(call)));
    }

    private void lookedUp(SimConnection call) {
        call.close();
        lookingUp = false;
        refresh();
    }

    private void fetch() {
        SteppedReader.Ask ask = core.nextFetch(world().nowMs());
        if (ask == null) {
            return;
        }
        Fetch fetch = new Fetch(ask, new SimConnection(stage().network(), node(), ask.leader()));
        fetch.call.onBroken(this, fetch::failed);
        fetch.call.toServer(target -> fetch.at((SimBroker) target));
    }

    /** A lookup of the log start offset. */
    private final class FirstOffset implements Responder<ListOffsetsResponse> {
        private final SimConnection call;

        FirstOffset(SimConnection call) {
            this.call = call;
        }

        @Override
        public void respond(ListOffsetsResponse response) {
            ListedOffset found = response.getPartitions(0);
            if (found.getError() != ErrorCode.ERROR_CODE_UNSPECIFIED) {
                fail(new Refusal(found.getError(), found.getErrorMessage()));
                return;
            }
            call.toClient(SimConsumer.this, () -> {
                if (call.isOpen()) {
                    lookedUp(call);
                    jumps++;
                    hasRead = false;
                    core.onPosition(found.getOffset());
                }
            });
        }

        @Override
        public void fail(String reason, Refusal refusal) {
            call.toClient(SimConsumer.this, () -> {
                if (call.isOpen()) {
                    lookedUp(call);
                }
            });
        }
    }

    /** One fetch round trip to the leader. */
    private final class Fetch implements Responder<FetchResponse> {
        private final SteppedReader.Ask ask;
        private final SimConnection call;
        private final PartitionKey key;
        private @Nullable SimBroker broker;
        private FetchRequests.Fetch open = () -> {};
        private boolean done;

        Fetch(SteppedReader.Ask ask, SimConnection call) {
            this.ask = ask;
            this.call = call;
            this.key = new PartitionKey(idOf(ask.topicId()), partition);
        }

        void at(SimBroker target) {
            broker = target;
            FetchRequest request = FetchRequest.newBuilder()
                    .setMaxWaitMs(300)
                    .addPartitions(FetchPartition.newBuilder()
                            .setTopic(topic)
                            .setTopicId(ask.topicId())
                            .setPartition(partition)
                            .setCurrentLeaderEpoch(ask.leaderEpoch())
                            .setFetchOffset(ask.fetchOffset())
                            .setMaxBytes(MAX_BYTES))
                    .build();
            open = target.requests().fetch().fetch(SimRequests.from(node()), request, this);
        }

        private void onAnswer(FetchedPartition answer) {
            if (done) {
                return;
            }
            done = true;
            call.close();
            boolean hadPosition = !core.wantsPosition();
            core.onAnswer(ask, answer, world().nowMs());
            world().reached("consumer fetch answered " + answer.getError());
            boolean fell = hadPosition && core.wantsPosition() && hasRead;
            if (fell && answer.getLogStartOffset() <= ask.fetchOffset()) {
                stage().oracle().onReaderOutOfRange(key, ask.fetchOffset(), lastEpoch, answer);
            }
            for (ByteBuffer batch : Batches.split(answer.getBatches().asReadOnlyByteBuffer())) {
                lastEpoch = RecordBatch.leaderEpoch(batch);
            }
        }

        void failed() {
            if (!done) {
                done = true;
                core.onFailed(world().nowMs());
                refresh();
            }
        }

        @Override
        public void respond(FetchResponse response) {
            SimBroker at = Objects.requireNonNull(broker);
            FetchedPartition answer = response.getPartitions(0);
            if (answer.getError() == ErrorCode.ERROR_CODE_UNSPECIFIED) {
                List<ByteBuffer> batches =
                        Batches.split(ByteBuffer.wrap(answer.getBatches().toByteArray()));
                stage().oracle().onServedToReader(at, key, ask.leaderEpoch(), batches);
            }
            call.toClient(SimConsumer.this, () -> onAnswer(answer));
            world().after(SEND_MICROS, at, World.TASK, () -> open.close());
        }

        @Override
        public void fail(String reason, Refusal refusal) {
            world().violated("contract", "a valid fetch failed as a whole: " + refusal.message());
        }
    }

    private static UUID idOf(ByteString bytes) {
        return Objects.requireNonNull(WireIds.fromWire(bytes));
    }
}
