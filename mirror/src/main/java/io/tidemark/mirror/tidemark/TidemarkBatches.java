// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.tidemark;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.tidemark.client.metadata.CallFault;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClientKeys;
import io.tidemark.client.metadata.Connections;
import io.tidemark.client.metadata.Lane;
import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.client.metadata.UnaryCall;
import io.tidemark.mirror.source.BatchSource;
import io.tidemark.mirror.source.RouteRefresher;
import io.tidemark.mirror.source.SourceFetch;
import io.tidemark.mirror.source.SourcePartition;
import io.tidemark.mirror.source.SourceRead;
import io.tidemark.mirror.source.SourceRoutes;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchServiceGrpc;
import io.tidemark.wire.AliasingMarshaller;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Fetches from a Tidemark cluster, over one connection per broker. */
final class TidemarkBatches implements BatchSource {
    private static final MethodDescriptor<FetchRequest, FetchResponse> FETCH =
            AliasingMarshaller.aliasing(FetchServiceGrpc.getFetchMethod());

    /** The copier reserves memory for every response, so flow control need not cost it round trips. */
    private static final int WINDOW_BYTES = 128 << 20;

    private final Connections connections;
    private final RouteRefresher refresher;

    TidemarkBatches(ClientConfig config, String clusterId) {
        connections = Connections.of(config, WINDOW_BYTES);
        refresher = new RouteRefresher(
                new RouteLookup(connections, config.get(ClientKeys.BOOTSTRAP_SERVERS), clusterId)::lookUp);
    }

    @Override
    public int leaderOf(SourcePartition partition) {
        return refresher.routes().leaderId(partition);
    }

    @Override
    public void fetch(SourceFetch fetch, Consumer<List<SourceRead>> done) {
        SourceRoutes routes = refresher.routesFor(fetch);
        List<SourceRoutes.Leader> leaders = routes.leaders(fetch);
        if (leaders.isEmpty()) {
            done.accept(refresher.observe(routes.explain(fetch)));
            return;
        }
        NodeAddress node = new NodeAddress(leaders.get(0).host(), leaders.get(0).port());
        ManagedChannel channel = connections.channel(node, Lane.FETCH);
        OversizeWatch oversize = new OversizeWatch();
        CallOptions options = oversize.addTo(CallOptions.DEFAULT)
                .withDeadlineAfter(SourceFetch.TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .withMaxInboundMessageSize(fetch.responseMaxBytes());
        ClientCall<FetchRequest, FetchResponse> call = channel.newCall(FETCH, options);
        ClientCalls.asyncUnaryCall(call, FetchWire.request(fetch, leaders), new StreamObserver<>() {
            private FetchResponse response = FetchResponse.getDefaultInstance();

            @Override
            public void onNext(FetchResponse value) {
                response = value;
            }

            @Override
            public void onCompleted() {
                done.accept(refresher.observe(FetchWire.reads(fetch, response, UnaryCall.connectionOf(call))));
            }

            @Override
            public void onError(Throwable failure) {
                CallFault fault = CallFault.of(failure);
                boolean tooLarge = oversize.explains(failure);
                if (fault.isConnectionFault()) {
                    connections.drop(node, Lane.FETCH, channel);
                }
                done.accept(refresher.observe(fetch.failed(
                        tooLarge ? SourceRead.Cause.TOO_LARGE : SourceRead.Cause.UNAVAILABLE,
                        "cannot fetch from source broker " + node + ": " + fault.message())));
            }
        });
    }

    @Override
    public void close() {
        refresher.close();
        connections.close();
    }
}
