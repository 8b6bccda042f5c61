// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.stub.StreamObserver;
import io.tidemark.engine.request.LentResponse;
import io.tidemark.engine.transport.connection.StandIns;
import io.tidemark.v1.FetchServiceGrpc;
import io.tidemark.v1.ReplicaServiceGrpc;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lets fetches send lent batches. It must be the outermost interceptor: the others see the response's own message, and may drop
 * it, before this one exchanges it for one of the {@link StandIns}.
 */
final class LendingCalls implements ServerInterceptor {
    private static final Context.Key<Call<?, ?>> CALL = Context.key("tidemark-lending");
    private static final Set<String> METHODS = Set.of(
            FetchServiceGrpc.getFetchMethod().getFullMethodName(),
            FetchServiceGrpc.getFetchStreamMethod().getFullMethodName(),
            ReplicaServiceGrpc.getReplicaFetchMethod().getFullMethodName());

    /** The call that this thread is handling; null if it cannot send lent batches. Read it in the service method. */
    static @Nullable Call<?, ?> current() {
        return CALL.get();
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (!METHODS.contains(call.getMethodDescriptor().getFullMethodName())) {
            return next.startCall(call, headers);
        }
        Call<Q, R> lending = new Call<>(call);
        return Contexts.interceptCall(Context.current().withValue(CALL, lending), lending, headers, next);
    }

    /** As with any call, only one thread at a time may send. */
    static final class Call<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private @Nullable Message standIn;

        private Call(ServerCall<Q, R> call) {
            super(call);
        }

        /** Sends a response through this call's observer. The caller keeps its hold until that is written or the call ends. */
        <M extends Message> void send(
                LentResponse<M> response, Function<LentResponse<M>, List<ByteBuffer>> encoder, StreamObserver<M> out) {
            standIn = response.hasLentBatches() ? StandIns.of(response, encoder.apply(response)) : null;
            try {
                out.onNext(response.message());
            } finally {
                standIn = null;
            }
        }

        @Override
        @SuppressWarnings("unchecked") // A stand-in has the type of its message.
        public void sendMessage(R message) {
            super.sendMessage(standIn == null ? message : (R) standIn);
        }
    }
}
