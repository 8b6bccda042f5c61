// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.FetchRequests;
import io.tidemark.engine.request.LentResponse;
import io.tidemark.engine.request.OffsetRequests;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.RequestTimeQuota;
import io.tidemark.engine.request.Responder;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchServiceGrpc;
import io.tidemark.v1.ListOffsetsRequest;
import io.tidemark.v1.ListOffsetsResponse;

/** The gRPC adapter of consumer fetches and offset look-ups. */
public final class FetchService extends FetchServiceGrpc.FetchServiceImplBase {
    private final FetchRequests fetches;
    private final OffsetRequests offsets;
    private final RequestTimeQuota quota;

    /** With the budgets of a node. */
    public FetchService(DataPath path) {
        this.fetches = new FetchRequests(path);
        this.offsets = new OffsetRequests(path);
        this.quota = path.quotas().requests();
    }

    @Override
    public void fetch(FetchRequest request, StreamObserver<FetchResponse> observer) {
        ServerCallStreamObserver<FetchResponse> call = (ServerCallStreamObserver<FetchResponse>) observer;
        LendingCalls.Call<?, ?> lending = LendingCalls.current();
        // gRPC runs one of the handlers after this method has returned: the close handler once the socket has the
        // trailers.
        FetchRequests.Fetch fetch = lending == null
                ? fetches.fetch(CallContext.current(), request, new UnaryResponder<>(call))
                : fetches.borrow(CallContext.current(), request, new LentResponder(lending, call));
        call.setOnCancelHandler(fetch::close);
        call.setOnCloseHandler(fetch::close);
    }

    @Override
    public StreamObserver<FetchRequest> fetchStream(StreamObserver<FetchResponse> observer) {
        RequestContext context = CallContext.current();
        LendingCalls.Call<?, ?> lending = LendingCalls.current();
        FetchStream.Fetches<FetchRequest, FetchResponse> operation = (request, stream) -> lending == null
                ? fetches.fetch(context, request, stream.reply(observer::onNext))
                : fetches.borrow(
                        context,
                        request,
                        stream.reply(response -> lending.send(response, LentFrames::ofConsumer, observer)));
        return new FetchStream<>(context, operation, quota, (ServerCallStreamObserver<FetchResponse>) observer).start();
    }

    @Override
    public void listOffsets(ListOffsetsRequest request, StreamObserver<ListOffsetsResponse> observer) {
        offsets.list(CallContext.current(), request, new UnaryResponder<>(observer));
    }

    private record LentResponder(LendingCalls.Call<?, ?> call, StreamObserver<FetchResponse> observer)
            implements Responder<LentResponse<FetchResponse>> {
        @Override
        public void respond(LentResponse<FetchResponse> response) {
            call.send(response, LentFrames::ofConsumer, observer);
            observer.onCompleted();
        }

        @Override
        public void fail(String reason, Refusal refusal) {
            observer.onError(Faults.refused(reason, refusal));
        }
    }
}
