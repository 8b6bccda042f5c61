// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.api;

import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.BrokerListeners;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Endpoint;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Node;
import org.jspecify.annotations.Nullable;

/** The addresses under which Kafka clients reach the brokers. Thread-safe. */
public final class KafkaEndpoints {
    private final int selfId;
    private final Endpoint self;

    /** This broker's own address is known before the metadata holds it. */
    public KafkaEndpoints(int selfId, Endpoint self) {
        this.selfId = selfId;
        this.self = self;
    }

    /** The broker, fenced or not; null if it is not registered or has no Kafka listener. */
    public @Nullable Node node(ClusterImage image, int brokerId) {
        BrokerImage broker = image.brokers().get(brokerId);
        Endpoint endpoint =
                brokerId == selfId ? self : BrokerListeners.of(image, brokerId).get(BrokerListeners.KAFKA);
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
