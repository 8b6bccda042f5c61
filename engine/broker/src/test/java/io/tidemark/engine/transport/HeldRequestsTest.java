// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.StreamObserver;
import io.tidemark.engine.log.memory.MemoryLogStore;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.CreateTopicResponse;
import io.tidemark.v1.DescribeGroupRequest;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.GroupServiceGrpc;
import io.tidemark.v1.ReplicaList;
import io.tidemark.wire.ConnectionKind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests of about 2 MiB each wait on a node whose open calls may take 12 MiB. */
class HeldRequestsTest extends ListenerFixture {
    private static final int SENT = 10;
    private static final int FITTING_MAX = 6;
    private static final DescribeGroupRequest LONG_NAME =
            DescribeGroupRequest.newBuilder().setGroupId("g".repeat(1 << 20)).build();
    private static final CreateTopicRequest MANY_OBJECTS = CreateTopicRequest.newBuilder()
            .addAllAssignment(Collections.nCopies(16_000, ReplicaList.getDefaultInstance()))
            .build();

    private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
    private final AtomicInteger handled = new AtomicInteger();
    private final GrpcServer node;
    private final ManagedChannel channel;

    private record Sent(ClientCall<?, ?> call, CompletableFuture<Status> end) {}

    HeldRequestsTest(@TempDir Path directory) throws IOException {
        super(directory, new MemoryLimits(96 << 20, 64 << 20), new MemoryLogStore(System::currentTimeMillis, null));
        node = GrpcServer.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                loops,
                1 << 20,
                new GrpcServer.Services(List.of(new SlowGroups()), List.of(new BlockingAdmin())),
                Authorizer.ALLOW_ALL);
        channel = connect(node, ConnectionKind.CLIENT);
    }

    private final class BlockingAdmin extends AdminServiceGrpc.AdminServiceImplBase {
        @Override
        public void createTopic(CreateTopicRequest request, StreamObserver<CreateTopicResponse> observer) {
            handled.incrementAndGet();
            unblocked.join();
            UnaryCalls.now(request, observer, (context, same) -> CreateTopicResponse.getDefaultInstance());
        }
    }

    private final class SlowGroups extends GroupServiceGrpc.GroupServiceImplBase {
        @Override
        public void describeGroup(DescribeGroupRequest request, StreamObserver<DescribeGroupResponse> observer) {
            UnaryCalls.later(request, observer, (context, same) -> {
                handled.incrementAndGet();
                return unblocked.thenApply(done -> DescribeGroupResponse.getDefaultInstance());
            });
        }
    }

    @Override
    @AfterEach
    void returnsAllMemory() throws IOException {
        unblocked.complete(null);
        channel.shutdownNow();
        node.close();
        super.returnsAllMemory();
    }

    @Test
    void adminRequestsThatWaitForAThreadAreLimited() {
        List<Sent> sent = new ArrayList<>();
        for (int i = 0; i < SENT; i++) {
            sent.add(send(AdminServiceGrpc.getCreateTopicMethod(), MANY_OBJECTS));
        }
        Sent small = send(AdminServiceGrpc.getCreateTopicMethod(), CreateTopicRequest.getDefaultInstance());
        unblocked.complete(null);

        assertThat(sent.stream().map(each -> result(each.end)).filter(Status::isOk))
                .hasSizeBetween(2, FITTING_MAX);
        assertThat(result(sent.get(SENT - 1).end).getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(result(small.end).isOk()).isTrue();
        await(() -> succeeds(AdminServiceGrpc.getCreateTopicMethod(), MANY_OBJECTS));
    }

    @Test
    void aRequestCountsUntilItsOperationEndsEvenIfTheCallerLeaves() {
        for (int i = 0; i < SENT; i++) {
            send(GroupServiceGrpc.getDescribeGroupMethod(), LONG_NAME).call.cancel("the caller leaves", null);
        }

        assertThat(handled.get()).isBetween(2, FITTING_MAX);
        unblocked.complete(null);
        assertThat(succeeds(GroupServiceGrpc.getDescribeGroupMethod(), LONG_NAME))
                .isTrue();
    }

    private <Q, R> boolean succeeds(MethodDescriptor<Q, R> method, Q request) {
        return result(send(method, request).end).isOk();
    }

    /** Returns once the node has read the request. */
    private <Q, R> Sent send(MethodDescriptor<Q, R> method, Q request) {
        // As a streaming call, the client sends the request at once, and reports when it has left.
        ClientCall<Q, R> call = channel.newCall(
                method.toBuilder()
                        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                        .build(),
                CallOptions.DEFAULT);
        CompletableFuture<Status> end = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end.complete(status);
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(request);
        await(() -> call.isReady() || end.isDone());
        call.halfClose();
        result(HealthGrpc.newFutureStub(channel).check(HealthCheckRequest.getDefaultInstance()));
        return new Sent(call, end);
    }
}
