// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.FetchRequests;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.Responder;
import io.tidemark.engine.request.group.GroupRequests;
import io.tidemark.engine.request.share.ShareConnection;
import io.tidemark.engine.request.share.ShareDescriptions;
import io.tidemark.engine.request.share.ShareRequests;
import io.tidemark.v1.DescribeSharePartitionsRequest;
import io.tidemark.v1.DescribeSharePartitionsResponse;
import io.tidemark.v1.ShareFetchRequest;
import io.tidemark.v1.ShareFetchResponse;
import io.tidemark.v1.ShareHeartbeatRequest;
import io.tidemark.v1.ShareHeartbeatResponse;
import io.tidemark.v1.ShareServiceGrpc;

/** The gRPC adapter of share groups. */
final class ShareService extends ShareServiceGrpc.ShareServiceImplBase {
    private final GroupRequests groups;
    private final ShareRequests shares;
    private final DataPath path;

    ShareService(GroupRequests groups, DataPath path) {
        this.groups = groups;
        this.shares = groups.part(ShareRequests.class);
        this.path = path;
    }

    @Override
    public void shareHeartbeat(ShareHeartbeatRequest request, StreamObserver<ShareHeartbeatResponse> observer) {
        UnaryCalls.later(request, observer, groups::shareHeartbeat);
    }

    @Override
    public StreamObserver<ShareFetchRequest> shareFetch(StreamObserver<ShareFetchResponse> observer) {
        RequestContext context = CallContext.current();
        ShareConnection connection = shares.connect();
        FetchStream.Fetches<ShareFetchRequest, ShareFetchResponse> operation = new FetchStream.Fetches<>() {
            @Override
            public FetchRequests.Fetch begin(
                    ShareFetchRequest request, FetchStream<ShareFetchRequest, ShareFetchResponse> stream) {
                Responder<ShareFetchResponse> reply = stream.reply(observer::onNext);
                return shares.fetch(context, connection, request, reply::respond);
            }

            @Override
            public void close() {
                connection.close();
            }
        };
        return new FetchStream<>(
                        context, operation, path.quotas().requests(), (ServerCallStreamObserver<ShareFetchResponse>)
                                observer)
                .start();
    }

    @Override
    public void describeSharePartitions(
            DescribeSharePartitionsRequest request, StreamObserver<DescribeSharePartitionsResponse> observer) {
        UnaryCalls.later(request, observer, new ShareDescriptions(shares, path)::describe);
    }
}
