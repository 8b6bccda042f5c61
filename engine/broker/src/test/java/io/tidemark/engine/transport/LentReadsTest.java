// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.tidemark.engine.log.TestBatches;
import io.tidemark.engine.log.chronicle.ChronicleLogStore;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.request.FetchRequests;
import io.tidemark.engine.request.LentResponse;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.Responder;
import io.tidemark.engine.request.WireIds;
import io.tidemark.engine.runtime.SteppedBroker;
import io.tidemark.engine.transport.connection.LentBuffer;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchServiceGrpc;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ReplicaFetchRequest;
import io.tidemark.v1.ReplicaFetchResponse;
import io.tidemark.v1.ReplicaServiceGrpc;
import io.tidemark.wire.ConnectionKind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads from the mapped files of real logs, through a real listener to stock gRPC clients. */
class LentReadsTest extends ListenerFixture {
    private static final int LARGE_BYTES = 200_000;

    private final Path directory;
    private final ManagedChannel channel;

    /** Partition 0 has large batches, and the others have none. */
    LentReadsTest(@TempDir Path directory) throws IOException {
        super(directory, new MemoryLimits(256 << 20, 256 << 20), ChronicleLogStore.open(directory.resolve("topics")));
        this.directory = directory;
        channel = connect(ConnectionKind.CLIENT);
        for (int i = 0; i < 4; i++) {
            write(0, i, LARGE_BYTES);
        }
        broker.dropRecentBatches();
    }

    /** Gives partition 1 small batches, and partition 2 large ones. */
    private void fillMorePartitions() {
        for (int i = 0; i < 4; i++) {
            write(1, i, 100);
            write(2, 10 + i, LARGE_BYTES);
        }
        broker.dropRecentBatches();
    }

    private void write(int partition, int seed, int valueBytes) {
        ProduceRequest request = ProduceRequest.newBuilder()
                .setTopic("orders")
                .setPartition(partition)
                .setBatch(ByteString.copyFrom(TestBatches.batch(0, 1, seed, 1000, valueBytes)))
                .build();
        assertThat(broker.produce(request)).isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
    }

    @Override
    @AfterEach
    void returnsAllMemory() throws IOException {
        super.returnsAllMemory();
        assertThat(Files.readAllLines(Path.of("/proc/self/maps")))
                .noneMatch(line -> line.contains(directory.toString()) && line.contains(" r--s "));
    }

    private static FetchRequest.Builder fetchOf(int... partitions) {
        FetchRequest.Builder request = FetchRequest.newBuilder();
        IntStream.of(partitions)
                .forEach(i -> request.addPartitionsBuilder().setTopic("orders").setPartition(i));
        return request;
    }

    private static final class Outcome<T> extends CompletableFuture<T> implements Responder<T> {
        @Override
        public void respond(T response) {
            complete(response);
        }

        @Override
        public void fail(String reason, Refusal refusal) {
            completeExceptionally(new AssertionError(reason));
        }
    }

    /** The response with its batches copied into the message. */
    private FetchResponse copied(FetchRequest.Builder request) {
        Outcome<FetchResponse> outcome = new Outcome<>();
        FetchRequests.Fetch fetch =
                new FetchRequests(broker.path()).fetch(RequestContext.LOCAL, request.build(), outcome);
        FetchResponse response = result(outcome);
        fetch.close();
        return response;
    }

    private record Borrowed(FetchRequests.Fetch fetch, LentResponse<FetchResponse> response) {}

    private Borrowed borrow(FetchRequest.Builder request) {
        Outcome<LentResponse<FetchResponse>> outcome = new Outcome<>();
        FetchRequests.Fetch fetch =
                new FetchRequests(broker.path()).borrow(RequestContext.LOCAL, request.build(), outcome);
        return new Borrowed(fetch, result(outcome));
    }

    /** Sends a request, and reads no response until the call is asked to. */
    private <Q, R> ClientCall<Q, R> start(MethodDescriptor<Q, R> method, Q request, List<R> responses) {
        ClientCall<Q, R> call = start(channel, method, responses, new CompletableFuture<>());
        call.sendMessage(request);
        if (method.getType().clientSendsOneMessage()) {
            call.halfClose();
        }
        return call;
    }

