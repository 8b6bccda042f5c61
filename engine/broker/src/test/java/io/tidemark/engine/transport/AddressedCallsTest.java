// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_COORDINATOR_NOT_AVAILABLE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.memory.NodeMemory;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.LagServiceGrpc;
import io.tidemark.v1.ReadLagRequest;
import io.tidemark.v1.ReadLagResponse;
import io.tidemark.v1.TransactionCall;
import io.tidemark.v1.TransactionCallBatch;
import io.tidemark.v1.TransactionPeerServiceGrpc;
import io.tidemark.v1.TransactionResult;
import io.tidemark.v1.TransactionResultBatch;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The clients that brokers call each other with name the incarnation that they mean. The server here grants every call. */
@Timeout(60)
class AddressedCallsTest {
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();
    private static final UUID LISTENING = new UUID(1, 1);
    private static final UUID STOPPED = new UUID(2, 2);

    private final EventLoops loops = new EventLoops(1, NodeMemory.of(MemoryLimits.ofJvm()), null);
    private final TransactionPeerClient transactions = new TransactionPeerClient(loops, Runnable::run);
    private final LagClient lag = new LagClient(loops, 60_000);
    private final List<Server> servers = new ArrayList<>();

    @AfterEach
    void close() {
        transactions.close();
        lag.close();
        servers.forEach(Server::shutdownNow);
        loops.close();
    }

    @Test
    void aTransactionCallFailsRetriablyUntilItNamesTheProcessAtTheAddress() throws IOException {
        Endpoint address = listen(new Addressee(LISTENING)::guard);

        assertThat(call(broker(address, 1, STOPPED))).isEqualTo(ERROR_CODE_COORDINATOR_NOT_AVAILABLE);
        assertThat(call(broker(address, 2, LISTENING))).isEqualTo(ERROR_CODE_UNSPECIFIED);
    }

    @Test
    void aLagQueryFailsUntilItNamesTheProcessAtTheAddress() throws IOException {
        Endpoint address = listen(new Addressee(LISTENING)::guard);

        assertThatThrownBy(() -> query(broker(address, 1, STOPPED))).hasMessageContaining("another process");
        assertThat(query(broker(address, 2, LISTENING))).isEqualTo(ReadLagResponse.getDefaultInstance());
    }

    @Test
    void aBrokerThatDoesNotKnowTheHeaderResponds() throws IOException {
        BrokerImage older = broker(listen(UnaryOperator.identity()), 1, LISTENING);

        assertThat(call(older)).isEqualTo(ERROR_CODE_UNSPECIFIED);
        assertThat(query(older)).isEqualTo(ReadLagResponse.getDefaultInstance());
    }

    @Test
    void aBrokerThatDoesNotSendTheHeaderGetsAResponse() throws Exception {
        var channel = loops.channelTo(listen(new Addressee(LISTENING)::guard), 1 << 10);
        try {
            assertThat(LagServiceGrpc.newBlockingV2Stub(channel).readLag(ReadLagRequest.getDefaultInstance()))
                    .isEqualTo(ReadLagResponse.getDefaultInstance());
        } finally {
            channel.shutdownNow();
        }
    }

    private ErrorCode call(BrokerImage broker) {
        CompletableFuture<TransactionResult> result = new CompletableFuture<>();
        transactions.send(broker, TransactionCall.getDefaultInstance(), result::complete);
        return result.join().getError();
    }

    private ReadLagResponse query(BrokerImage broker) {
        return lag.send(broker, ReadLagRequest.getDefaultInstance()).join();
    }

    private static BrokerImage broker(Endpoint address, long epoch, UUID incarnation) {
        UUID none = new UUID(0, 0);
        return new BrokerImage(2, epoch, incarnation, address, "", none, false, false, false, none, 0);
    }

    private Endpoint listen(UnaryOperator<BindableService> guard) throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(HOST, 0))
                .addService(guard.apply(new Transactions()))
                .addService(guard.apply(new Lag()))
                .directExecutor()
                .build();
        servers.add(server);
        return new Endpoint(HOST.getHostAddress(), server.start().getPort());
    }

    private static final class Lag extends LagServiceGrpc.LagServiceImplBase {
        @Override
        public void readLag(ReadLagRequest request, StreamObserver<ReadLagResponse> responses) {
            responses.onNext(ReadLagResponse.getDefaultInstance());
            responses.onCompleted();
        }
    }

    private static final class Transactions extends TransactionPeerServiceGrpc.TransactionPeerServiceImplBase {
        @Override
        public StreamObserver<TransactionCallBatch> exchange(StreamObserver<TransactionResultBatch> responses) {
            return new StreamObserver<>() {
                @Override
                public void onNext(TransactionCallBatch batch) {
                    TransactionResultBatch.Builder results = TransactionResultBatch.newBuilder();
                    batch.getCallsList()
                            .forEach(call -> results.addResultsBuilder().setId(call.getId()));
                    responses.onNext(results.build());
                }

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {}
            };
        }
    }
}
