// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.kafka.api.KafkaIds;
import io.tidemark.mirror.source.RoutedSource;
import io.tidemark.mirror.source.SourceFetch;
import io.tidemark.mirror.source.SourceRead;
import io.tidemark.mirror.source.SourceRoutes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.jspecify.annotations.Nullable;

/** Fetches committed batches from Kafka without decoding their records. */
final class KafkaBatches extends RoutedSource {
    private static final int LOOKUP_TIMEOUT_MS = 3_000;
    private static final int LOOKUP_MAX_BYTES = 4 << 20;

    private final KafkaNetwork network;
    private final DroppedTiers tiers;

    KafkaBatches(List<NodeAddress> bootstrap, String clusterId, KafkaNetwork network) {
        super(bootstrap, clusterId);
        this.network = network;
        tiers = new DroppedTiers(network);
    }

    @Override
    protected void send(SourceFetch fetch, List<SourceRoutes.Leader> leaders, Consumer<List<SourceRead>> done) {
        var unused = new KafkaFetch(network, fetch, leaders)
                .start()
                .thenApply(refresher::observe)
                .thenCompose(reads -> tiers.explain(leaders.get(0), fetch, reads))
                .thenAccept(done);
    }

    static CompletableFuture<String> clusterId(KafkaNetwork network, NodeAddress node) {
        return network.send(node, new MetadataRequest.Builder(List.of(), false), LOOKUP_MAX_BYTES, LOOKUP_TIMEOUT_MS)
                .thenApply(response -> ((MetadataResponse) response).clusterId());
    }

    @Override
    protected @Nullable SourceRoutes ask(NodeAddress node, Set<String> topics)
            throws ExecutionException, InterruptedException {
        var request = new MetadataRequest.Builder(List.copyOf(topics), false);
        var response = (MetadataResponse)
                network.send(node, request, LOOKUP_MAX_BYTES, LOOKUP_TIMEOUT_MS).get();
        return isSource(node, response.clusterId()) ? routes(response, topics) : null;
    }

    @Override
    protected String describe(NodeAddress node, ExecutionException failure) {
        return String.valueOf(
                Objects.requireNonNullElse(failure.getCause(), failure).getMessage());
    }

    private SourceRoutes routes(MetadataResponse response, Set<String> topics) {
        onBrokers(response.brokers().stream()
                .map(broker -> new NodeAddress(broker.host(), broker.port()))
                .toList());
        Map<String, SourceRoutes.Topic> found = new HashMap<>();
        String problem = "";
        for (var topic : response.data().topics()) {
            Errors error = Errors.forCode(topic.errorCode());
            Map<Integer, SourceRoutes.Leader> leaders = new HashMap<>();
            for (var partition : topic.partitions()) {
                Node leader = response.brokersById().get(partition.leaderId());
                if (leader != null) {
                    leaders.put(
                            partition.partitionIndex(),
                            new SourceRoutes.Leader(
                                    leader.id(), partition.leaderEpoch(), leader.host(), leader.port()));
                }
            }
            if (error == Errors.NONE) {
                found.put(topic.name(), new SourceRoutes.Topic(KafkaIds.fromKafka(topic.topicId()), leaders));
            } else if (error != Errors.UNKNOWN_TOPIC_OR_PARTITION) {
                problem = "cannot describe Kafka topic " + topic.name() + ": " + error.message();
            }
        }
        return new SourceRoutes(found, topics, problem);
    }

    @Override
    public void close() {
        refresher.close();
        network.close();
    }
}
