// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns a handler's exception into a status. A status exception is passed on; any other is logged and becomes INTERNAL. */
final class FaultInterceptor implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(FaultInterceptor.class);

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Guarded<Q, R> guarded = new Guarded<>(call);
        return new SimpleForwardingServerCallListener<>(next.startCall(guarded, headers)) {
            @Override
            public void onMessage(Q message) {
                guarded.run(() -> super.onMessage(message));
            }

            @Override
            public void onHalfClose() {
                guarded.run(super::onHalfClose);
            }
        };
    }

    /**
     * A call that ignores further messages once it is closed. The client may have sent them before it saw the status. The network
     * thread may close the call while a shard responds to an earlier request, and gRPC would then throw on the shard.
     */
    private static final class Guarded<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private volatile boolean closed;

        Guarded(ServerCall<Q, R> call) {
            super(call);
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!closed) {
                super.sendHeaders(headers);
            }
        }

        /** Responses are sent from shards, which must not fail because one call did. */
        @Override
        public synchronized void sendMessage(R message) {
            if (closed) {
                return;
            }
            try {
                super.sendMessage(message);
            } catch (OutOfMemoryError noBuffer) {
                // gRPC has closed the call already.
                closed = true;
                LOG.error(
                        "No direct memory for a response of {}",
                        getMethodDescriptor().getFullMethodName(),
                        noBuffer);
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (!closed) {
                closed = true;
                super.close(status, trailers);
            }
        }

        void run(Runnable handling) {
            if (closed) {
                return;
            }
            try {
                handling.run();
            } catch (StatusRuntimeException fault) {
                end(fault);
            } catch (RuntimeException unexpected) {
                end(Faults.unexpected(getMethodDescriptor().getFullMethodName(), unexpected));
            }
        }

        private void end(StatusRuntimeException fault) {
            Metadata trailers = Status.trailersFromThrowable(fault);
            if (!closed) {
                close(fault.getStatus(), trailers == null ? new Metadata() : trailers);
            }
        }
    }
}
