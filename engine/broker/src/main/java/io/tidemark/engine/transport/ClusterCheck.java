// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.tidemark.warning.Names;
import io.tidemark.wire.ClusterIdHeader;
import java.util.List;

/** Rejects a call that is meant for another cluster, whose address this node may have taken. */
public record ClusterCheck(String clusterId) implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        String meant = ClusterIdHeader.read(headers);
        if (meant == null || meant.equals(clusterId)) {
            return next.startCall(call, headers);
        }
        // As after a wrong certificate, the client tries its other addresses and then gives up.
        call.close(
                Status.UNAUTHENTICATED.withDescription(
                        "this node does not belong to cluster " + Names.brief(List.of(meant))
                                + "; start that cluster, or name this one with --cluster, --bootstrap-server or cluster.id"),
                new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
