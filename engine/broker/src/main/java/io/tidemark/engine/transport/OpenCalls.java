// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/** A small limit on the unanswered calls of a service that needs no permission. Thread-safe. */
final class OpenCalls {
    static final int CONNECTION_MAX = 16;

    private final String service;
    private final int guaranteed;
    private final int sharedMax;
    private final Map<String, Integer> byConnection = new HashMap<>();
    private int shared;

    /**
     * @param guaranteed the calls that each connection may have, whatever the others do
     * @param sharedMax further calls of all connections together
     */
    OpenCalls(String service, int guaranteed, int sharedMax) {
        this.service = service;
        this.guaranteed = guaranteed;
        this.sharedMax = sharedMax;
    }

    <Q, R> ServerCall.Listener<Q> start(ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        String connection = CallContext.current().peer();
        if (!add(connection)) {
            call.close(CallLimits.exhausted("too many " + service + " calls are open"), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        AtomicBoolean open = new AtomicBoolean(true);
        Runnable end = () -> {
            if (open.getAndSet(false)) {
                remove(connection);
            }
        };
        ServerCall<Q, R> counted = new SimpleForwardingServerCall<>(call) {
            @Override
            public void close(Status status, Metadata trailers) {
                end.run();
                super.close(status, trailers);
            }
        };
        return new SimpleForwardingServerCallListener<>(next.startCall(counted, headers)) {
            @Override
            public void onComplete() {
                end.run();
                super.onComplete();
            }

            @Override
            public void onCancel() {
                end.run();
                super.onCancel();
            }
        };
    }

    private synchronized boolean add(String connection) {
        int open = byConnection.getOrDefault(connection, 0);
        if (open >= guaranteed) {
            if (open >= CONNECTION_MAX || shared >= sharedMax) {
                return false;
            }
            shared++;
        }
        byConnection.put(connection, open + 1);
        return true;
    }

    private synchronized void remove(String connection) {
        if (byConnection.merge(connection, -1, Integer::sum) >= guaranteed) {
            shared--;
        }
        byConnection.remove(connection, 0);
    }
}