    static ReplicaFetchRequest followerFetch(int partitions) {
        ReplicaFetchRequest.Builder request = ReplicaFetchRequest.newBuilder()
                .setReplicaId(2)
                .setBrokerEpoch(12)
                .setReplicaSecret(WireIds.toWire(new UUID(2, 3)));
        for (int i = 0; i < partitions; i++) {
            request.addPartitionsBuilder()
                    .setTopicId(WireIds.toWire(SteppedBroker.TOPIC_ID))
                    .setPartition(i)
                    .setMaxBytes(1 << 20);
        }
        return request.build();
    }

    private void deletePartition(int partition) {
        broker.whileOpening(partition, () -> {});
    }

    @Test
    void aLentResponseHasTheBytesOfACopiedOne() {
        fillMorePartitions();
        FetchRequest.Builder request = fetchOf(3, 0, 1, 99, 2);
        FetchResponse copied = copied(request);
        Borrowed borrowed = borrow(request);
        ByteString frame = ByteString.copyFrom(LentFrames.ofConsumer(borrowed.response).stream()
                .map(piece -> ByteString.copyFrom(piece.duplicate()))
                .toList());

        assertThat(IntStream.range(0, 5).map(i -> borrowed.response.batches(i).size()))
                .containsExactly(0, 4, 0, 0, 4);
        assertThat(frame.substring(5)).isEqualTo(copied.toByteString());
        assertThat(result(FetchServiceGrpc.newFutureStub(channel).fetch(request.build())))
                .isEqualTo(copied);
        borrowed.fetch.close();
    }

    @Test
    void aResponseThatStartsAtAnotherPartitionKeepsEachPartitionsBatches() {
        fillMorePartitions();
        List<MemoryPool.Lease> crowd = IntStream.range(0, 12)
                .mapToObj(i -> memory.fetch().lease("peer" + i))
                .toList();
        crowd.forEach(lease -> lease.tryHold(1));

        for (int offset = 0; offset < 4; offset++) {
            FetchRequest.Builder request = fetchOf(0, 1, 2, 3);
            request.getPartitionsBuilder(0).setFetchOffset(offset);
            FetchResponse copied = copied(request);
            assertThat(result(FetchServiceGrpc.newFutureStub(channel).fetch(request.build())))
                    .isEqualTo(copied);
        }
        crowd.forEach(MemoryPool.Lease::release);
    }

    @Test
    void aSlowConsumerKeepsItsBudgetAndGetsItsBytesAfterTheLogIsDeleted() {
        FetchResponse copied = copied(fetchOf(0));
        List<FetchResponse> responses = new CopyOnWriteArrayList<>();
        var call = start(FetchServiceGrpc.getFetchMethod(), fetchOf(0).build(), responses);
        await(() -> memory.fetch().usedBytes() > 4 * LARGE_BYTES);

        deletePartition(0);
        assertThat(memory.fetch().usedBytes()).isGreaterThan(4 * LARGE_BYTES);
        call.request(1);

        await(() -> !responses.isEmpty() && memory.fetch().usedBytes() == 0);
        assertThat(responses).containsExactly(copied);
    }

    @Test
    void aSlowFollowerKeepsItsBudgetAndGetsItsBytesAfterTheLogIsDeleted() {
        fillMorePartitions();
        FetchResponse copied = copied(fetchOf(0, 1, 2));
        List<ReplicaFetchResponse> responses = new CopyOnWriteArrayList<>();
        var call = start(ReplicaServiceGrpc.getReplicaFetchMethod(), followerFetch(3), responses);
        await(() -> memory.replicaSend().usedBytes() > 8 * LARGE_BYTES);

        deletePartition(0);
        assertThat(memory.replicaSend().usedBytes()).isGreaterThan(8 * LARGE_BYTES);
        call.request(3);

        await(() -> responses.stream()
                                .mapToInt(ReplicaFetchResponse::getPartitionsCount)
                                .sum()
                        == 3
                && memory.replicaSend().usedBytes() == 0);
        assertThat(responses.stream().flatMap(response -> response.getPartitionsList().stream()))
                .allMatch(got -> got.getBatches()
                        .equals(copied.getPartitions(got.getPartition()).getBatches()));
    }

