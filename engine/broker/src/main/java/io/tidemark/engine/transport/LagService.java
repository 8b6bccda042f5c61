// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.stub.StreamObserver;
import io.tidemark.engine.monitor.LagReader;
import io.tidemark.v1.LagServiceGrpc;
import io.tidemark.v1.ReadLagRequest;
import io.tidemark.v1.ReadLagResponse;

/** The gRPC adapter of {@link LagReader}. */
public final class LagService extends LagServiceGrpc.LagServiceImplBase {
    private final LagReader reader;
    private final LagReader forClients;

    /** Never blocks. */
    public LagService(LagReader reader, LagReader forClients) {
        this.forClients = forClients;
        this.reader = reader;
    }

    @Override
    public void readLag(ReadLagRequest request, StreamObserver<ReadLagResponse> observer) {
        UnaryCalls.later(request, observer, reader::read);
    }

    @Override
    public void describeLag(ReadLagRequest request, StreamObserver<ReadLagResponse> observer) {
        UnaryCalls.later(request, observer, forClients::read);
    }
}
