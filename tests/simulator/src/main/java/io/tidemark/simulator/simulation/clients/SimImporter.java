// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.clients;

import com.google.protobuf.ByteString;
import io.tidemark.engine.request.WireIds;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.record.RecordBatch;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimConnection;
import io.tidemark.simulator.simulation.cluster.SimRequests;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ImportRequest;
import io.tidemark.v1.ImportResponse;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Imports {@link ImportSource} into a mirror topic over connections that repeat and reorder, while the topic alternates between
 * MIRROR and PROMOTING. It keeps importing in both states, as a copier with stale metadata would.
 */
public final class SimImporter extends SimClient {
    public static final String TOPIC = "imported";

    private static final String OWNER = "simulation";
    private static final int TIMEOUT_MS = 1_500;

    private final PartitionKey key;
    /** The highest acknowledged end, by the leader epoch that the importer knew. */
    private final Map<Integer, Long> acknowledgedByEpoch = new TreeMap<>();

    private long nextOffset;
    private long acknowledgedEnd;
    private long nextChangeMs = 700;
    private int sealedEpoch = -1;
    private long sealedEnd;

    public SimImporter(Stage stage, int node) {
        super(stage, node);
        this.key = new PartitionKey(prng().uuid(), 0);
        step();
    }

    /** Describes what has not converged yet; null if everything has. */
    public @Nullable String missing() {
        PartitionImage now = stage().quorum().image().partition(key);
        return (now != null && now.leaderEpoch() == sealedEpoch)
                        || stage().oracle().isBeyondBudget(key)
                ? null
                : "the end of the imported topic is not sealed: " + now;
    }

    private void step() {
        world().after(prng().between(20_000, 120_000), this, World.CLIENT, () -> {
            refreshWhenOld();
            changeState();
            check();
            PartitionImage known = view().partition(key);
            if (known == null || !known.hasLeader()) {
                refresh();
            } else if (prng().chance(0.2)) {
                askSealedEnd(known);
            } else if (prng().chance(0.05)) {
                produce(known);
            } else {
                send(known, false);
                send(known, true);
            }
            step();
        });
    }

    private void changeState() {
        SimBroker broker = prng().pick(stage().machines()).broker();
        if (broker == null || world().nowMs() < nextChangeMs) {
            return;
        }
        boolean seal = world().nowMs() > stage().config().faultsMs() || prng().chance(0.3);
        nextChangeMs = world().nowMs() + prng().between(200, 2_500);
        TopicAlteration change = TopicAlteration.newBuilder()
                .setTopicId(WireIds.toWire(key.topicId()))
                .setState(seal ? TopicState.TOPIC_STATE_PROMOTING : TopicState.TOPIC_STATE_MIRROR)
                .build();
        var unused = broker.metadata()
                .submit(
                        stage().quorum().image().partition(key) == null
                                ? creation()
                                : new TopicStateCommands.Alter(List.of(change)),
                        TIMEOUT_MS);
    }

    private ClusterCommand creation() {
        SortedMap<String, String> configs = new TreeMap<>(Map.of(
                "cleanup.policy",
                "delete",
                "min.insync.replicas",
                Integer.toString(stage().config().minIsr()),
                "durability",
                stage().config().flushed() ? "flushed" : "replicated"));
        return new TopicStateCommands.Create(
                new ClusterCommand.CreateTopic(TOPIC, key.topicId(), 1, 3, configs, List.of()),
                TopicStatus.newBuilder()
                        .setState(TopicState.TOPIC_STATE_MIRROR)
                        .setOwner(OWNER)
                        .build(),
                0);
    }

    private void send(PartitionImage known, boolean pipelined) {
        ImportRequest.Builder request = ImportRequest.newBuilder()
                .setTopicId(WireIds.toWire(key.topicId()))
                .setOwner(OWNER)
                .setExpectedEndOffset(nextOffset)
                .setPipelined(pipelined)
                .setTimeoutMs(TIMEOUT_MS);
        if (prng().chance(0.7)) {
            request.setLeaderEpoch(known.leaderEpoch());
        }
        if (prng().chance(0.05)) {
            request.setLogStartOffset(
                    Math.min(nextOffset, acknowledgedEnd) / 2 / ImportSource.STRIDE * ImportSource.STRIDE);
        }
        for (int left = prng().below(3); left > 0; left--) {
            ByteBuffer batch = ImportSource.batchAt(nextOffset);
            request.addArrivalTimesMs(ImportSource.arrivalMs(nextOffset));
            nextOffset = RecordBatch.endOffset(batch);
            request.setBatches(request.getBatches().concat(ByteString.copyFrom(batch)));
        }
        request.setCompleteUntilMs(ImportSource.arrivalMs(nextOffset) - 1);
        SimConnection call = open(known);
        call.toServer(target -> ((SimBroker) target)
                .requests()
                .imports()
                .importBatches(
                        SimRequests.from(node()),
                        request.clone()
                                .setBatches(
                                        ByteString.copyFrom(request.getBatches().toByteArray()))
                                .build(),
                        response -> reply(
                                call,
                                response.getError(),
                                () -> onImported(known, request.getLogStartOffset(), response))));
    }

