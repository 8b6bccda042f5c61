// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.request.ImportRequests;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.Tables;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.BatchSubset;
import io.tidemark.record.CompactedBatches;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordView;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ImportRequest;
import io.tidemark.v1.ImportResponse;
import io.tidemark.v1.LogFork;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ProduceResponse;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The producer state that a mirror's batches leave in a promoted partition. */
class CopiedProducersTest {
    private static final String OWNER = MirrorLinks.owner("dr");

    /** More than half of the 20,971 producers that fit into a quarter of the heap. */
    private static final int TOO_MANY = 11_000;

    private final SteppedBroker broker;
    private int endOffset;
    private long index = 20;

    CopiedProducersTest(@TempDir Path directory) throws IOException {
        broker =
                new SteppedBroker(directory, new MemoryLimits(16 << 20, 16 << 20), (context, permission, name) -> true);
        enter(
                1,
                TopicStatus.newBuilder().setState(TopicState.TOPIC_STATE_MIRROR).setOwner(OWNER));
    }

    @AfterEach
    void stop() throws IOException {
        broker.close();
    }

    @Test
    void onlyTheSameRecordsCountAsARetry() {
        copyNewProducers(1);
        promote();

        assertThat(write(0, 0, "other").getError()).isEqualTo(ErrorCode.ERROR_CODE_OUT_OF_ORDER_SEQUENCE);
        ProduceResponse retry = write(0, 0, "copied");
        assertThat(retry.getError()).isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
        assertThat(retry.getBaseOffset()).isZero();
    }

    @Test
    void aRetryIsNotStoredTwiceIfTheSourceCompactedItsBatchBeforeTheCopy() {
        BatchBuilder builder = new BatchBuilder(Compression.NONE);
        builder.producer(0, (short) 0, 0);
        builder.append(1, new byte[] {1}, new byte[1], List.of());
        builder.append(1, new byte[] {2}, new byte[1], List.of());
        ByteBuffer thinned = builder.build(0, -1);
        ByteBuffer emptied = batch(2, 1, 0, "superseded").asReadOnlyByteBuffer();
        RecordView first = BatchRecords.of(thinned).iterator().next();
        copy(List.of(
                ByteString.copyFrom(BatchSubset.of(thinned, List.of(first), -1)),
                ByteString.copyFrom(BatchSubset.of(emptied, List.of(), -1))));
        endOffset = 3;
        promote();

        assertThat(write(ByteString.copyFrom(thinned)).getError()).isEqualTo(ErrorCode.ERROR_CODE_DUPLICATE_SEQUENCE);
        assertThat(write(1, 0, "superseded").getError()).isEqualTo(ErrorCode.ERROR_CODE_DUPLICATE_SEQUENCE);
        assertThat(write(1, 1, "next").getBaseOffset()).isEqualTo(3);
    }

    @Test
    void aRetryIsRefusedIfTheSourceCompactedEvenItsHeader() {
        copy(List.of(batch(2, 0, 2, "last")));
        endOffset = 3;
        promote();

        for (int sequence = 0; sequence < 2; sequence++) {
            assertThat(write(0, sequence, "superseded").getError())
                    .isEqualTo(ErrorCode.ERROR_CODE_INVALID_PRODUCER_ID_MAPPING);
        }
        assertThat(write(0, 2, "last").getDuplicate()).isTrue();
        assertThat(write(0, 3, "next").getBaseOffset()).isEqualTo(3);
    }

    @Test
    void aRetryIsNotStoredTwiceIfItsTombstoneHasExpired() {
        ByteBuffer deletion = batch(1, 0, 1, "deletion").asReadOnlyByteBuffer();
        copy(List.of(
                batch(0, 0, 0, "copied"),
                ByteString.copyFrom(BatchSubset.of(deletion, List.of(), CompactedBatches.TOMBSTONES_EXPIRED))));
        promote();

        assertThat(write(0, 1, "deletion").getError()).isEqualTo(ErrorCode.ERROR_CODE_DUPLICATE_SEQUENCE);
    }

    @Test
    void aRetryIsStoredOnceIfItsBatchWasCopiedBeforeCopiesHadProducerState() {
        importWithoutProducerState();
        copyNewProducers(2);
        promote();

        assertThat(write(1, 0, "copied").getBaseOffset()).isEqualTo(1);
        assertThat(write(2, 0, "new").getBaseOffset()).isEqualTo(2);
    }

    @Test
    void aRetryOfABatchWithoutProducerStateIsRefusedOnceTooManyProducersHaveFollowed() {
        copyBelowLevel11(100);

        assertThat(write(0, 0, "copied").getError()).isEqualTo(ErrorCode.ERROR_CODE_INVALID_PRODUCER_ID_MAPPING);
        assertThat(write(99, 0, "copied").getBaseOffset()).isEqualTo(99);
        assertThat(write(5_000, 0, "new").getBaseOffset()).isEqualTo(100);
    }

