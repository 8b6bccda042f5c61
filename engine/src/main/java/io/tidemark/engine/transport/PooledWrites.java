// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.tidemark.engine.memory.BatchBuffers;
import io.tidemark.engine.memory.PooledBytes;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.ProduceServiceGrpc;
import io.tidemark.v1.ProduceStreamRequest;
import java.util.List;

/**
 * Receives the large batches of produce streams into pooled memory. As the outermost interceptor, it passes on only the
 * message, and holds the batches until the others and the service have handled or dropped that.
 */
final class PooledWrites implements ServerInterceptor {
    private static final String METHOD =
            ProduceServiceGrpc.getProduceStreamMethod().getFullMethodName();
    private static final List<SplitMessage.Layout> LAYOUTS = List.of(
            new SplitMessage.Layout(ProduceStreamRequest.PRODUCE_FIELD_NUMBER, ProduceRequest.BATCH_FIELD_NUMBER, 1),
            new SplitMessage.Layout(
                    ProduceStreamRequest.WRITES_FIELD_NUMBER,
                    ProduceRequest.BATCH_FIELD_NUMBER,
                    ProduceStream.WRITES_MAX));
    private static final ThreadLocal<List<PooledBytes>> BATCHES = ThreadLocal.withInitial(List::of);

    /**
     * The batch of each write in the message that this thread is delivering; none if they are in the message. Read it before
     * anything else.
     */
    static List<PooledBytes> currentBatches() {
        return BATCHES.get();
    }

    /** The same service on the wire. Its server needs this interceptor. */
    static ServerServiceDefinition receiveInto(BatchBuffers pool, ServerServiceDefinition service) {
        if (service.getMethod(METHOD) == null) {
            return service;
        }
        List<ServerMethodDefinition<?, ?>> methods = service.getMethods().stream()
                .<ServerMethodDefinition<?, ?>>map(method ->
                        method.getMethodDescriptor().getFullMethodName().equals(METHOD) ? pooled(method, pool) : method)
                .toList();
        ServiceDescriptor stock = service.getServiceDescriptor();
        ServiceDescriptor.Builder descriptor =
                ServiceDescriptor.newBuilder(stock.getName()).setSchemaDescriptor(stock.getSchemaDescriptor());
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder changed = ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(changed::addMethod);
        return changed.build();
    }

    @SuppressWarnings("unchecked") // The interceptor unwraps each request before the handler's listener gets it.
    private static <Q, R> ServerMethodDefinition<?, ?> pooled(ServerMethodDefinition<Q, R> stock, BatchBuffers pool) {
        MethodDescriptor<Q, R> method = stock.getMethodDescriptor();
        return ServerMethodDefinition.create(
                method.toBuilder(
                                new PoolingMarshaller<>(method.getRequestMarshaller(), pool, LAYOUTS),
                                method.getResponseMarshaller())
                        .build(),
                (ServerCallHandler<Received<Q>, R>) stock.getServerCallHandler());
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        ServerCall.Listener<Q> listener = next.startCall(call, headers);
        if (!call.getMethodDescriptor().getFullMethodName().equals(METHOD)) {
            return listener;
        }
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            @SuppressWarnings("unchecked") // See pooled().
            public void onMessage(Q message) {
                Received<Q> received = (Received<Q>) message;
                PooledBytes pooled = received.pooled();
                BATCHES.set(
                        pooled == null
                                ? List.of()
                                : received.batches().stream().map(pooled::part).toList());
                try {
                    super.onMessage(received.message());
                } finally {
                    BATCHES.set(List.of());
                    received.release();
                }
            }
        };
    }
}
