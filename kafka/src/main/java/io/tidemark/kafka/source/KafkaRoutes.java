// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

import io.tidemark.client.metadata.NodeAddress;
import io.tidemark.kafka.api.KafkaIds;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.SourceRoutes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;

/** Asks Kafka's brokers for leaders. They take turns, so that one with stale metadata cannot stall the link. One thread. */
final class KafkaRoutes {
    private static final int TIMEOUT_MS = 3_000;
    private static final int RESPONSE_MAX_BYTES = 4 << 20;

    private final KafkaNetwork network;
    private final List<NodeAddress> bootstrap;
    private final String clusterId;
    private List<NodeAddress> live = List.of();
    private int turn;

    KafkaRoutes(KafkaNetwork network, List<NodeAddress> bootstrap, String clusterId) {
        this.network = network;
        this.bootstrap = bootstrap;
        this.clusterId = clusterId;
    }

    static CompletableFuture<String> clusterId(KafkaNetwork network, NodeAddress node) {
        return network.send(node, new MetadataRequest.Builder(List.of(), false), RESPONSE_MAX_BYTES, TIMEOUT_MS)
                .thenApply(response -> ((MetadataResponse) response).clusterId());
    }

    SourceRoutes lookUp(Set<String> topics) {
        List<NodeAddress> nodes = new ArrayList<>(live);
        Collections.rotate(nodes, turn++);
        nodes.addAll(bootstrap);
        String problem = "";
        SourceRoutes foreign = null;
        for (NodeAddress node : new LinkedHashSet<>(nodes)) {
            try {
                var response = (MetadataResponse) network.send(
                                node,
                                new MetadataRequest.Builder(List.copyOf(topics), false),
                                RESPONSE_MAX_BYTES,
                                TIMEOUT_MS)
                        .get();
                if (clusterId.equals(response.clusterId())) {
                    return routes(response, topics);
                }
                live = live.stream().filter(known -> !known.equals(node)).toList();
                foreign = SourceRoutes.wrongCluster(clusterId, response.clusterId());
            } catch (ExecutionException failure) {
                problem =
                        Objects.requireNonNullElse(failure.getCause(), failure).getMessage();
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                break;
            }
        }
        if (foreign != null) {
            return foreign;
        }
        throw new SourceException("no broker of the source cluster responds: " + problem, null);
    }

    private SourceRoutes routes(MetadataResponse response, Set<String> topics) {
        live = response.brokers().stream()
                .map(broker -> new NodeAddress(broker.host(), broker.port()))
                .toList();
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
}
