// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.stub.StreamObserver;
import io.tidemark.v1.DescribeNodeSecurityRequest;
import io.tidemark.v1.DescribeNodeSecurityResponse;
import io.tidemark.v1.NodeServiceGrpc;
import java.util.function.Supplier;

/** Describes this node. The server's interceptors authorize its calls. */
public final class NodeService extends NodeServiceGrpc.NodeServiceImplBase {
    private final Supplier<DescribeNodeSecurityResponse> security;

    /** @param security must not block */
    public NodeService(Supplier<DescribeNodeSecurityResponse> security) {
        this.security = security;
    }

    @Override
    public void describeNodeSecurity(
            DescribeNodeSecurityRequest request, StreamObserver<DescribeNodeSecurityResponse> observer) {
        UnaryCalls.now(request, observer, (context, empty) -> security.get());
    }
}
