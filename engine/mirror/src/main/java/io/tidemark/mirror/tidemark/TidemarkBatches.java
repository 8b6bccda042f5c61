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
import io.tidemark.client.metadata.Pause;
import io.tidemark.client.metadata.UnaryCall;
import io.tidemark.engine.request.WireIds;
import io.tidemark.mirror.source.RoutedSource;
import io.tidemark.mirror.source.SourceFetch;
import io.tidemark.mirror.source.SourceRead;
import io.tidemark.mirror.source.SourceRoutes;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.BrokerDescription;
import io.tidemark.v1.DescribeClusterRequest;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.DescribeTopicsRequest;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchServiceGrpc;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TopicDescription;
import io.tidemark.wire.AliasingMarshaller;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Fetches from a Tidemark cluster, over one connection per broker. */
final class TidemarkBatches extends RoutedSource {
    private static final MethodDescriptor<FetchRequest, FetchResponse> FETCH =
            AliasingMarshaller.aliasing(FetchServiceGrpc.getFetchMethod());

    /** The copier reserves memory for every response, so flow control need not cost it round trips. */
    private static final int WINDOW_BYTES = 128 << 20;

    private static final int LOOKUP_TIMEOUT_MS = 2_000;
    private static final int TOPICS_PER_REQUEST = 100;

    private final Connections connections;

    TidemarkBatches(ClientConfig config, String clusterId) {
        this(Connections.of(config, WINDOW_BYTES), config.get(ClientKeys.BOOTSTRAP_SERVERS), clusterId);
    }

    private TidemarkBatches(Connections connections, List<NodeAddress> bootstrap, String clusterId) {
        super(bootstrap, clusterId);
        this.connections = connections;
    }

    @Override
    protected void send(SourceFetch fetch, List<SourceRoutes.Leader> leaders, Consumer<List<SourceRead>> done) {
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
    protected @Nullable SourceRoutes ask(NodeAddress node, Set<String> topics) throws ExecutionException {
        var cluster =
                ask(node, AdminServiceGrpc.getDescribeClusterMethod(), DescribeClusterRequest.getDefaultInstance());
        return isSource(node, cluster.getClusterId()) ? routes(node, cluster, topics) : null;
    }

    @Override
    protected String describe(NodeAddress node, ExecutionException failure) {
        return node + " " + CallFault.of(failure).message();
    }

    /** Null if the node has just started, and cannot tell whether a topic exists. */
    private @Nullable SourceRoutes routes(NodeAddress node, DescribeClusterResponse cluster, Set<String> topics)
            throws ExecutionException {
        Map<Integer, NodeAddress> brokers = new TreeMap<>();
        for (BrokerDescription broker : cluster.getBrokersList()) {
            if (!broker.getFenced()) {
                brokers.put(broker.getBrokerId(), NodeAddress.of(broker.getEndpoint()));
            }
        }
        onBrokers(List.copyOf(brokers.values()));
        Map<String, SourceRoutes.Topic> found = new HashMap<>();
        List<String> names = List.copyOf(topics);
        for (int from = 0; from < names.size(); from += TOPICS_PER_REQUEST) {
            var request = DescribeTopicsRequest.newBuilder()
                    .addAllNames(names.subList(from, Math.min(names.size(), from + TOPICS_PER_REQUEST)))
                    .build();
            for (TopicDescription topic : ask(node, AdminServiceGrpc.getDescribeTopicsMethod(), request)
                    .getTopicsList()) {
                if (topic.getError() == ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE) {
                    return null;
                }
                UUID topicId = WireIds.fromWire(topic.getTopicId());
                if (topicId != null) {
                    found.put(topic.getName(), new SourceRoutes.Topic(topicId, leaders(topic, brokers)));
                }
            }
        }
        return new SourceRoutes(found, topics, "");
    }

    private static Map<Integer, SourceRoutes.Leader> leaders(
            TopicDescription topic, Map<Integer, NodeAddress> brokers) {
        Map<Integer, SourceRoutes.Leader> leaders = new HashMap<>();
        for (PartitionRecord partition : topic.getPartitionsList()) {
            NodeAddress address = brokers.get(partition.getLeader());
            if (address != null) {
                leaders.put(
                        partition.getPartition(),
                        new SourceRoutes.Leader(
                                partition.getLeader(), partition.getLeaderEpoch(), address.host(), address.port()));
            }
        }
        return leaders;
    }

    private <Q, R> R ask(NodeAddress node, MethodDescriptor<Q, R> method, Q request) throws ExecutionException {
        return connections.ask(node, method, request, LOOKUP_TIMEOUT_MS, new Pause("look up the source's leaders"));
    }

    @Override
    public void close() {
        refresher.close();
        connections.close();
    }
}
