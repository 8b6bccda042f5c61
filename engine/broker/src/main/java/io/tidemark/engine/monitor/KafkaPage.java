// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.monitor;

import io.tidemark.engine.memory.TopicTraffic;
import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.engine.observe.Metric;
import io.tidemark.engine.observe.Samples;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.image.ClusterImage;
import java.util.Map;
import java.util.function.Supplier;

/** Connects the {@link KafkaMetrics} to a node. Thread-safe. */
public final class KafkaPage {
    private final int nodeId;
    private final int topicLimit;
    private final MetadataClient metadata;
    private final EngineMetrics metrics;
    private final TopicTraffic traffic;
    private final Supplier<Map<String, Integer>> connections;

    /** Starts to count the traffic of topics. */
    public KafkaPage(
            int nodeId,
            int topicLimit,
            MetadataClient metadata,
            EngineMetrics metrics,
            Supplier<Map<String, Integer>> connections) {
        this.nodeId = nodeId;
        this.topicLimit = topicLimit;
        this.metadata = metadata;
        this.metrics = metrics;
        this.traffic = metrics.part(TopicTraffic.class);
        this.connections = connections;
        traffic.enable();
        metadata.addListener((before, after, delta) -> {
            if (!delta.deletedTopics().isEmpty()) {
                traffic.retain(after.topics()::containsKey);
            }
        });
    }

    /** Takes the node's own samples, and adds to them the number of topics that the limit leaves out. Does not block. */
    public KafkaScrape scrape(Samples own) {
        ClusterImage image = metadata.image();
        ListedTopics topics = ListedTopics.of(traffic, image, topicLimit);
        own.add(Metric.SCRAPE_OMITTED, topics.omitted(), "topics");
        return new KafkaScrape(
                new KafkaScrape.View(nodeId, metadata.controllerId(), image),
                own,
                metrics.registry(),
                topics,
                connections.get());
    }
}
