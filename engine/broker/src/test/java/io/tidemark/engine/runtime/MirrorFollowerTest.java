// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.replication.FetchReply;
import io.tidemark.engine.request.FetchRequests;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.Responder;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.control.ClusterController;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ClusterImages;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Tables;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.Batches;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchPartition;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.MirrorPartitionRecord;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pcollections.TreePMap;

/** Records can reach a follower of a mirror before the metadata that withholds them. */
class MirrorFollowerTest {
    private static final PartitionKey KEY = new PartitionKey(SteppedBroker.TOPIC_ID, 0);
    private static final String RACK = "near";

    private final SteppedBroker broker;

    MirrorFollowerTest(@TempDir Path directory) throws IOException {
        broker =
                new SteppedBroker(directory, new MemoryLimits(96 << 20, 64 << 20), (context, permission, name) -> true);
        broker.apply(asFollower());
        replicate(0, CommitTimes.NONE);
        replicate(1, 1_000);
    }

    @AfterEach
    void stop() throws IOException {
        broker.close();
    }

    @Test
    void aFollowerWithholdsATransactionBeforeItLearnsOfTheCut() {
        assertThat(readableOffsets()).containsExactly(0L);

        store(MirrorPartitionRecord.newBuilder().setEndOffset(1));
        assertThat(readableOffsets()).containsExactly(0L);

        store(MirrorPartitionRecord.newBuilder().setEndOffset(2).setCutFromOffset(1));
        assertThat(readableOffsets()).containsExactly(0L);
    }

    @Test
    void itServesWhatTheLeaderHasCopiedWithoutACut() {
        store(MirrorPartitionRecord.newBuilder().setEndOffset(2));

        assertThat(readableOffsets()).containsExactly(0L, 1L);
    }

    private static ClusterImage asFollower() {
        TopicStatus status = TopicStatus.newBuilder()
                .setState(TopicState.TOPIC_STATE_MIRROR)
                .setOwner(MirrorLinks.owner("dr"))
                .build();
        ClusterImage image = TestCluster.image(
                21,
                TestCluster.topic(TestCluster.partition(2, 1, 1, List.of(2, 1))).withStatus(status));
        BrokerImage self = TestCluster.broker(1, false, RACK);
        return new ClusterImage(
                image.index(),
                image.clusterId(),
                image.brokers().plus(1, self),
                image.topics(),
                image.topicIds(),
                TreePMap.empty(),
                0,
                image.featureLevel(),
                Tables.EMPTY);
    }

    private void store(MirrorPartitionRecord.Builder row) {
        ClusterImage image = broker.path().image().get();
        var command = new TopicStateCommands.PutPartitions(List.of(
                row.setTopicId(Uuids.toBytes(KEY.topicId())).setLeaderEpoch(1).build()));
        var decision = ClusterController.decide(image, command, new CommandContext(image.index() + 1, 0, 0, 0));
        broker.apply(ClusterImages.apply(image, Objects.requireNonNull(decision.delta())));
    }

    private void replicate(long offset, long commitMs) {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        builder.append(1_000, null, new byte[1], List.of());
        ByteBuffer batch = builder.build(offset, 1);
        if (commitMs != CommitTimes.NONE) {
            RecordBatch.setProducer(batch, 7, (short) 0, 0);
            CommitTimes.stamp(batch, commitMs);
        }
        long fetchId = broker.sender.lastFetch().fetch().fetchId();
        broker.sender
                .lastListener()
                .onReply(
                        KEY,
                        new FetchReply(
                                fetchId, null, 1, offset + 1, 0, offset + 1, null, List.of(), batch, List.of(), 0));
        broker.run();
    }

    private List<Long> readableOffsets() {
        CompletableFuture<FetchResponse> response = new CompletableFuture<>();
        FetchRequest request = FetchRequest.newBuilder()
                .setRack(RACK)
                .addPartitions(FetchPartition.newBuilder().setTopic("orders"))
                .build();
        FetchRequests.Fetch fetch = new FetchRequests(broker.path())
                .fetch(RequestContext.LOCAL, request, new Responder<>() {
                    @Override
                    public void respond(FetchResponse answer) {
                        response.complete(answer);
                    }

                    @Override
                    public void fail(String reason, Refusal refusal) {
                        response.completeExceptionally(new AssertionError(refusal));
                    }
                });
        while (!response.isDone() && !Thread.currentThread().isInterrupted()) {
            broker.run();
        }
        fetch.close();
        FetchedPartition read = response.join().getPartitions(0);
        assertThat(read.getError()).isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
        List<Long> offsets = Batches.split(ByteBuffer.wrap(read.getBatches().toByteArray())).stream()
                .map(RecordBatch::baseOffset)
                .toList();
        assertThat(List.of(read.getHighWatermark(), read.getLastStableOffset())).containsOnly((long) offsets.size());
        return offsets;
    }
}
