// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.api;

import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.BrokerListeners;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Node;
import org.jspecify.annotations.Nullable;

/** The addresses under which the Kafka clients of one listener reach the brokers. Thread-safe. */
public final class KafkaEndpoints {
    private final int selfId;
    private final Map<String, Endpoint> self;
    private final String listener;

    /** With this broker's own addresses by listener name, which are known before the metadata holds them. */
    public KafkaEndpoints(int selfId, Map<String, Endpoint> self) {
        this(selfId, self, BrokerListeners.KAFKA);
    }

    private KafkaEndpoints(int selfId, Map<String, Endpoint> self, String listener) {
        this.selfId = selfId;
        this.self = self;
        this.listener = listener;
    }

    /** The addresses for the listener that a request came through. */
    public KafkaEndpoints of(KafkaCall call) {
        return new KafkaEndpoints(selfId, self, call.listener());
    }

    /** The same without this broker, so that clients stop asking it. */
    public KafkaEndpoints withoutSelf() {
        return new KafkaEndpoints(selfId, Map.of(), listener);
    }

    /** The broker, fenced or not; null if it is not registered or has no address for this listener. */
    public @Nullable Node node(ClusterImage image, int brokerId) {
        BrokerImage broker = image.brokers().get(brokerId);
        Map<String, Endpoint> addresses = brokerId == selfId ? self : BrokerListeners.of(image, brokerId);
        Endpoint endpoint = addresses.get(listener);
        if (endpoint == null && listener.equals(BrokerListeners.CLIENT_PORT)) {
            // A broker with kafka.client.port.enable=false serves Kafka clients on kafka.listener only.
            endpoint = addresses.get(BrokerListeners.KAFKA);
        }
        if (broker == null || endpoint == null) {
            return null;
        }
        return new Node(
                brokerId,
                endpoint.host(),
                endpoint.port(),
                broker.rack().isEmpty() ? null : broker.rack(),
                broker.fenced());
    }

    /** The unfenced brokers that have a Kafka listener, by id. */
    public List<Node> live(ClusterImage image) {
        List<Node> nodes = new ArrayList<>();
        for (BrokerImage broker : image.brokers().values()) {
            Node node = broker.fenced() ? null : node(image, broker.brokerId());
            if (node != null) {
                nodes.add(node);
            }
        }
        return nodes;
    }

    /** The broker to name as the controller; -1 if none is live. Every broker forwards admin requests to the quorum. */
    public int controllerId(ClusterImage image) {
        List<Node> live = live(image);
        if (live.stream().anyMatch(node -> node.id() == selfId)) {
            return selfId;
        }
        return live.isEmpty() ? -1 : live.get(0).id();
    }
}
