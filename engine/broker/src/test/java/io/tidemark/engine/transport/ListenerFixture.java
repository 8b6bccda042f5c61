// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Futures;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.tidemark.engine.log.LogStore;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.memory.NodeMemory;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.runtime.SteppedBroker;
import io.tidemark.tls.NodeTls;
import io.tidemark.wire.ConnectionKind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;

/** A real listener with one network thread, in front of a broker that the test steps. No memory may stay held after a test. */
@Timeout(60)
abstract class ListenerFixture {
    final SteppedBroker broker;
    final NodeMemory memory;
    final EventLoops loops;
    final GrpcServer server;

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<ClientCall<?, ?>> calls = new CopyOnWriteArrayList<>();
    private final LogStore logs;

    ListenerFixture(Path directory, MemoryLimits limits, LogStore logs) throws IOException {
        this.logs = logs;
        broker = new SteppedBroker(directory, limits, Authorizer.ALLOW_ALL, logs);
        memory = broker.path().memory();
        loops = new EventLoops(1, memory, loadTls(directory));
        List<BindableService> services = List.of(
                new FetchService(broker.path()), new ReplicaFetchService(broker.path()), broker.produceService());
        server = GrpcServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                loops,
                1 << 20,
                new GrpcServer.Services(services, List.of()).withDirect(moreServices()),
                Authorizer.ALLOW_ALL);
    }

    @Nullable
    NodeTls loadTls(Path directory) throws IOException {
        return null;
    }

    List<BindableService> moreServices() {
        return List.of();
    }

    @AfterEach
    void returnsAllMemory() throws IOException {
        // A call that the server has reset keeps its unread buffers until it is cancelled, even if its channel shuts
        // down.
        calls.forEach(call -> call.cancel("the test is over", null));
        channels.forEach(ManagedChannel::shutdownNow);
        server.close();
        loops.close();
        broker.close();
        logs.close();
    }

    ManagedChannel connect(ConnectionKind kind) {
        return connect(server, kind);
    }

    ManagedChannel connect(GrpcServer to, ConnectionKind kind) {
        ManagedChannel channel = loops.dialer()
                .channelTo("127.0.0.1", to.port())
                .directExecutor()
                .disableRetry()
                .flowControlWindow(65_535)
                .maxInboundMetadataSize(kind.headerListBytes())
                .build();
        channels.add(channel);
        return channel;
    }

    /** Starts a call that reads no response until it is asked to. */
    <Q, R> ClientCall<Q, R> start(
            ManagedChannel channel,
            MethodDescriptor<Q, R> method,
            List<R> responses,
            CompletableFuture<Status.Code> end) {
        ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(R response) {
                        responses.add(response);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end.complete(status.getCode());
                    }
                },
                new Metadata());
        calls.add(call);
        return call;
    }

    /** Runs the broker's shard until the condition holds. */
    void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            assertThat(Thread.interrupted()).as("timed out").isFalse();
            broker.run();
            LockSupport.parkNanos(200_000);
        }
    }

    <T> T result(Future<T> call) {
        await(call::isDone);
        return Objects.requireNonNull(Futures.getUnchecked(call));
    }
}
