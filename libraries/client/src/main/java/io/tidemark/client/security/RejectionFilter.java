// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.security;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports the failed TLS handshakes and logins of one destination as {@code UNAUTHENTICATED}, which callers do not retry.
 * A client that the cluster has accepted before gets {@code UNAVAILABLE} for a grace period first, because its credentials
 * may be in the middle of a rotation, or the node's metadata may lag. Thread-safe.
 */
public final class RejectionFilter implements ClientInterceptor {
    static final int GRACE_MS = 3_000;
    /** How long calls fail locally after a rejection, so that a busy application does not flood the node with logins. */
    static final int HOLD_MS = 500;

    private final AtomicBoolean wasAccepted;
    private final LongSupplier nowMs;
    private volatile @Nullable Rejection rejection;

    private record Rejection(String reason, long finalFromMs, long heldUntilMs) {
        Status at(long timeMs) {
            return (timeMs < finalFromMs ? Status.UNAVAILABLE : Status.UNAUTHENTICATED).withDescription(reason);
        }
    }

    /** All filters of a client share {@code wasAccepted}. */
    public RejectionFilter(AtomicBoolean wasAccepted, LongSupplier nowMs) {
        this.wasAccepted = wasAccepted;
        this.nowMs = nowMs;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        Status held = heldStatus();
        if (held != null) {
            return new FailedCall<>(held);
        }
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                super.start(new Observer<>(listener), headers);
            }
        };
    }

    @Nullable
    Status heldStatus() {
        Rejection last = rejection;
        return last != null && nowMs.getAsLong() < last.heldUntilMs() ? last.at(nowMs.getAsLong()) : null;
    }

    void onAccepted() {
        rejection = null;
        wasAccepted.set(true);
    }

    /** Returns the status that the caller sees. */
    Status onFailure(Status status) {
        String reason = status.getCode() == Status.Code.UNAUTHENTICATED
                ? Objects.requireNonNullElse(status.getDescription(), "the node rejected the credentials")
                : HandshakeFailures.explain(status.getCause());
        if (reason == null) {
            return status;
        }
        long timeMs = nowMs.getAsLong();
        Rejection last = rejection;
        long graceMs = wasAccepted.get() ? GRACE_MS : 0;
        Rejection next = new Rejection(reason, last == null ? timeMs + graceMs : last.finalFromMs(), timeMs + HOLD_MS);
        rejection = next;
        return next.at(timeMs);
    }

    private final class Observer<R> extends SimpleForwardingClientCallListener<R> {
        Observer(ClientCall.Listener<R> listener) {
            super(listener);
        }

        @Override
        public void onHeaders(Metadata headers) {
            onAccepted();
            super.onHeaders(headers);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            super.onClose(status.isOk() ? status : onFailure(status), trailers);
        }
    }

    private static final class FailedCall<Q, R> extends ClientCall<Q, R> {
        private final Status status;

        FailedCall(Status status) {
            this.status = status;
        }

        @Override
        public void start(Listener<R> listener, Metadata headers) {
            listener.onClose(status, new Metadata());
        }

        @Override
        public void request(int messages) {}

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {}

        @Override
        public void halfClose() {}

        @Override
        public void sendMessage(Q message) {}
    }
}
