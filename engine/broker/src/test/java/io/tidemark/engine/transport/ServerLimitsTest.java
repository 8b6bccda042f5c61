// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.tidemark.engine.log.TestBatches;
import io.tidemark.engine.log.memory.MemoryLogStore;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.runtime.SteppedBroker;
import io.tidemark.record.Compression;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchPartition;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchServiceGrpc;
import io.tidemark.v1.GroupServiceGrpc;
import io.tidemark.v1.ListGroupsRequest;
import io.tidemark.v1.ListGroupsResponse;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ProduceResponse;
import io.tidemark.v1.ProduceServiceGrpc;
import io.tidemark.v1.ProduceStreamRequest;
import io.tidemark.v1.ProduceStreamResponse;
import io.tidemark.wire.ConnectionKind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real listener whose fetch and receive pools hold 1 MiB each. */
@Tag("ci")
class ServerLimitsTest extends ListenerFixture {
    private final CompletableFuture<Void> blocking = new CompletableFuture<>();
    private final CompletableFuture<Void> unblocked = new CompletableFuture<>();

    ServerLimitsTest(@TempDir Path directory) throws IOException {
        super(directory, new MemoryLimits(96 << 20, 8 << 20), new MemoryLogStore(System::currentTimeMillis, null));
    }

    /** Occupies the clients' network thread. */
    private final class Blocker extends GroupServiceGrpc.GroupServiceImplBase {
        @Override
        public void listGroups(ListGroupsRequest request, StreamObserver<ListGroupsResponse> out) {
            blocking.complete(null);
            unblocked.join();
        }
    }

    @Override
    List<BindableService> moreServices() {
        return List.of(new Blocker());
    }

    @Override
    @AfterEach
    void returnsAllMemory() throws IOException {
        unblocked.complete(null);
        super.returnsAllMemory();
    }

    private void checkHealth(ConnectionKind kind) {
        result(HealthGrpc.newFutureStub(connect(kind)).check(HealthCheckRequest.getDefaultInstance()));
    }

    private Future<ProduceResponse> produce(ProduceRequest request) {
        return ProduceServiceGrpc.newFutureStub(connect(ConnectionKind.CLIENT)).produce(request);
    }

    private <Q, R> ClientCall<Q, R> start(MethodDescriptor<Q, R> method, CompletableFuture<Status.Code> end) {
        return start(connect(ConnectionKind.CLIENT), method, new ArrayList<>(), end);
    }

    @Test
    void stalledReadersAndWritersAreResetWhenOthersWaitForTheirMemory() {
        broker.fill(0, 1, 900_000);
        FetchRequest fetch = FetchRequest.newBuilder()
                .addPartitions(FetchPartition.newBuilder().setTopic("orders"))
                .build();
        ProduceRequest write = SteppedBroker.write(1, Compression.NONE, 1, 900_000);
        var reader = start(FetchServiceGrpc.getFetchMethod(), new CompletableFuture<>());
        reader.sendMessage(fetch);
        reader.halfClose();
        CompletableFuture<Status.Code> writerEnd = new CompletableFuture<>();
        // As a streaming call, the client sends the request without waiting for a half-close.
        start(
                        ProduceServiceGrpc.getProduceMethod().toBuilder()
                                .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                                .build(),
                        writerEnd)
                .sendMessage(write);
        await(() -> memory.fetch().usedBytes() > 900_000 && memory.receive().usedBytes() > 900_000);

        Future<FetchResponse> fetched =
                FetchServiceGrpc.newFutureStub(connect(ConnectionKind.CLIENT)).fetch(fetch);
        Future<ProduceResponse> written = produce(write);

        assertThat(result(fetched).getPartitions(0).getBatches().size()).isGreaterThan(900_000);
        assertThat(result(written).getError()).isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
        assertThat(result(writerEnd)).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    }

    @Test
    void writersBeyondTheReceiveBudgetWaitTheirTurn() {
        List<Future<ProduceResponse>> writes = new ArrayList<>();
        for (int connection = 0; connection < 40; connection++) {
            var stub = ProduceServiceGrpc.newFutureStub(connect(ConnectionKind.CLIENT));
            boolean large = connection % 10 == 0;
            for (int i = 0; i < (large ? 1 : 3); i++) {
                writes.add(stub.produce(SteppedBroker.write(i, Compression.NONE, 1, large ? 900_000 : 60_000)));
            }
        }

        assertThat(writes).allMatch(write -> result(write).getError() == ErrorCode.ERROR_CODE_UNSPECIFIED);
    }

    /** The pool for batches has 512 KiB, so some of these use the heap and the others reuse memory. */
    @Test
    void largeBatchesOfAStreamAreStoredAsSentAndRefusedOnesFreeTheirMemory() {
        List<ProduceStreamResponse> responses = new CopyOnWriteArrayList<>();
        var call = start(
                connect(ConnectionKind.CLIENT),
                ProduceServiceGrpc.getProduceStreamMethod(),
                responses,
                new CompletableFuture<>());
        call.request(Integer.MAX_VALUE);
        List<ByteString> sent = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            ByteBuffer batch = TestBatches.batch(0, 1, i, 1000, 70_000 + 15_000 * i);
            if (i % 4 == 3) {
                batch.put(1_000, (byte) ~batch.get(1_000));
            } else {
                sent.add(ByteString.copyFrom(batch.duplicate()).substring(RecordBatch.CRC_COVERAGE_START));
            }
            call.sendMessage(ProduceStreamRequest.newBuilder()
                    .setSequence(i)
                    .setProduce(ProduceRequest.newBuilder().setTopic("orders").setBatch(ByteString.copyFrom(batch)))
                    .build());
        }
        await(() -> responses.size() == 12 && memory.produce().usedBytes() == 0);

