// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.stub.StreamObserver;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.ImportRequests;
import io.tidemark.v1.ImportRequest;
import io.tidemark.v1.ImportResponse;
import io.tidemark.v1.TransferServiceGrpc;

/** The gRPC adapter of imports. */
public final class TransferService extends TransferServiceGrpc.TransferServiceImplBase {
    private final ImportRequests imports;

    /** With the budgets and the {@code message.max.bytes} of a node. */
    public TransferService(DataPath path, int nodeMaxMessageBytes) {
        this.imports = new ImportRequests(path, path.decoding(), nodeMaxMessageBytes);
    }

    @Override
    public void import_(ImportRequest request, StreamObserver<ImportResponse> observer) {
        imports.importBatches(CallContext.current(), request, new UnaryResponder<>(observer)::respond);
    }
}
