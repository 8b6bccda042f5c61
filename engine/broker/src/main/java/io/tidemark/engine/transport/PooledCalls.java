// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.Context;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Moves the unary handlers of some services to a pool. The call is admitted and its request parsed on the network thread, so that
 * the budget for open calls bounds the pool's queue.
 */
record PooledCalls(Set<String> services, Executor pool) implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        ServerCall.Listener<Q> listener = next.startCall(call, headers);
        if (!services.contains(String.valueOf(call.getMethodDescriptor().getServiceName()))) {
            return listener;
        }
        return new SimpleForwardingServerCallListener<>(listener) {
            private @Nullable Q request;

            @Override
            public void onMessage(Q message) {
                request = message;
                super.onMessage(message);
            }

            @Override
            public void onHalfClose() {
                Runnable release = CallClaim.hold(request);
                request = null;
                if (release == null) {
                    call.close(CallClaim.NO_ROOM, new Metadata());
                    return;
                }
                try {
                    pool.execute(Context.current().wrap(() -> handle(call, listener, release)));
                } catch (RejectedExecutionException stopping) {
                    release.run();
                    call.close(Status.UNAVAILABLE.withDescription("the node is stopping"), new Metadata());
                }
            }
        };
    }

    private static void handle(ServerCall<?, ?> call, ServerCall.Listener<?> listener, Runnable release) {
        try {
            if (!Context.current().isCancelled()) {
                listener.onHalfClose();
            }
        } catch (Error fatal) {
            call.close(Status.INTERNAL.withCause(fatal), new Metadata());
            throw fatal;
        } finally {
            release.run();
        }
    }
}
