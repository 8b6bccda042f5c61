// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.stub.StreamObserver;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.Responder;

/** Sends the outcome of a request as the response or the status of a unary call. */
record UnaryResponder<T>(StreamObserver<T> observer) implements Responder<T> {
    @Override
    public void respond(T response) {
        observer.onNext(response);
        observer.onCompleted();
    }

    @Override
    public void fail(String reason, Refusal refusal) {
        observer.onError(Faults.refused(reason, refusal));
    }
}
