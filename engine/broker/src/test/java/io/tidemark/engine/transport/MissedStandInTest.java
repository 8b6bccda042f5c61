// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.tidemark.engine.log.chronicle.ChronicleLogStore;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchServiceGrpc;
import io.tidemark.v1.ReplicaFetchResponse;
import io.tidemark.v1.ReplicaServiceGrpc;
import io.tidemark.wire.ConnectionKind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A gRPC that frames messages differently, so that no stand-in is replaced. Here it compresses them. */
class MissedStandInTest extends ListenerFixture {
    private static final int VALUE_BYTES = 200_000;

    private static final ServerInterceptor OTHER_FRAMING = new ServerInterceptor() {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            call.setCompression("gzip");
            return next.startCall(call, headers);
        }
    };

    MissedStandInTest(@TempDir Path directory) throws IOException {
        super(directory, new MemoryLimits(256 << 20, 256 << 20), ChronicleLogStore.open(directory.resolve("topics")));
        broker.fill(0, 1, VALUE_BYTES);
        broker.dropRecentBatches();
    }

    @Test
    void aStandInThatReachesAConsumerOrAFollowerFailsItsCall() throws IOException {
        try (GrpcServer lending = serveWithOtherFraming(true)) {
            assertThat(List.of(
                            fetch(lending, FetchServiceGrpc.getFetchMethod(), consumerFetch()),
                            fetch(lending, FetchServiceGrpc.getFetchStreamMethod(), consumerFetch()),
                            fetch(lending, ReplicaServiceGrpc.getReplicaFetchMethod(), LentReadsTest.followerFetch(1))))
                    .allSatisfy(response -> assertThat(response)
                            .failsWithin(Duration.ZERO)
                            .withThrowableThat()
                            .withRootCauseInstanceOf(InvalidProtocolBufferException.class));
        }
    }

    @Test
    void onlyAFailedCheckIsLoggedAndMakesFetchesCopy() throws IOException {
        Logger logger = (Logger) LoggerFactory.getLogger(StandInCheck.class);
        ListAppender<ILoggingEvent> events = new ListAppender<>();
        events.start();
        logger.addAppender(events);
        assertThat(StandInCheck.passesWith(List.of())).isTrue();

        try (GrpcServer checked = serveWithOtherFraming(StandInCheck.passesWith(List.of(OTHER_FRAMING)))) {
            FetchResponse unary = result(fetch(checked, FetchServiceGrpc.getFetchMethod(), consumerFetch()));
            FetchResponse streamed = result(fetch(checked, FetchServiceGrpc.getFetchStreamMethod(), consumerFetch()));
            ReplicaFetchResponse replicated =
                    result(fetch(checked, ReplicaServiceGrpc.getReplicaFetchMethod(), LentReadsTest.followerFetch(1)));

            ByteString batch = unary.getPartitions(0).getBatches();
            assertThat(batch.size()).isGreaterThan(VALUE_BYTES);
            assertThat(streamed).isEqualTo(unary);
            assertThat(replicated.getPartitions(0).getBatches()).isEqualTo(batch);
            assertThat(events.list).singleElement().satisfies(event -> {
                assertThat(event.getLevel()).isEqualTo(Level.WARN);
                assertThat(event.getMessage()).contains("copies their records");
            });
        } finally {
            logger.detachAppender(events);
        }
    }

    private GrpcServer serveWithOtherFraming(boolean lends) throws IOException {
        List<BindableService> services =
                List.of(new FetchService(broker.path()), new ReplicaFetchService(broker.path()));
        return GrpcServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                loops,
                1 << 20,
                new GrpcServer.Services(services, List.of()).observedBy(OTHER_FRAMING),
                Authorizer.ALLOW_ALL,
                lends);
    }

    /** The call's first response, or its failure. The call has ended when this returns. */
    private <Q, R> CompletableFuture<R> fetch(GrpcServer from, MethodDescriptor<Q, R> method, Q request) {
        CompletableFuture<R> first = new CompletableFuture<>();
        ClientCall<Q, R> call = connect(from, ConnectionKind.CLIENT).newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(R response) {
                        first.complete(response);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        first.completeExceptionally(status.asException());
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(request);
        if (method.getType().clientSendsOneMessage()) {
            call.halfClose();
        }
        await(first::isDone);
        call.cancel("one response is enough", null);
        return first;
    }

    private static FetchRequest consumerFetch() {
        FetchRequest.Builder request = FetchRequest.newBuilder();
        request.addPartitionsBuilder().setTopic("orders");
        return request.build();
    }
}
