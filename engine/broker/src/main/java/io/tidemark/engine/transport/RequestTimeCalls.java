// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.BindableService;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.RequestTimeQuota;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Charges the time of gRPC calls to the request quota. The next message of a caller that is over it is read late. */
public final class RequestTimeCalls implements ServerInterceptor {
    /** Delays do not slow down a caller that starts many calls at once. From this debt on, its new calls are refused. */
    private static final int REFUSED_FROM_MS = 2 * RequestTimeQuota.DELAY_MAX_MS;

    private final RequestTimeQuota quota;

    private RequestTimeCalls(RequestTimeQuota quota) {
        this.quota = quota;
    }

    /** The same services, subject to the quota. */
    public static GrpcServer.Services limit(GrpcServer.Services services, RequestTimeQuota quota) {
        RequestTimeCalls calls = new RequestTimeCalls(quota);
        return new GrpcServer.Services(
                calls.around(services.direct()), calls.around(services.pooled()), services.observers());
    }

    /** Whether the caller may start no call, and no fetch on a stream that it opened earlier. */
    static boolean isFarAhead(RequestTimeQuota quota, RequestContext caller) {
        return quota.debtMs(caller) > REFUSED_FROM_MS;
    }

    static String exceeded(RequestContext caller) {
        return "the request quota of " + caller.principal() + " is exceeded";
    }

    private List<BindableService> around(List<BindableService> services) {
        return services.stream()
                .<BindableService>map(service -> () -> ServerInterceptors.intercept(service, this))
                .toList();
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Permission permission = RpcPermissions.of(call.getMethodDescriptor().getFullMethodName());
        // Without TLS, nodes and the administrator who corrects a quota are the same user as every client.
        if (permission == Permission.CLUSTER_ACTION
                || permission == Permission.CLUSTER_ALTER_CONFIGS
                || permission == Permission.CLUSTER_DESCRIBE_CONFIGS) {
            return next.startCall(call, headers);
        }
        RequestContext caller = CallContext.current();
        if (isFarAhead(quota, caller)) {
            call.close(CallLimits.exhausted(exceeded(caller)), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        return new SimpleForwardingServerCallListener<>(next.startCall(delayed(call, caller), headers)) {
            @Override
            public void onMessage(Q message) {
                charge(caller, () -> super.onMessage(message));
            }

            @Override
            public void onHalfClose() {
                charge(caller, super::onHalfClose);
            }
        };
    }

    private <Q, R> ServerCall<Q, R> delayed(ServerCall<Q, R> call, RequestContext caller) {
        return new SimpleForwardingServerCall<>(call) {
            @Override
            public void request(int messages) {
                int delayMs = Math.min(quota.debtMs(caller), RequestTimeQuota.DELAY_MAX_MS);
                if (delayMs == 0) {
                    call.request(messages);
                } else {
                    // Unlike the rest of a call, this method is thread-safe.
                    CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS, Runnable::run)
                            .execute(() -> call.request(messages));
                }
            }
        };
    }

    private void charge(RequestContext caller, Runnable work) {
        if (!quota.limits(caller)) {
            work.run();
            return;
        }
        long startNanos = System.nanoTime();
        try {
            work.run();
        } finally {
            quota.charge(caller, System.nanoTime() - startNanos);
        }
    }
}
