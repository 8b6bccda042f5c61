// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import java.io.InputStream;

/**
 * Makes a service parse its requests as {@link AliasingMarshaller} does, within a limit on the objects of one request. gRPC
 * hides a marshaller's exception from the client, so the failure travels to the call's listener as a value. Unknown fields are
 * discarded.
 */
public final class BoundedRequests {
    private BoundedRequests() {}

    /** The same service on the wire, except that its listener throws INVALID_ARGUMENT for a request over a limit. */
    public static ServerServiceDefinition of(ServerServiceDefinition service, long objectBytes, int decompressedBytes) {
        return AliasingMarshaller.mapMethods(service, method -> bounded(method, objectBytes, decompressedBytes));
    }

    private static <Q, R> ServerMethodDefinition<?, ?> bounded(
            ServerMethodDefinition<Q, R> stock, long objectBytes, int decompressedBytes) {
        MethodDescriptor<Q, R> method = AliasingMarshaller.aliasing(stock.getMethodDescriptor());
        if (!(method.getRequestMarshaller() instanceof AliasingMarshaller<Q> requests)) {
            return stock;
        }
        MethodDescriptor<Object, R> bounded = method.toBuilder(
                        new Parsing(requests.withoutUnknownFields(), objectBytes, decompressedBytes),
                        method.getResponseMarshaller())
                .build();
        return ServerMethodDefinition.create(
                bounded, (call, headers) -> start(stock.getServerCallHandler(), call, headers));
    }

    // Only parsed requests reach the handler's listener, and a call itself never yields a request.
    @SuppressWarnings("unchecked")
    private static <R> ServerCall.Listener<Object> start(
            ServerCallHandler<?, R> handler, ServerCall<Object, R> call, Metadata headers) {
        return new SimpleForwardingServerCallListener<>(
                ((ServerCallHandler<Object, R>) handler).startCall(call, headers)) {
            @Override
            public void onMessage(Object message) {
                if (message instanceof StatusRuntimeException refused) {
                    throw refused;
                }
                super.onMessage(message);
            }
        };
    }

    private record Parsing(AliasingMarshaller<?> requests, long objectBytes, int decompressedBytes)
            implements MethodDescriptor.Marshaller<Object> {
        @Override
        public Object parse(InputStream message) {
            try {
                return requests.parse(message, objectBytes, decompressedBytes);
            } catch (StatusRuntimeException refused) {
                return refused;
            }
        }

        @Override
        public InputStream stream(Object request) {
            throw new UnsupportedOperationException("a server sends no requests");
        }
    }
}
