// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.ClientCall;
import io.grpc.Status;
import io.tidemark.engine.log.TestBatches;
import io.tidemark.engine.log.memory.MemoryLogStore;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.request.ProduceRequests;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchServiceGrpc;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ProduceResponse;
import io.tidemark.v1.ProduceServiceGrpc;
import io.tidemark.v1.ProduceStreamRequest;
import io.tidemark.v1.ProduceStreamResponse;
import io.tidemark.wire.ConnectionKind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProduceStreamTest extends ListenerFixture {
    private final List<ProduceStreamResponse> responses = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Status.Code> end = new CompletableFuture<>();
    private final ClientCall<ProduceStreamRequest, ProduceStreamResponse> stream;

    ProduceStreamTest(@TempDir Path directory) throws IOException {
        super(directory, new MemoryLimits(256 << 20, 256 << 20), new MemoryLogStore(System::currentTimeMillis, null));
        stream = start(connect(ConnectionKind.CLIENT), ProduceServiceGrpc.getProduceStreamMethod(), responses, end);
        stream.request(Integer.MAX_VALUE);
    }

    private static ProduceRequest write(int seed, int valueBytes) {
        return ProduceRequest.newBuilder()
                .setTopic("orders")
                .setBatch(ByteString.copyFrom(TestBatches.batch(0, 1, seed, 1000, valueBytes)))
                .build();
    }

    private static ProduceRequest corrupt(ProduceRequest write) {
        ByteBuffer batch = ByteBuffer.wrap(write.getBatch().toByteArray());
        batch.put(100, (byte) ~batch.get(100));
        return write.toBuilder().setBatch(ByteString.copyFrom(batch)).build();
    }

    private void send(long sequence, List<ProduceRequest> writes) {
        stream.sendMessage(ProduceStreamRequest.newBuilder()
                .setSequence(sequence)
                .addAllWrites(writes)
                .build());
    }

    private SortedMap<Long, ProduceResponse> outcomesAtTheEnd() {
        stream.halfClose();
        assertThat(result(end)).isEqualTo(Status.Code.OK);
        SortedMap<Long, ProduceResponse> outcomes = new TreeMap<>();
        for (ProduceStreamResponse response : responses) {
            assertThat(outcomes.put(response.getSequence(), response.getProduce()))
                    .isNull();
            response.getMoreList().forEach(next -> assertThat(outcomes.put(next.getSequence(), next.getProduce()))
                    .isNull());
        }
        return outcomes;
    }

    private FetchedPartition read(long offset) {
        FetchRequest.Builder fetch = FetchRequest.newBuilder();
        fetch.addPartitionsBuilder().setTopic("orders").setFetchOffset(offset).setMaxBytes(1);
        return result(FetchServiceGrpc.newFutureStub(connect(ConnectionKind.CLIENT))
                        .fetch(fetch.build()))
                .getPartitions(0);
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 20_000, 200_000})
    void theWritesOfAMessageAreStoredInOrderAndFailIndependently(int valueBytes) {
        ProduceRequest.Builder plain = ProduceRequest.newBuilder().setTopic("orders");
        plain.addRecordsBuilder().setValue(ByteString.copyFromUtf8("plain"));
        List<ProduceRequest> writes = List.of(
                write(0, valueBytes),
                corrupt(write(1, valueBytes)),
                plain.build(),
                write(2, 200),
                write(3, valueBytes).toBuilder().setPartition(99).build(),
                write(4, valueBytes));

        send(10, writes);

        SortedMap<Long, ProduceResponse> outcomes = outcomesAtTheEnd();
        List<ProduceResponse> inOrder = List.copyOf(outcomes.values());
        assertThat(outcomes.keySet()).containsExactly(10L, 11L, 12L, 13L, 14L, 15L);
        assertThat(outcomes.values()).map(ProduceResponse::getBaseOffset).containsExactly(0L, -1L, 1L, 2L, -1L, 3L);
        assertThat(inOrder.get(1).getError()).isEqualTo(ErrorCode.ERROR_CODE_CORRUPT_BATCH);
        for (int i : List.of(0, 3, 5)) {
            ByteString stored = read(inOrder.get(i).getBaseOffset()).getBatches();
            assertThat(stored.substring(RecordBatch.CRC_COVERAGE_START).toByteArray())
                    .isEqualTo(writes.get(i)
                            .getBatch()
                            .substring(RecordBatch.CRC_COVERAGE_START)
                            .toByteArray());
        }
        await(() -> memory.produce().usedBytes() == 0);
    }

    @Test
    void eachWriteIsChargedForItsOwnBatchOnly() {
        List<ProduceRequest> writes = new ArrayList<>();
        IntStream.range(0, ProduceStream.WRITES_MAX).forEach(i -> writes.add(write(i, 500)));
        long leastBytes = ProduceStream.WRITES_MAX
                * (writes.get(0).getBatch().size() + (long) ProduceRequests.WRITE_OVERHEAD_BYTES);

        send(0, writes);

        // The shard does not run meanwhile.
        Awaitility.await().until(() -> memory.produce().usedBytes() >= leastBytes);
        assertThat(memory.produce().usedBytes()).isLessThan(2 * leastBytes);
        assertThat(outcomesAtTheEnd()).hasSize(ProduceStream.WRITES_MAX);
    }

    @Test
    void outcomesThatAreReadyTogetherShareAResponse() {
        // The network thread refuses these itself, before it can send anything.
        send(0, Collections.nCopies(10, corrupt(write(0, 200))));

        assertThat(outcomesAtTheEnd()).hasSize(10);
        assertThat(responses).hasSize(1);
    }

    @Test
    void aBurstOfRefusedWritesIsNotReadAheadOfItsOutcomes() {
        var unread = start(
                connect(ConnectionKind.CLIENT),
                ProduceServiceGrpc.getProduceStreamMethod(),
                new ArrayList<>(),
                new CompletableFuture<>());
        // The last write of each message is appended, which shows how far the node has read.
        ProduceStreamRequest message = ProduceStreamRequest.newBuilder()
                .addAllWrites(Collections.nCopies(ProduceStream.WRITES_MAX - 1, ProduceRequest.getDefaultInstance()))
                .addWrites(write(0, 1))
                .build();

        IntStream.range(0, 200).forEach(i -> unread.sendMessage(message));

        await(() -> memory.receive().usedBytes() > 0 && read(0).getHighWatermark() > 0);
        assertThat(read(0).getHighWatermark()).isLessThan(50);
    }

    @Test
    void aCallerWithARequestQuotaGetsOneWriteForEachMessage() {
        send(0, List.of(write(0, 200), write(1, 200)));
        await(() -> read(0).getHighWatermark() == 2 && !responses.isEmpty());
        broker.limitRequestTime(100);

        send(2, List.of(write(2, 200), write(3, 200)));

        assertThat(outcomesAtTheEnd().values())
                .map(ProduceResponse::getBaseOffset)
                .containsExactly(0L, 1L, 2L, -1L);
        assertThat(responses)
                .map(ProduceStreamResponse::getWritesMax)
                .filteredOn(limit -> limit > 0)
                .containsExactly(ProduceStream.WRITES_MAX, 1);
    }

    @Test
    void aClientThatSendsSingleWritesGetsSingleOutcomesAndLearnsTheLimit() {
        for (int i = 0; i < 10; i++) {
            stream.sendMessage(ProduceStreamRequest.newBuilder()
                    .setSequence(i)
                    .setProduce(write(i, 200))
                    .build());
        }

        assertThat(outcomesAtTheEnd()).hasSize(10);
        assertThat(responses).hasSize(10);
        assertThat(responses.get(0).getWritesMax()).isEqualTo(ProduceStream.WRITES_MAX);
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 20_000})
    void aMessageWithTooManyWritesIsRefusedWhole(int valueBytes) {
        send(0, Collections.nCopies(ProduceStream.WRITES_MAX + 1, write(0, valueBytes)));

        assertThat(result(end)).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(read(0).getHighWatermark()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 200_000})
    void aMessageWithBothKindsOfWriteIsRefusedWhole(int valueBytes) {
        stream.sendMessage(ProduceStreamRequest.newBuilder()
                .setProduce(write(0, valueBytes))
                .addWrites(write(1, valueBytes))
                .build());

        assertThat(result(end)).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(read(0).getHighWatermark()).isZero();
    }
}
