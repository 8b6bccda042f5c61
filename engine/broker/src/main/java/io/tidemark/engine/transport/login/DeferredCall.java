// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.login;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call whose service starts after the login. No message is requested until the service's listener is in place, so requests
 * stay under flow control meanwhile and then arrive on the call's own executor.
 */
final class DeferredCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private static final Logger LOG = LoggerFactory.getLogger(DeferredCall.class);
    private static final int STARTED = -1;

    private final List<Consumer<Listener<Q>>> earlyEvents = new ArrayList<>();
    private final AtomicInteger earlyDemand = new AtomicInteger();
    private @Nullable Listener<Q> service;

    DeferredCall(ServerCall<Q, R> call) {
        super(call);
    }

    void start(Supplier<Listener<Q>> starter) {
        Listener<Q> started = new Listener<>() {};
        try {
            started = starter.get();
        } catch (RuntimeException failed) {
            LOG.error("Failed to start {}", getMethodDescriptor().getFullMethodName(), failed);
            close(Status.INTERNAL, new Metadata());
        }
        synchronized (this) {
            service = started;
            earlyEvents.forEach(this::deliver);
        }
        int demand = earlyDemand.getAndSet(STARTED);
        if (demand > 0) {
            super.request(demand);
        }
    }

    @Override
    public void request(int messages) {
        if (earlyDemand.getAndUpdate(demand -> demand == STARTED ? STARTED : demand + messages) == STARTED) {
            super.request(messages);
        }
    }

    private void deliver(Consumer<Listener<Q>> event) {
        Listener<Q> target;
        synchronized (this) {
            target = service;
            if (target == null) {
                earlyEvents.add(event);
                return;
            }
        }
        event.accept(target);
    }

    Listener<Q> listener() {
        return new Listener<>() {
            @Override
            public void onMessage(Q message) {
                deliver(target -> target.onMessage(message));
            }

            @Override
            public void onHalfClose() {
                deliver(Listener::onHalfClose);
            }

            @Override
            public void onCancel() {
                deliver(Listener::onCancel);
            }

            @Override
            public void onComplete() {
                deliver(Listener::onComplete);
            }

            @Override
            public void onReady() {
                deliver(Listener::onReady);
            }
        };
    }
}
