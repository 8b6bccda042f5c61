// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import com.google.protobuf.Message;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.ChangeQuorumResponse;
import io.tidemark.v1.ControllerServiceGrpc;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.GroupServiceGrpc;
import io.tidemark.v1.NodeServiceGrpc;
import io.tidemark.v1.SecurityServiceGrpc;
import io.tidemark.v1.TransactionServiceGrpc;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The access control that precedes the request layer. It defers clients until the node's ACLs are current, and authorizes the
 * RPCs that are implemented outside that layer. An RPC without a declared permission is reserved for nodes.
 */
final class AccessCalls implements ServerInterceptor {
    private static final Set<String> OUTSIDE_REQUEST_LAYER =
            Set.of(ControllerServiceGrpc.SERVICE_NAME, NodeServiceGrpc.SERVICE_NAME);

    /** While the node loads its metadata, their responses would be incomplete or call a topic unknown, and would not show why. */
    private static final Set<String> NEED_METADATA = Stream.of(
                    GroupServiceGrpc.getListGroupsMethod(),
                    TransactionServiceGrpc.getListTransactionsMethod(),
                    AdminServiceGrpc.getDescribeConfigsMethod(),
                    AdminServiceGrpc.getAlterConfigsMethod(),
                    AdminServiceGrpc.getCreatePartitionsMethod(),
                    AdminServiceGrpc.getDeleteTopicMethod(),
                    AdminServiceGrpc.getUndeleteTopicMethod(),
                    AdminServiceGrpc.getChangeRetractionsMethod(),
                    AdminServiceGrpc.getPlanReassignmentsMethod(),
                    AdminServiceGrpc.getAlterReassignmentsMethod(),
                    AdminServiceGrpc.getElectLeadersMethod())
            .map(MethodDescriptor::getFullMethodName)
            .collect(Collectors.toUnmodifiableSet());

    private final Authorizer authorizer;

    AccessCalls(Authorizer authorizer) {
        this.authorizer = authorizer;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        RequestContext context = CallContext.current();
        MethodDescriptor<Q, R> method = call.getMethodDescriptor();
        StatusRuntimeException refusal = refusal(context, method);
        if (refusal != null) {
            call.close(refusal.getStatus(), Objects.requireNonNullElseGet(refusal.getTrailers(), Metadata::new));
            return new ServerCall.Listener<>() {};
        }
        return method.getFullMethodName()
                        .equals(ControllerServiceGrpc.getChangeQuorumMethod().getFullMethodName())
                ? new QuorumChange<>(call, context).start(headers, next)
                : next.startCall(call, headers);
    }

    @Nullable
    StatusRuntimeException refusal(RequestContext context, MethodDescriptor<?, ?> method) {
        String name = method.getFullMethodName();
        if (RpcPermissions.isHealth(name) || RpcPermissions.isReflection(name)) {
            return null;
        }
        if (authorizer.defers(context) || (!authorizer.isReady() && usesSecurityTables(method))) {
            return Status.UNAVAILABLE
                    .withDescription("this node has not loaded the current ACLs yet; retry")
                    .asRuntimeException();
        }
        if (!authorizer.isReady() && NEED_METADATA.contains(name)) {
            return Status.UNAVAILABLE
                    .withDescription("this node has not loaded the current metadata from its quorum yet; retry")
                    .asRuntimeException();
        }
        Permission required = Objects.requireNonNullElse(RpcPermissions.of(name), Permission.CLUSTER_ACTION);
        boolean checkedHere = required == Permission.CLUSTER_ACTION
                ? !RpcPermissions.WITHOUT_ACL.contains(name)
                : OUTSIDE_REQUEST_LAYER.contains(method.getServiceName());
        Refusal denied = checkedHere ? authorizer.check(context, required, Authorizer.CLUSTER) : null;
        return denied == null ? null : Faults.refused("NOT_AUTHORIZED", denied);
    }

    /** These calls wait in every mode, for super users too: a mirror or a backup would copy an old or empty list of ACLs. */
    private static boolean usesSecurityTables(MethodDescriptor<?, ?> method) {
        return SecurityServiceGrpc.SERVICE_NAME.equals(method.getServiceName())
                && !RpcPermissions.WITHOUT_ACL.contains(method.getFullMethodName());
    }

    /** Audits a ChangeQuorum call once, even if the caller does not wait for the outcome. */
    private final class QuorumChange<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final RequestContext context;
        private final AtomicReference<@Nullable Message> unrecorded = new AtomicReference<>();

        QuorumChange(ServerCall<Q, R> call, RequestContext context) {
            super(call);
            this.context = context;
        }

        ServerCall.Listener<Q> start(Metadata headers, ServerCallHandler<Q, R> next) {
            return new SimpleForwardingServerCallListener<Q>(next.startCall(this, headers)) {
                @Override
                public void onMessage(Q request) {
                    // A request that cannot be parsed arrives as an exception.
                    if (request instanceof Message parsed) {
                        unrecorded.set(parsed);
                    }
                    super.onMessage(request);
                }

                @Override
                public void onCancel() {
                    audit(ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT);
                    super.onCancel();
                }

                @Override
                public void onComplete() {
                    audit(ErrorCode.ERROR_CODE_UNKNOWN_SERVER_ERROR);
                    super.onComplete();
                }
            };
        }

        @Override
        public void sendMessage(R response) {
            audit(((ChangeQuorumResponse) response).getError());
            super.sendMessage(response);
        }

        private void audit(ErrorCode outcome) {
            Message request = unrecorded.getAndSet(null);
            if (request != null && outcome != ErrorCode.ERROR_CODE_NOT_CONTROLLER) {
                authorizer.audit().changed(context, "ChangeQuorum", request, outcome);
            }
        }
    }
}
