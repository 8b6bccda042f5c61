// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.OffsetRequests;
import io.tidemark.engine.request.ProduceRequests;
import io.tidemark.engine.request.RequestTimeQuota;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.runtime.ProducerIds;
import io.tidemark.engine.runtime.TopicSettings;
import io.tidemark.v1.DeleteRecordsRequest;
import io.tidemark.v1.DeleteRecordsResponse;
import io.tidemark.v1.InitProducerIdRequest;
import io.tidemark.v1.InitProducerIdResponse;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ProduceResponse;
import io.tidemark.v1.ProduceServiceGrpc;
import io.tidemark.v1.ProduceStreamRequest;
import io.tidemark.v1.ProduceStreamResponse;

/** The gRPC adapter of writes and record deletions. */
public final class ProduceService extends ProduceServiceGrpc.ProduceServiceImplBase {
    private final ProduceRequests writes;
    private final OffsetRequests offsets;
    private final RequestTimeQuota quota;

    /** With the budgets of a node. */
    public ProduceService(DataPath path, TopicSettings settings, ProducerIds producerIds, Clock clock) {
        this.writes = new ProduceRequests(path, settings, producerIds, clock);
        this.offsets = new OffsetRequests(path);
        this.quota = path.quotas().requests();
    }

    @Override
    public void produce(ProduceRequest request, StreamObserver<ProduceResponse> observer) {
        writes.produce(CallContext.current(), request, () -> {}, new UnaryResponder<>(observer)::respond);
    }

    @Override
    public StreamObserver<ProduceStreamRequest> produceStream(StreamObserver<ProduceStreamResponse> observer) {
        return new ProduceStream(CallContext.current(), writes, quota, (ServerCallStreamObserver<ProduceStreamResponse>)
                        observer)
                .start();
    }

    @Override
    public void deleteRecords(DeleteRecordsRequest request, StreamObserver<DeleteRecordsResponse> observer) {
        offsets.delete(CallContext.current(), request, new UnaryResponder<>(observer));
    }

    @Override
    public void initProducerId(InitProducerIdRequest request, StreamObserver<InitProducerIdResponse> observer) {
        writes.initProducerId(CallContext.current(), new UnaryResponder<>(observer)::respond);
    }
}