    @Test
    void cancelledCallsReturnTheirBudgetAndLeaveTheConnectionUsable() {
        fillMorePartitions();
        var consumer = start(FetchServiceGrpc.getFetchMethod(), fetchOf(0, 2).build(), new ArrayList<>());
        var follower = start(ReplicaServiceGrpc.getReplicaFetchMethod(), followerFetch(3), new ArrayList<>());
        await(() -> memory.fetch().usedBytes() > 8 * LARGE_BYTES
                && memory.replicaSend().usedBytes() > 8 * LARGE_BYTES);

        consumer.cancel("enough", null);
        follower.cancel("enough", null);

        await(() -> memory.fetch().usedBytes() == 0 && memory.replicaSend().usedBytes() == 0);
        assertThat(result(
                        FetchServiceGrpc.newFutureStub(channel).fetch(fetchOf(2).build())))
                .isEqualTo(copied(fetchOf(2)));
    }

    @Test
    void aFetchThatParksPinsNothing() {
        Outcome<LentResponse<FetchResponse>> outcome = new Outcome<>();
        FetchRequest request =
                fetchOf(0, 3).setMinBytes(2 << 20).setMaxWaitMs(10_000).build();
        FetchRequests.Fetch parked = new FetchRequests(broker.path()).borrow(RequestContext.LOCAL, request, outcome);
        broker.run();

        assertThat(outcome).isNotDone();
        assertThat(memory.fetch().usedBytes()).isZero();
        parked.close();
    }

    @Test
    void aSendBufferOutlastsItsFetchButNotADeletedLogForLong() {
        Borrowed borrowed = borrow(fetchOf(0));
        byte[] batches = copied(fetchOf(0)).getPartitions(0).getBatches().toByteArray();
        EmbeddedChannel connection = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
        ByteBuf buffer = LentBuffer.of(connection, borrowed.response.batches(0), borrowed.response);
        borrowed.fetch.close();
        borrowed.fetch.close();

        waitAMinute(connection);
        assertThat(connection.isOpen()).isTrue();
        deletePartition(0);
        waitAMinute(connection);

        assertThat(connection.isOpen()).isFalse();
        assertThat(ByteBufUtil.getBytes(buffer)).isEqualTo(batches);
        assertThat(memory.fetch().usedBytes()).isEqualTo(batches.length);
        buffer.release();
        assertThatThrownBy(() -> LentBuffer.of(connection, List.of(), borrowed.response))
                .isInstanceOf(IllegalStateException.class);
    }

    private static void waitAMinute(EmbeddedChannel connection) {
        for (int i = 0; i < 2; i++) {
            connection.advanceTimeBy(30, TimeUnit.SECONDS);
            connection.runScheduledPendingTasks();
        }
    }

    /** Netty copies a buffer of more pieces than one system call takes. */
    @Test
    void anUnreadablePageAmongVeryManyPiecesEndsTheConnectionUnsent(@TempDir Path scratch) throws Exception {
        List<ByteBuffer> pieces = new ArrayList<>();
        try (FileChannel file = FileChannel.open(scratch.resolve("segment"), CREATE, READ, WRITE)) {
            ByteBuffer mapped =
                    file.map(FileChannel.MapMode.READ_WRITE, 0, 128 << 10).asReadOnlyBuffer();
            IntStream.range(0, 2_000).forEach(i -> pieces.add(mapped.slice(i * 16, 16)));
            pieces.add(mapped.slice(100_000, 16));
            file.truncate(64 << 10);
        }

        assertThat(sentOf(pieces)).isEmpty();
    }

    @Test
    void veryManyPiecesArriveInOrder() throws Exception {
        byte[] bytes = new byte[2_000 * 600];
        new Random(1).nextBytes(bytes);
        ByteBuffer direct = ByteBuffer.allocateDirect(bytes.length).put(bytes);

        assertThat(sentOf(IntStream.range(0, 2_000)
                        .mapToObj(i -> direct.slice(i * 600, 600))
                        .toList()))
                .isEqualTo(bytes);
    }

    /** The bytes that a peer receives from a connection that writes the pieces, and closes if that succeeds. */
    private byte[] sentOf(List<ByteBuffer> pieces) throws Exception {
        Borrowed borrowed = borrow(fetchOf(0));
        Channel listener = loops.clientListener()
                .childHandler(new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelActive(ChannelHandlerContext ctx) {
                        ctx.writeAndFlush(LentBuffer.of(ctx.channel(), pieces, borrowed.response))
                                .addListener(written -> {
                                    if (written.isSuccess()) {
                                        Future<?> unused = ctx.close();
                                    }
                                });
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .sync()
                .channel();
        try (Socket peer = new Socket()) {
            peer.setSoTimeout(30_000);
            peer.connect(listener.localAddress());
            return peer.getInputStream().readAllBytes();
        } finally {
            borrowed.fetch.close();
        }
    }
}