    private void onImported(PartitionImage known, long logStartOffset, ImportResponse response) {
        if (response.getError() == ErrorCode.ERROR_CODE_UNEXPECTED_LOG_END) {
            nextOffset = response.getEndOffset();
        } else if (response.getError() == ErrorCode.ERROR_CODE_UNSPECIFIED) {
            world().reached("import committed");
            acknowledgedEnd = Math.max(acknowledgedEnd, response.getEndOffset());
            acknowledgedByEpoch.merge(known.leaderEpoch(), response.getEndOffset(), Math::max);
            if (response.getLogStartOffset() < logStartOffset) {
                world().violated("an import raises the log start", logStartOffset + " but " + response);
            }
        }
    }

    private void askSealedEnd(PartitionImage known) {
        SimConnection call = open(known);
        call.toServer(target -> {
            var unused = ((SimBroker) target)
                    .requests()
                    .imports()
                    .sealedEnd(key, known.leaderEpoch(), TIMEOUT_MS)
                    .thenAccept(response ->
                            reply(call, response.getError(), () -> onSealed(known.leaderEpoch(), response)));
        });
    }

    private void onSealed(int leaderEpoch, ImportResponse response) {
        if (response.getError() == ErrorCode.ERROR_CODE_UNSPECIFIED && leaderEpoch > sealedEpoch) {
            world().reached("end sealed");
            check();
            sealedEpoch = leaderEpoch;
            sealedEnd = response.getEndOffset();
        }
    }

    private void produce(PartitionImage known) {
        SimConnection call = open(known);
        var request = io.tidemark.v1.ProduceRequest.newBuilder()
                .setTopic(TOPIC)
                .setBatch(ByteString.copyFrom(ImportSource.batchAt(0)))
                .build();
        call.toServer(target -> ((SimBroker) target)
                .requests()
                .produce()
                .produce(
                        SimRequests.from(node()),
                        request,
                        () -> {},
                        response -> reply(call, response.getError(), () -> {
                            if (response.getError() == ErrorCode.ERROR_CODE_UNSPECIFIED) {
                                world().violated("a mirror refuses producers", response.toString());
                            }
                        })));
    }

    private SimConnection open(PartitionImage known) {
        SimConnection call = new SimConnection(stage().network(), node(), known.leader(), true);
        call.onBroken(this, this::refresh);
        return call;
    }

    private void reply(SimConnection call, ErrorCode error, Runnable handler) {
        call.toClient(this, () -> {
            call.close();
            if (error != ErrorCode.ERROR_CODE_UNSPECIFIED) {
                world().reached("error " + SimRequests.nameOf(error));
                refresh();
            }
            handler.run();
        });
    }

    private void check() {
        long committed = stage().oracle().truth(key).highWatermark();
        acknowledgedByEpoch.forEach((leaderEpoch, endOffset) -> {
            if (endOffset > committed && endOffset <= stage().keptEndOffset(key, leaderEpoch)) {
                world().violated("an acknowledged import is committed", endOffset + " above " + committed);
            }
        });
        boolean isFinal = sealedEpoch >= 0 && stage().keptEndOffset(key, sealedEpoch) == Long.MAX_VALUE;
        if (isFinal && committed != sealedEnd && !wasReopened()) {
            world().violated("a sealed end is final", sealedEnd + " in epoch " + sealedEpoch + ", now " + committed);
        }
    }

    private boolean wasReopened() {
        for (long index = stage().quorum().image().index(); ; index--) {
            TopicImage then = stage().quorum().imageAt(index).topics().get(key.topicId());
            if (then == null || then.partitions().get(0).leaderEpoch() <= sealedEpoch) {
                return false;
            }
            if (then.state() == TopicState.TOPIC_STATE_MIRROR) {
                return true;
            }
        }
    }
}
