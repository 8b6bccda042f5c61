// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.replication.OffsetInput;
import io.tidemark.engine.runtime.SteppedBroker;
import io.tidemark.metadata.image.ControllerTerms;
import io.tidemark.metadata.image.TableChanges;
import io.tidemark.record.BatchBuilder;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.Batches;
import io.tidemark.record.Compression;
import io.tidemark.record.Crc;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordView;
import io.tidemark.v1.ControllerTerm;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.ListedOffset;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.Record;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RetractedReadsTest {
    private final SteppedBroker broker;
    private final FetchRequests requests;
    private final List<FetchRequests.Fetch> fetches = new ArrayList<>();

    RetractedReadsTest(@TempDir Path directory) throws IOException {
        broker =
                new SteppedBroker(directory, new MemoryLimits(96 << 20, 64 << 20), (context, permission, name) -> true);
        requests = new FetchRequests(broker.path());
    }

    @AfterEach
    void returnsAllMemory() throws IOException {
        fetches.forEach(FetchRequests.Fetch::close);
        broker.close();
    }

    private final class Outcome<T> implements Responder<T> {
        volatile @Nullable T response;

        @Override
        public void respond(T answer) {
            response = answer;
        }

        @Override
        public void fail(String reason, Refusal refused) {
            throw new AssertionError(refused.message());
        }

        T await() {
            do {
                broker.run();
            } while (response == null && !Thread.currentThread().isInterrupted());
            return Objects.requireNonNull(response);
        }
    }

    /** Each record's value is its timestamp. */
    private void write(Compression codec, long... timestampsMs) {
        BatchBuilder batch = new BatchBuilder(codec);
        Arrays.stream(timestampsMs)
                .forEach(timeMs -> batch.append(
                        timeMs, null, ByteBuffer.allocate(8).putLong(timeMs).array(), List.of()));
        assertThat(broker.produce(ProduceRequest.newBuilder()
                        .setTopic("orders")
                        .setBatch(ByteString.copyFrom(batch.build(0, 0)))
                        .build()))
                .isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
    }

    /** Takes the start and the end of each span of partition 0. */
    private static Retraction.Builder row(long... bounds) {
        Retraction.Builder row = Retraction.newBuilder().setId("a").setTopicId(WireIds.toWire(SteppedBroker.TOPIC_ID));
        for (int i = 0; i < bounds.length; i += 2) {
            row.addSpans(RetractedSpan.newBuilder()
                    .setStartOffset(bounds[i])
                    .setEndOffset(bounds[i + 1])
                    .setArrivedUntilMs(Long.MAX_VALUE));
        }
        return row;
    }

    private static FetchRequest.Builder request(long offset) {
        FetchRequest.Builder request = FetchRequest.newBuilder();
        request.addPartitionsBuilder().setTopic("orders").setFetchOffset(offset);
        return request;
    }

    private Outcome<FetchResponse> start(FetchRequest.Builder request) {
        Outcome<FetchResponse> outcome = new Outcome<>();
        fetches.add(requests.fetch(SteppedBroker.peer("a"), request.build(), outcome));
        broker.run();
        return outcome;
    }

    private FetchedPartition fetch(FetchRequest.Builder request) {
        FetchedPartition result = start(request).await().getPartitions(0);
        fetches.remove(fetches.size() - 1).close();
        return result;
    }

    private static List<ByteBuffer> batches(FetchedPartition result) {
        return Batches.split(result.getBatches().asReadOnlyByteBuffer());
    }

    private static List<String> shapes(FetchedPartition result) {
        assertThat(batches(result)).allMatch(Crc::matches);
        return batches(result).stream()
                .map(batch -> RecordBatch.baseOffset(batch) + "-" + RecordBatch.endOffset(batch) + ":"
                        + RecordBatch.count(batch))
                .toList();
    }

    private static List<Long> offsets(FetchedPartition result) {
        List<Long> offsets = new ArrayList<>();
        batches(result).forEach(batch -> BatchRecords.of(batch).forEach(record -> offsets.add(record.offset())));
        return offsets;
    }

    private long lookUp(OffsetInput.Spec spec, long timestampMs) {
        Outcome<List<ListedOffset>> outcome = new Outcome<>();
        OffsetQuery query = new OffsetQuery(
                new PartitionRef("orders", ByteString.EMPTY, 0), spec, timestampMs, OptionalInt.empty(), false);
        new OffsetRequests(broker.path()).lookUp(RequestContext.LOCAL, List.of(query), outcome);
        return outcome.await().get(0).getOffset();
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void hiddenOffsetsBecomePlaceholdersAndEveryOtherRecordStays(Compression codec) {
        write(codec, 100, 101, 102, 103, 104);
        write(codec, 105, 106);
        write(codec, 107, 108, 109);
        broker.put(row(1, 2, 4, 8, 9, 10).build());

        FetchedPartition result = fetch(request(0));

        assertThat(shapes(result)).containsExactly("0-4:3", "4-5:0", "5-7:0", "7-9:1", "9-10:0");
        Outcome<FetchResponse> shared = new Outcome<>();
        fetches.add(requests.poll(SteppedBroker.peer("a"), request(0).build(), shared));
        assertThat(shapes(shared.await().getPartitions(0)))
                .as("a share group gets no holes")
                .containsExactly("0-1:1", "1-2:0", "2-4:2", "4-5:0", "5-7:0", "7-8:0", "8-9:1", "9-10:0");
        for (ByteBuffer batch : batches(result)) {
            for (RecordView record : BatchRecords.of(batch)) {
                assertThat(Objects.requireNonNull(record.value()).getLong())
                        .isEqualTo(record.timestampMs())
                        .isEqualTo(100 + record.offset());
            }
        }
        FetchedPartition decoded = fetch(request(0).setDecodeRecords(true));
        assertThat(decoded.getRecordsList()).extracting(Record::getOffset).containsExactly(0L, 2L, 3L, 8L);
        assertThat(decoded.getNextOffset()).isEqualTo(10);
        assertThat(offsets(fetch(request(3).setRawBatches(true)))).containsExactly(3L, 8L);
    }

    @Test
    void aTransferAndAReinstatementGetTheStoredBytes() {
        write(Compression.GZIP, 100, 101, 102);
        ByteString stored = fetch(request(0)).getBatches();

        broker.put(row(1, 2).build());
        assertThat(fetch(request(0).setTransfer(true).setKnowsRetractions(true)).getBatches())
                .isEqualTo(stored);

        broker.put(row(1, 2).setReinstated(true).build());
        assertThat(fetch(request(0)).getBatches()).isEqualTo(stored);
    }

    @Test
    void anOldBackupToolIsRefusedWhileARetractionIsInForce() {
        write(Compression.NONE, 100, 101);
        Retraction.Builder row = row(1, 2);
        FetchRequest.Builder backup = request(0).setTransfer(true);
        assertThat(fetch(backup).getBatches()).isNotEmpty();

        broker.put(row.build());
        assertThat(fetch(backup).getError()).isEqualTo(ErrorCode.ERROR_CODE_NOT_AUTHORIZED);
        assertThat(fetch(backup).getErrorMessage()).contains("upgrade the tool");

        broker.put(row.setReinstated(true).build());
        assertThat(fetch(backup).getBatches()).isNotEmpty();
    }

    /** The fetch of a mirror that cannot handle bitmaps and has no position. */
    private FetchRequest.Builder copy(long offset) {
        ControllerTerm term =
                ControllerTerm.newBuilder().setId(7).setStartedMs(1).build();
        broker.apply(TableChanges.NONE.put(ControllerTerms.TABLE, term));
        FetchRequest.Builder request = request(offset).setTransfer(true);
        request.getPartitionsBuilder(0).clearTopic().setTopicId(WireIds.toWire(SteppedBroker.TOPIC_ID));
        return request;
    }

    @Test
    void aMirrorThatNeverReturnsItsPositionGetsNoRecordAndIsRefused() {
        write(Compression.NONE, 100, 101);

        List<FetchedPartition> results =
                LongStream.range(0, 100).mapToObj(unused -> fetch(copy(0))).toList();

        assertThat(results).allMatch(result -> result.getBatches().isEmpty());
        assertThat(results.get(10).getErrorMessage()).contains("older than 0.5.0", "upgrade");
        assertThat(results.subList(10, 100))
                .as("a newer mirror that has lost the first responses gets the position again")
                .anyMatch(result -> result.getTransfer().hasPosition());
    }

    @Test
    void aMirrorWhoseFirstFetchesFailStillGetsThePosition() {
        write(Compression.NONE, 100, 101);
        FetchRequest.Builder early = copy(0);
        early.getPartitionsBuilder(0).setCurrentLeaderEpoch(99);
        for (int attempt = 0; attempt < 5; attempt++) {
            assertThat(fetch(early).getError()).isEqualTo(ErrorCode.ERROR_CODE_UNKNOWN_LEADER_EPOCH);
        }

        assertThat(fetch(copy(0)).getTransfer().hasPosition()).isTrue();
    }

    @Test
    void aMirrorThatReturnsItsPositionOrKnowsRetractionsIsServed() {
        write(Compression.NONE, 100, 101);
        FetchRequest.Builder second = copy(0);
        second.getPartitionsBuilder(0).setCopiedAt(fetch(copy(0)).getTransfer().getPosition());

        assertThat(offsets(fetch(second))).containsExactly(0L, 1L);
        assertThat(offsets(fetch(copy(0).setKnowsRetractions(true)))).containsExactly(0L, 1L);
    }

    @Test
    void aMirrorWithoutAPositionCanCompareItsLastBatchButGetsNoLaterOne() {
        write(Compression.NONE, 100, 101);
        write(Compression.NONE, 102);

        assertThat(offsets(fetch(copy(2)))).isEmpty();
        for (int probe = 0; probe < 10; probe++) {
            assertThat(offsets(fetch(copy(1)))).containsExactly(0L, 1L);
        }
    }

    @Test
    void anOldBackupToolCannotReadBackItsRestore() {
        TopicStatus restoring = TopicStatus.newBuilder()
                .setState(TopicState.TOPIC_STATE_RESTORING)
                .setOwner("restore:1")
                .build();
        broker.put(restoring);
        FetchRequest.Builder readBack = request(0).setTransfer(true);
        readBack.getPartitionsBuilder(0).setOwner("restore:1");

        assertThat(fetch(readBack).getErrorMessage()).contains("older than 0.5.0", "upgrade the tool");
        assertThat(fetch(readBack.setKnowsRetractions(true)).getError()).isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
    }

    @Test
    void aSpanSparesOtherProducersAndLaterArrivals() {
        write(Compression.NONE, 100);
        write(Compression.NONE, 101);
        write(Compression.NONE, 102);
        Retraction.Builder row = row(0, 1, 1, 2, 2, 3);
        row.getSpansBuilder(0).setProducerId(7);
        row.getSpansBuilder(1).setProducerId(-1);
        row.getSpansBuilder(2).setArrivedUntilMs(-1);
        broker.put(row.build());

        assertThat(offsets(fetch(request(0)))).containsExactly(0L, 2L);
    }

    @Test
    void aParkedFetchAppliesARetractionThatCameWhileItWaited() {
        write(Compression.NONE, 100, 101);
        Outcome<FetchResponse> parked = start(request(0).setMinBytes(10_000).setMaxWaitMs(1_000));

        broker.put(row(0, 1).build());
        broker.advance(2_000);

        assertThat(offsets(parked.await().getPartitions(0))).containsExactly(1L);
    }

    @Test
    void aFetchReadsAgainIfARetractionArrivesBeforeItResponds() {
        write(Compression.NONE, 100, 101);
        List<Runnable> decoding = new ArrayList<>();
        DataPath path = broker.path();
        Outcome<FetchResponse> outcome = new Outcome<>();
        fetches.add(new FetchRequests(new DataPath(
                        path.directory(),
                        path.image(),
                        path.authorizer(),
                        path.memory(),
                        path.metrics(),
                        decoding::add,
                        ClientQuotas.none()))
                .fetch(RequestContext.LOCAL, request(0).setDecodeRecords(true).build(), outcome));
        broker.run();

        broker.put(row(0, 1).build());
        while (!decoding.isEmpty()) {
            decoding.remove(0).run();
            broker.run();
        }

        assertThat(outcome.await().getPartitions(0).getRecordsList())
                .extracting(Record::getOffset)
                .containsExactly(1L);
    }

    @Test
    void aBatchWithManyHolesArrivesInResponsesOfTheRequestedSize() {
        write(Compression.ZSTD, LongStream.range(0, 2_000).toArray());
        broker.put(row(LongStream.range(0, 2_000).toArray()).build());

        List<Long> seen = new ArrayList<>();
        for (long offset = 0; offset < 2_000; ) {
            FetchedPartition result = fetch(request(offset).setMaxBytes(20_000));
            assertThat(result.getBatches().size()).isBetween(1, 20_000);
            seen.addAll(offsets(result));
            offset = RecordBatch.endOffset(batches(result).get(batches(result).size() - 1));
        }

        assertThat(seen).hasSize(1_000).isSorted().allMatch(offset -> offset % 2 == 1);
    }

    @Test
    void oneSmallFetchCrossesALongSpanUnlessOtherRecordsHaveItsOffsets() {
        for (int batch = 0; batch < 40; batch++) {
            write(
                    Compression.NONE,
                    LongStream.range(100L * batch, 100L * batch + 100).toArray());
        }
        long untilMs = fetch(request(3_999).setTransfer(true)).getTransfer().getArrivalTimesMs(0);
        broker.advance(10);
        write(Compression.NONE, 4_000);
        Retraction.Builder row = row(0, 3_998);
        row.getSpansBuilder(0).setArrivedUntilMs(untilMs);

        broker.put(row.build());
        assertThat(offsets(fetch(request(0).setMaxBytes(1_000)))).containsExactly(3_998L, 3_999L);
        assertThat(lookUp(OffsetInput.Spec.TIMESTAMP, 0)).isEqualTo(3_998);

        write(Compression.NONE, 4_001);
        row.getSpansBuilder(0).setEndOffset(4_002);
        broker.put(row.build());
        assertThat(offsets(fetch(request(0)))).containsExactly(4_000L, 4_001L);

        row.getSpansBuilder(0).setEndOffset(3_998).setArrivedFromMs(untilMs + 1).setArrivedUntilMs(untilMs + 1);
        broker.put(row.build());
        assertThat(offsets(fetch(request(0)))).startsWith(0L, 1L);
    }

    @Test
    void aRewriteWaitsForMemory() {
        assertThat(broker.produce(SteppedBroker.write(0, Compression.GZIP, 2, 400_000)))
                .isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
        broker.put(row(1, 2).build());
        MemoryPool pool = broker.path().memory().fetch();
        MemoryPool.Lease other = pool.lease("other");
        assertThat(other.tryHold(pool.capacityBytes() - 100_000)).isTrue();

        Outcome<FetchResponse> waiting = start(request(0));
        assertThat(waiting.response).isNull();
        other.release();

        assertThat(offsets(waiting.await().getPartitions(0))).containsExactly(0L);
    }

    @Test
    void hiddenBytesCountTowardsTheQuota() {
        broker.fill(0, 1, 500_000);
        broker.put(row(0, 1).build());
        broker.limit(Principal.ANONYMOUS.name(), 10_000);

        FetchResponse response = start(request(0)).await();

        assertThat(response.getSerializedSize()).isLessThan(200);
        assertThat(response.getThrottleTimeMs()).isPositive();
    }

    @Test
    void lookUpsByTimeFindOnlyVisibleRecords() {
        write(Compression.NONE, 100, 500, 900, 200);
        write(Compression.LZ4, 950, 960);
        write(Compression.LZ4, 300, 600, 400);

        broker.put(row(2, 3, 4, 6).build());
        assertThat(lookUp(OffsetInput.Spec.TIMESTAMP, 400)).isEqualTo(1);
        assertThat(lookUp(OffsetInput.Spec.TIMESTAMP, 550)).isEqualTo(7);
        assertThat(lookUp(OffsetInput.Spec.TIMESTAMP, 700)).isEqualTo(-1);
        assertThat(lookUp(OffsetInput.Spec.MAX_TIMESTAMP, 0)).isEqualTo(7);

        broker.put(row(2, 3, 4, 6, 7, 8).build());
        assertThat(lookUp(OffsetInput.Spec.MAX_TIMESTAMP, 0)).isEqualTo(1);

        broker.put(row(0, 9).build());
        assertThat(lookUp(OffsetInput.Spec.MAX_TIMESTAMP, 0)).isEqualTo(-1);
        assertThat(lookUp(OffsetInput.Spec.LATEST, 0)).isEqualTo(9);
    }
}
