// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.tidemark;

import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.Status;

/**
 * Recognizes a unary response that exceeds its call's limit. gRPC has one status code for that and for an overloaded server. But such
 * a server refuses before it sends headers, or resets a message that has begun, whereas the limit stops a message from beginning.
 */
final class OversizeWatch extends ClientStreamTracer {
    private volatile boolean awaitsMessage;

    /** The options for the one call that this watches. */
    CallOptions addTo(CallOptions options) {
        return options.withStreamTracerFactory(new Factory() {
            @Override
            public ClientStreamTracer newClientStreamTracer(StreamInfo info, Metadata headers) {
                return OversizeWatch.this;
            }
        });
    }

    @Override
    public void inboundHeaders() {
        awaitsMessage = true;
    }

    @Override
    public void inboundMessage(int sequence) {
        awaitsMessage = false;
    }

    boolean explains(Throwable failure) {
        return awaitsMessage && Status.fromThrowable(failure).getCode() == Status.Code.RESOURCE_EXHAUSTED;
    }
}
