// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.tidemark.engine.memory.FullLedger;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.memory.NodeMemory;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Principal;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.ControllerServiceGrpc;
import io.tidemark.v1.FetchServiceGrpc;
import io.tidemark.v1.GroupServiceGrpc;
import io.tidemark.v1.ProduceResponse;
import io.tidemark.v1.ProduceServiceGrpc;
import io.tidemark.v1.ReplicaServiceGrpc;
import io.tidemark.v1.SecurityServiceGrpc;
import io.tidemark.v1.TransactionServiceGrpc;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class CallLimitsTest {
    private final NodeMemory memory = NodeMemory.of(new MemoryLimits(1 << 20, 1 << 20));
    private CallLimits limits = new CallLimits(memory, Authorizer.ALLOW_ALL);

    /** The transport's end of a call, which stays open until the test notifies its listener. */
    private final class Call<Q, R> extends ServerCall<Q, R> {
        final MethodDescriptor<Q, R> method;
        final Listener<Q> listener;
        ServerCall<Q, R> service = this;
        Status.@Nullable Code status;
        boolean sent;

        final int connection;

        Call(MethodDescriptor<Q, R> method) {
            this(method, 1);
        }

        Call(MethodDescriptor<Q, R> method, int connection) {
            this.method = method;
            this.connection = connection;
            ServerCallHandler<Q, R> handler = (call, headers) -> {
                service = call;
                return new Listener<>() {};
            };
            listener = new CallContext()
                    .interceptCall(
                            this, new Metadata(), (call, headers) -> limits.interceptCall(call, headers, handler));
        }

        @Override
        public Attributes getAttributes() {
            return Attributes.newBuilder()
                    .set(
                            Grpc.TRANSPORT_ATTR_REMOTE_ADDR,
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), connection))
                    .build();
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(R message) {
            sent = true;
        }

        @Override
        public void close(Status closed, Metadata trailers) {
            status = closed.getCode();
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<Q, R> getMethodDescriptor() {
            return method;
        }
    }

    private <Q, R> List<Call<Q, R>> fill(MethodDescriptor<Q, R> method) {
        return Stream.generate(() -> new Call<>(method))
                .limit(1_000)
                .filter(call -> call.status == null)
                .toList();
    }

    private Call<?, ?> respond(int bytes) {
        var call = new Call<>(ProduceServiceGrpc.getProduceMethod());
        call.service.sendMessage(
                ProduceResponse.newBuilder().setErrorMessage("x".repeat(bytes)).build());
        call.service.close(Status.OK, new Metadata());
        return call;
    }

    @Test
    void completedAndCancelledCallsMakeRoomAtTheLimit() {
        var open = fill(FetchServiceGrpc.getFetchMethod());
        assertThat(open).hasSize(memory.limits().calls());
        assertThat(new Call<>(ProduceServiceGrpc.getProduceMethod()).status).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(new Call<>(HealthGrpc.getCheckMethod()).status).isNull();

        open.get(0).listener.onComplete();
        open.get(1).listener.onCancel();

        assertThat(fill(FetchServiceGrpc.getFetchMethod())).hasSize(2);
    }

    @Test
    void aFullCommonPoolKeepsOutNeitherNodesNorCallsThatFreeMemory() {
        FullLedger common = new FullLedger();
        limits = new CallLimits(memory, Authorizer.ALLOW_ALL, common.ledger);
        common.fill();

        assertThat(fill(FetchServiceGrpc.getFetchMethod())).hasSize(384);

        assertThat(new Call<>(TransactionServiceGrpc.getEndTransactionMethod()).status)
                .isNull();
        assertThat(new Call<>(GroupServiceGrpc.getDeleteGroupMethod()).status).isNull();
        assertThat(new Call<>(ControllerServiceGrpc.getBrokerHeartbeatsMethod()).status)
                .isNull();
        assertThat(fill(FetchServiceGrpc.getFetchMethod())).isEmpty();
    }

    static Stream<MethodDescriptor<?, ?>> callsWithoutPermission() {
        return Stream.of(
                HealthGrpc.getCheckMethod(),
                HealthGrpc.getWatchMethod(),
                ServerReflectionGrpc.getServerReflectionInfoMethod());
    }

    @Test
    void callsThatNeedOnlyALoginCountAsThoseOfClients() {
        assertThat(fill(SecurityServiceGrpc.getWhoAmIMethod()))
                .hasSize(memory.limits().calls());
        assertThat(fill(AdminServiceGrpc.getDescribeClusterMethod())).isEmpty();

        assertThat(new Call<>(ControllerServiceGrpc.getBrokerHeartbeatsMethod()).status)
                .isNull();
    }

    @ParameterizedTest
    @MethodSource("callsWithoutPermission")
    void healthAndReflectionLockOutNeitherNodesNorClientsNorProbes(MethodDescriptor<?, ?> method) {
        assertThat(fill(method)).hasSizeBetween(1, OpenCalls.CONNECTION_MAX);

        assertThat(new Call<>(ControllerServiceGrpc.getBrokerHeartbeatsMethod()).status)
                .isNull();
        assertThat(new Call<>(ReplicaServiceGrpc.getReplicaFetchMethod()).status)
                .isNull();
        assertThat(fill(FetchServiceGrpc.getFetchMethod()))
                .hasSize(memory.limits().calls());
        Call<?, ?> probe = new Call<>(HealthGrpc.getCheckMethod(), 2);
        assertThat(probe.status).isNull();
    }

    @Test
    void oneUserLeavesCallsForAnotherAndAllLeaveSomeForTheExempt() throws Exception {
        var fetch = FetchServiceGrpc.getFetchMethod();
        var greedy = as("greedy").call(() -> fill(fetch));
        assertThat(greedy)
                .hasSizeBetween(memory.limits().calls() * 3 / 4, memory.limits().calls() * 7 / 8);
        assertThat(as("second").call(() -> fill(fetch))).isNotEmpty();
        for (int user = 0; user < 20; user++) {
            as("user" + user).call(() -> fill(fetch));
        }
        assertThat(fill(fetch)).isNotEmpty();
    }

    private static Context as(String user) {
        return Context.current().withValue(CallContext.PRINCIPAL, Principal.user(user));
    }

    @Test
    void anUnsentResponseHoldsItsMemoryUntilTheCallEnds() {
        int large = (int) memory.responses().shareBytes();
        Call<?, ?> unsent = respond(large);

        Call<?, ?> refused = respond(large);
        assertThat(refused.status).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(refused.sent).isFalse();
        assertThat(respond(100).status).isEqualTo(Status.Code.OK);

        unsent.listener.onCancel();
        Call<?, ?> next = respond(large);
        assertThat(next.sent).isTrue();
        next.listener.onComplete();
        assertThat(memory.responses().usedBytes()).isZero();
    }
}
