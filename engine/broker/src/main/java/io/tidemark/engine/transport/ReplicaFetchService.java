// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.ReplicaRequests;
import io.tidemark.v1.ReadCopyRequest;
import io.tidemark.v1.ReadCopyResponse;
import io.tidemark.v1.ReplicaFetchRequest;
import io.tidemark.v1.ReplicaFetchResponse;
import io.tidemark.v1.ReplicaServiceGrpc;

/** The gRPC adapter of follower fetches. */
public final class ReplicaFetchService extends ReplicaServiceGrpc.ReplicaServiceImplBase {
    private final ReplicaRequests requests;
    private final DataPath path;

    /** With the budgets of a node. */
    public ReplicaFetchService(DataPath path) {
        this.requests = new ReplicaRequests(path);
        this.path = path;
    }

    @Override
    public StreamObserver<ReplicaFetchRequest> replicaFetch(StreamObserver<ReplicaFetchResponse> observer) {
        return new ReplicaFetchStream(
                        CallContext.current(), requests, (ServerCallStreamObserver<ReplicaFetchResponse>) observer)
                .start();
    }

    @Override
    public void readCopy(ReadCopyRequest request, StreamObserver<ReadCopyResponse> observer) {
        UnaryCalls.later(request, observer, (context, same) -> ReplicaCopies.answer(path, context, same));
    }
}
