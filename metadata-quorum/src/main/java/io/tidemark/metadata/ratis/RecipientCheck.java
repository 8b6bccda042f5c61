// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import java.util.function.IntPredicate;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Rejects Raft requests that are addressed to another voter. Ratis does not check the recipient, so a node that took
 * over another voter's address would acknowledge entries for both and count twice towards a majority. A new disk would
 * vote as the old one, and receive its entries in the middle of a snapshot. With TLS, the check also
 * rejects requests whose sender is not the certificate's node, and Ratis' client and admin services, which no node
 * uses. Finally, it rejects a candidate of an outdated release, and what the {@link LogRoom} does not admit, which the sender retries.
 */
final class RecipientCheck implements ServerInterceptor {
    /** The node id in the peer's certificate; absent on a plaintext connection. */
    static final Attributes.Key<Integer> SENDER = Attributes.Key.create("tidemark-node");

    private final RaftPeerId self;
    private final LogRoom room;
    private final IntPredicate isOutdated;

    RecipientCheck(RaftPeerId self, LogRoom room, IntPredicate isOutdated) {
        this.isOutdated = isOutdated;
        this.room = room;
        this.self = self;
    }

    /** The parameters of a Raft server without TLS, which install the check. */
    Parameters forNode(DurableReplies replies) {
        Parameters parameters = new Parameters();
        GrpcConfigKeys.Server.setServicesCustomizer(parameters, (server, types) -> {
            IdleConnections idle = new IdleConnections();
            return server.protocolNegotiator(idle)
                    .intercept(replies)
                    .intercept(idle)
                    .intercept(this);
        });
        return parameters;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Integer sender = call.getAttributes().get(SENDER);
        if (sender != null
                && !RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(
                        call.getMethodDescriptor().getServiceName())) {
            call.close(
                    Status.PERMISSION_DENIED.withDescription("this port serves only Raft between voters"),
                    new Metadata());
            return new ServerCall.Listener<>() {};
        }
        return new SimpleForwardingServerCallListener<Q>(next.startCall(call, headers)) {
            private boolean rejected;

            @Override
            public void onMessage(Q request) {
                if (rejected) {
                    return;
                }
                RaftRpcRequestProto header = header(request);
                if (sender != null
                        && header != null
                        && !header.getRequestorId().toStringUtf8().startsWith(sender + "-")) {
                    rejected = true;
                    call.close(
                            Status.PERMISSION_DENIED.withDescription(
                                    "node " + sender + " cannot send requests as another node"),
                            new Metadata());
                } else if (request instanceof RequestVoteRequestProto vote && isFromOutdatedVoter(vote)) {
                    rejected = true;
                    call.close(
                            Status.UNAVAILABLE.withDescription(
                                    "the candidate lacks the cluster's feature level; upgrade it"),
                            new Metadata());
                } else if (!hasRoomFor(request)) {
                    rejected = true;
                    call.close(Status.UNAVAILABLE.withDescription(LogRoom.REFUSAL), new Metadata());
                } else if (header == null || header.getReplyId().equals(self.toByteString())) {
                    super.onMessage(request);
                } else {
                    rejected = true;
                    call.close(
                            Status.UNAVAILABLE.withDescription("another voter listens at this address"),
                            new Metadata());
                }
            }

            @Override
            public void onHalfClose() {
                if (!rejected) {
                    super.onHalfClose();
                }
            }
        };
    }

    private boolean isFromOutdatedVoter(RequestVoteRequestProto vote) {
        return isOutdated.test(
                QuorumIdentity.nodeId(RaftPeerId.valueOf(vote.getServerRequest().getRequestorId())));
    }

    private boolean hasRoomFor(Object request) {
        if (request instanceof AppendEntriesRequestProto append) {
            return append.getEntriesCount() == 0 || room.admits(append.getSerializedSize(), append.getLeaderTerm());
        }
        return room.admitsFiles();
    }

    private static @Nullable RaftRpcRequestProto header(Object request) {
        if (request instanceof AppendEntriesRequestProto append) {
            return append.getServerRequest();
        }
        if (request instanceof InstallSnapshotRequestProto snapshot) {
            return snapshot.getServerRequest();
        }
        if (request instanceof StartLeaderElectionRequestProto election) {
            return election.getServerRequest();
        }
        return request instanceof RequestVoteRequestProto vote ? vote.getServerRequest() : null;
    }
}
