// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.login;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.tidemark.engine.security.login.Session;
import io.tidemark.v1.FetchServiceGrpc;
import java.util.Set;

/**
 * A call that ends with its session. The service sees a cancellation, and the client UNAVAILABLE, because it may have a newer
 * credential. A unary request that is already being handled gets its response, unless it is a fetch. Thread-safe.
 */
final class SessionCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    static final String ENDED = "the credential of this call has expired or was changed";

    private final Session session;
    private final boolean fetch;
    private volatile boolean handling;
    private volatile boolean ended;
    private boolean closed;

    SessionCall(ServerCall<Q, R> call, Session session) {
        super(call);
        this.session = session;
        this.fetch =
                FetchServiceGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())
                        || "ShareFetch".equals(call.getMethodDescriptor().getBareMethodName());
    }

    /** Ends the call if its session is over. Returns whether it continues. */
    boolean checkSession() {
        if (!handling && !session.isValid()) {
            end();
        }
        return !ended;
    }

    private synchronized void end() {
        ended = true;
        close(Status.UNAVAILABLE.withDescription(ENDED + "; retry with a current one"), new Metadata());
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
        if (!closed) {
            super.sendHeaders(headers);
        }
    }

    @Override
    public synchronized void sendMessage(R message) {
        if (!closed && (!fetch || checkSession())) {
            super.sendMessage(message);
        }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
        if (!closed) {
            closed = true;
            super.close(status, trailers);
        }
    }

    /** Wraps the service's listener, and keeps this call in {@code open} until it is over. */
    Listener<Q> watch(Listener<Q> service, Set<SessionCall<?, ?>> open) {
        open.add(this);
        return new SimpleForwardingServerCallListener<>(service) {
            @Override
            public void onMessage(Q message) {
                if (checkSession()) {
                    super.onMessage(message);
                }
            }

            @Override
            public void onHalfClose() {
                if (checkSession()) {
                    handling = !fetch && getMethodDescriptor().getType().serverSendsOneMessage();
                    super.onHalfClose();
                }
            }

            @Override
            public void onCancel() {
                open.remove(SessionCall.this);
                super.onCancel();
            }

            @Override
            public void onComplete() {
                open.remove(SessionCall.this);
                if (ended) {
                    super.onCancel();
                } else {
                    super.onComplete();
                }
            }
        };
    }
}