        assertThat(responses)
                .allMatch(each -> (each.getProduce().getError() == ErrorCode.ERROR_CODE_UNSPECIFIED)
                        == (each.getSequence() % 4 != 3));
        var reader = FetchServiceGrpc.newFutureStub(connect(ConnectionKind.CLIENT));
        for (int offset = 0; offset < sent.size(); offset++) {
            FetchRequest.Builder fetch = FetchRequest.newBuilder();
            fetch.addPartitionsBuilder()
                    .setTopic("orders")
                    .setFetchOffset(offset)
                    .setMaxBytes(1);
            ByteString stored =
                    result(reader.fetch(fetch.build())).getPartitions(0).getBatches();
            assertThat(stored.substring(RecordBatch.CRC_COVERAGE_START).toByteArray())
                    .isEqualTo(sent.get(offset).toByteArray());
        }
    }

    @Test
    void theLargestBatchOfAnyTopicReachesTheTopicsOwnLimit() {
        ProduceResponse response = result(produce(SteppedBroker.write(0, Compression.NONE, 1, 16 << 20)));

        assertThat(response.getError()).isEqualTo(ErrorCode.ERROR_CODE_BATCH_TOO_LARGE);
    }

    @Test
    void aProducerThatReadsNoAcknowledgementsIsNotReadEither() {
        CompletableFuture<Status.Code> end = new CompletableFuture<>();
        var call = start(ProduceServiceGrpc.getProduceStreamMethod(), end);
        // Each refusal quotes the name.
        ProduceRequest refused =
                ProduceRequest.newBuilder().setTopic("x".repeat(1_000)).build();
        IntStream.range(0, 300)
                .forEach(i -> call.sendMessage(
                        ProduceStreamRequest.newBuilder().setProduce(refused).build()));
        call.halfClose();

        await(() -> memory.receive().usedBytes() > 30_000);
        call.request(301);

        assertThat(result(end)).isEqualTo(Status.Code.OK);
    }

    @Test
    void aSmallRequestOfVeryManyObjectsIsRefusedUnparsed() {
        ProduceRequest request = ProduceRequest.newBuilder()
                .addAllRecords(Collections.nCopies(100_000, io.tidemark.v1.Record.getDefaultInstance()))
                .build();

        assertThatThrownBy(() -> result(produce(request)))
                .hasMessageContaining("INVALID_ARGUMENT: the request has too many entries");
    }

    @Test
    void aCompressedRequestExpandsOnlyWithinALimit() {
        var gzip =
                ProduceServiceGrpc.newFutureStub(connect(ConnectionKind.CLIENT)).withCompression("gzip");

        assertThat(result(gzip.produce(SteppedBroker.write(0, Compression.NONE, 1, 900_000)))
                        .getError())
                .isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
        assertThatThrownBy(() -> result(gzip.produce(SteppedBroker.write(0, Compression.NONE, 1, 7 << 20))))
                .hasMessageContaining("INVALID_ARGUMENT: the request decompresses to more than");
    }

    @Test
    void aParkedFetchDoesNotKeepUnknownFields() {
        UnknownFieldSet.Builder unknown = UnknownFieldSet.newBuilder();
        IntStream.range(3_000, 13_000).forEach(number -> unknown.mergeVarintField(number, 1));
        var call = start(FetchServiceGrpc.getFetchMethod(), new CompletableFuture<>());
        call.sendMessage(FetchRequest.newBuilder()
                .setMaxWaitMs(60_000)
                .setUnknownFields(unknown.build())
                .addPartitions(FetchPartition.newBuilder().setTopic("orders").setUnknownFields(unknown.build()))
                .build());
        call.halfClose();

        await(() -> memory.open().usedBytes() > 0);

        assertThat(memory.open().usedBytes())
                .as("the charge for the parsed request")
                .isLessThan(4_000);
    }

    @Test
    void controlConnectionsAreServedWhileTheClientsThreadIsBusy() {
        var blocked = GroupServiceGrpc.newFutureStub(connect(ConnectionKind.CLIENT))
                .listGroups(ListGroupsRequest.getDefaultInstance());
        await(blocking::isDone);

        checkHealth(ConnectionKind.CONTROL);

        assertThat(blocked.isDone()).isFalse();
    }

    @Test
    void clientsAtTheConnectionLimitDoNotLockOutNodes() throws IOException {
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < memory.limits().connections() / (loops.tls() == null ? 1 : 2); i++) {
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
                sockets.add(socket);
                // The preface and an empty SETTINGS frame.
                socket.getOutputStream()
                        .write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"
                                .getBytes(StandardCharsets.US_ASCII));
                assertThat(socket.getInputStream().read()).isNotNegative();
            }

            assertThatThrownBy(() -> checkHealth(ConnectionKind.CLIENT)).hasMessageContaining("UNAVAILABLE");
            checkHealth(ConnectionKind.REPLICA);
            checkHealth(ConnectionKind.CONTROL);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    void servesBothVersionsOfReflection() {
        for (String version : List.of("v1", "v1alpha")) {
            var method = ServerReflectionGrpc.getServerReflectionInfoMethod().toBuilder()
                    .setFullMethodName("grpc.reflection." + version + ".ServerReflection/ServerReflectionInfo")
                    .build();
            var listing = ClientCalls.futureUnaryCall(
                    connect(ConnectionKind.CLIENT).newCall(method, CallOptions.DEFAULT),
                    ServerReflectionRequest.newBuilder().setListServices("").build());

            assertThat(result(listing).getListServicesResponse().getServiceList())
                    .anyMatch(service -> service.getName().equals(FetchServiceGrpc.SERVICE_NAME));
        }
    }
}
