// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.tidemark.engine.memory.Account;
import io.tidemark.engine.memory.Budget;
import io.tidemark.engine.memory.Ledger;
import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.memory.NodeMemory;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.ShareRefusals;
import io.tidemark.security.FairShare;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits the open calls with their parsed requests, and the unsent unary responses that no operation has a budget for. Nodes, clients, health checks and
 * reflection have separate limits.
 */
final class CallLimits implements ServerInterceptor {
    /** The limit on calls bounds smaller responses. */
    private static final int FREE_RESPONSE_BYTES = 512;

    /** A load balancer's check and watch. */
    private static final int HEALTH_CALLS_GUARANTEED = 2;

    /** These free memory, so only the ceiling of calls applies to them, and not the common pool. */
    private static final Set<String> RELEASING =
            Set.of("EndTransaction", "AbortTransaction", "LeaveGroup", "DeleteGroup", "DeleteOffsets", "DeleteTopic");

    private final NodeMemory memory;
    private final Authorizer authorizer;
    private final OpenCalls health;
    private final OpenCalls reflection;
    private final Account clientCalls;
    private final Account nodeCalls;

    CallLimits(NodeMemory memory, Authorizer authorizer) {
        this(memory, authorizer, Ledger.of(memory.limits().heapBytes()));
    }

    CallLimits(NodeMemory memory, Authorizer authorizer, Ledger ledger) {
        this.authorizer = authorizer;
        this.memory = memory;
        this.clientCalls = ledger.account(Budget.CALLS, ledger.ceiling(Budget.CALLS));
        this.nodeCalls = ledger.account(Budget.NODE_CALLS, ledger.ceiling(Budget.NODE_CALLS));
        this.health =
                new OpenCalls("health", HEALTH_CALLS_GUARANTEED, memory.limits().calls() / 8);
        this.reflection = new OpenCalls("reflection", 0, memory.limits().calls() / 64);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        MethodDescriptor<Q, R> method = call.getMethodDescriptor();
        if (RpcPermissions.isHealth(method.getFullMethodName())) {
            return health.start(call, headers, next);
        }
        if (RpcPermissions.isReflection(method.getFullMethodName())) {
            return reflection.start(call, headers, (admitted, same) -> next.startCall(announced(admitted), same));
        }
        Permission permission = RpcPermissions.of(method.getFullMethodName());
        boolean ofNode = permission == Permission.CLUSTER_ACTION;
        Account open = ofNode ? nodeCalls : clientCalls;
        RequestContext caller = CallContext.current();
        String user = ofNode ? FairShare.EXEMPT : authorizer.shareOf(caller);
        String refusal = refusal(user, open, method);
        if (refusal != null) {
            call.close(exhausted(refusal), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        boolean charged = !ofNode
                && permission != Permission.TOPIC_READ
                && method.getType().serverSendsOneMessage();
        Charged<Q, R> limited = new Charged<>(call, memory.responses().lease(caller.peer(), user));
        ServerCall.Listener<Q> listener = next.startCall(charged ? limited : announced(call), headers);
        CallClaim claim = new CallClaim(open, user, () -> limit(open, method));
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onHalfClose() {
                // The requests of nodes must pass whatever their size.
                Context.current()
                        .withValue(CallClaim.CURRENT, ofNode ? null : claim)
                        .run(super::onHalfClose);
            }

            @Override
            public void onComplete() {
                claim.onEnd();
                limited.end();
                super.onComplete();
            }

            @Override
            public void onCancel() {
                claim.onEnd();
                limited.end();
                super.onCancel();
            }
        };
    }

    private static long limit(Account open, MethodDescriptor<?, ?> method) {
        long limit = open.capacity();
        return limit < open.ceiling() && RELEASING.contains(String.valueOf(method.getBareMethodName()))
                ? open.ceiling()
                : limit;
    }

    private @Nullable String refusal(String user, Account open, MethodDescriptor<?, ?> method) {
        long limit = limit(open, method);
        if (!open.isWithinShare(user, 1, limit)) {
            authorizer.refusals().add("open calls", user);
            return ShareRefusals.message(user, "open calls");
        }
        return open.used() < limit
                ? null
                : "the node has " + limit + " open calls, which is all that its memory allows";
    }

    /** Sends the headers of a call with streamed requests now; the connection's guard treats a call without them as unary. */
    private static <Q, R> ServerCall<Q, R> announced(ServerCall<Q, R> call) {
        if (call.getMethodDescriptor().getType().clientSendsOneMessage()) {
            return call;
        }
        call.sendHeaders(new Metadata());
        return new SimpleForwardingServerCall<>(call) {
            @Override
            public void sendHeaders(Metadata headers) {
                // Sent already; the generated stubs have none of their own.
            }
        };
    }

    static Status exhausted(String why) {
        return Status.RESOURCE_EXHAUSTED.withDescription(why + "; retry with back-off");
    }

    /** A unary call whose response is replaced by a status if there is no memory to send it. */
    private static final class Charged<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final MemoryPool.Lease lease;
        private volatile boolean dropped;
        private boolean ended;

        Charged(ServerCall<Q, R> call, MemoryPool.Lease lease) {
            super(call);
            this.lease = lease;
        }

        @Override
        public void sendMessage(R message) {
            int sizeBytes = message instanceof MessageLite proto ? proto.getSerializedSize() : 0;
            dropped = sizeBytes > FREE_RESPONSE_BYTES && !hold(sizeBytes);
            if (!dropped) {
                super.sendMessage(message);
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            super.close(
                    dropped ? exhausted("the request was handled, but there is no memory for its response") : status,
                    trailers);
        }

        private synchronized boolean hold(int sizeBytes) {
            return !ended && lease.tryHold(sizeBytes);
        }

        synchronized void end() {
            ended = true;
            lease.release();
        }
    }
}
