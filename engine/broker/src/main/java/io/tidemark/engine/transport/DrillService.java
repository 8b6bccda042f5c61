// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.stub.StreamObserver;
import io.tidemark.engine.request.admin.DrillRequests;
import io.tidemark.v1.ChangeDrillRequest;
import io.tidemark.v1.ChangeDrillResponse;
import io.tidemark.v1.DrillServiceGrpc;

/** The gRPC adapter of {@link DrillRequests}. */
public final class DrillService extends DrillServiceGrpc.DrillServiceImplBase {
    private final DrillRequests requests;

    /** Serves the given operations. */
    public DrillService(DrillRequests requests) {
        this.requests = requests;
    }

    @Override
    public void changeDrill(ChangeDrillRequest request, StreamObserver<ChangeDrillResponse> observer) {
        UnaryCalls.later(request, observer, requests::changeDrill);
    }
}