    /** A restore leaves the log that a mirror did below feature level 11. */
    private void importWithoutProducerState() {
        enter(
                1,
                TopicStatus.newBuilder()
                        .setState(TopicState.TOPIC_STATE_RESTORING)
                        .setOwner(OWNER));
    }

    private void copyBelowLevel11(int producers) {
        importWithoutProducerState();
        copyNewProducers(producers);
        enter(2, TopicStatus.newBuilder().addForkOffsets(endOffset));
    }

    @Test
    void theSourcesProducersLeaveRoomForThoseThatStartAfterAFailover() {
        while (endOffset < TOO_MANY) {
            // Single batches fill the last of the room.
            copyNewProducers(endOffset < 10_400 ? 200 : 1);
        }
        promote();

        for (int started = 0; started < 1_000; started++) {
            assertThat(write(TOO_MANY + started, 0, "new").getError()).isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
        }
    }

    @Test
    void noRetryIsStoredTwiceHoweverManyProducersWereCopied() {
        while (endOffset < TOO_MANY) {
            copyNewProducers(1_000);
        }
        promote();

        for (int recent = TOO_MANY - 7_000; recent < TOO_MANY; recent += 333) {
            assertThat(write(recent, 0, "copied").getBaseOffset()).isEqualTo(recent);
        }
        for (int old = 0; old < 3_000; old += 333) {
            ProduceResponse retry = write(old, 0, "copied");
            assertThat(retry.getError()).isEqualTo(ErrorCode.ERROR_CODE_INVALID_PRODUCER_ID_MAPPING);
            assertThat(retry.getErrorMessage()).contains("continue with a new producer");
        }
        assertThat(write(TOO_MANY, 0, "new").getBaseOffset()).isEqualTo(TOO_MANY);
    }

    @Test
    void aProducerThatKeepsWritingOutlastsAStreamOfShortLivedOnes() {
        int sequence = 0;
        while (endOffset < 3 * TOO_MANY) {
            copy(List.of(batch(endOffset, 0, sequence++, "steady")));
            copyNewProducers(3_000);
        }
        promote();

        assertThat(write(0, sequence - 1, "steady").getDuplicate()).isTrue();
        assertThat(write(0, sequence, "next").getBaseOffset()).isEqualTo(endOffset);
    }

    private void enter(int leaderEpoch, TopicStatus.Builder status) {
        ClusterImage image = TestCluster.image(
                ++index,
                TestCluster.topic(TestCluster.partition(1, leaderEpoch, leaderEpoch, List.of(1)))
                        .withStatus(status.build()));
        broker.apply(new ClusterImage(
                index,
                "test",
                image.brokers(),
                image.topics(),
                image.topicIds(),
                image.clusterConfigs(),
                0,
                FeatureLevel.LATEST,
                Tables.EMPTY));
    }

    private void promote() {
        enter(
                2,
                TopicStatus.newBuilder()
                        .addForkOffsets(endOffset)
                        .addForks(LogFork.newBuilder().setLeaderEpoch(2).addOffsets(endOffset)));
    }

    /** Each batch has one record, and its offset as the producer id. */
    private void copyNewProducers(int count) {
        List<ByteString> batches = new ArrayList<>();
        for (long offset = endOffset; offset < endOffset + count; offset++) {
            batches.add(batch(offset, offset, 0, "copied"));
        }
        copy(batches);
    }

    private void copy(List<ByteString> batches) {
        ImportResponse response = send(request(batches));
        assertThat(response.getError()).isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
        endOffset += batches.size();
    }

    private ImportRequest.Builder request(List<ByteString> batches) {
        return ImportRequest.newBuilder()
                .setTopicId(Uuids.toBytes(SteppedBroker.TOPIC_ID))
                .setOwner(OWNER)
                .setExpectedEndOffset(endOffset)
                .setBatches(ByteString.copyFrom(ByteString.copyFrom(batches).toByteArray()));
    }

    private ImportResponse send(ImportRequest.Builder request) {
        List<ImportResponse> responses = new ArrayList<>();
        new ImportRequests(broker.path()).importBatches(RequestContext.LOCAL, request.build(), responses::add);
        broker.run();
        return responses.get(0);
    }

    private ProduceResponse write(long producerId, int sequence, String value) {
        return write(batch(0, producerId, sequence, value));
    }

    private ProduceResponse write(ByteString batch) {
        ProduceRequest request = SteppedBroker.write(0, Compression.NONE, 1, 1).toBuilder()
                .setBatch(batch)
                .build();
        List<ProduceResponse> responses = new ArrayList<>();
        broker.writes().produce(RequestContext.LOCAL, request, () -> {}, responses::add);
        while (responses.isEmpty() && !Thread.currentThread().isInterrupted()) {
            broker.run();
        }
        return responses.get(0);
    }

    private static ByteString batch(long offset, long producerId, int sequence, String value) {
        BatchBuilder batch = new BatchBuilder(Compression.NONE);
        batch.producer(producerId, (short) 0, sequence);
        batch.append(1, null, ByteString.copyFromUtf8(value).toByteArray(), List.of());
        return ByteString.copyFrom(batch.build(offset, -1));
    }
}
