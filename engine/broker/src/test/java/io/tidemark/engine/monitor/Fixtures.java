// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.monitor;

import io.tidemark.engine.observe.Samples;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.RecoveryState;
import io.tidemark.metadata.image.Tables;
import io.tidemark.metadata.image.TopicImage;
import java.io.IOException;
import java.io.StringWriter;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.pcollections.TreePMap;

/** Images of three brokers and one topic. */
final class Fixtures {
    static final UUID TOPIC = new UUID(1, 1);
    static final long BROKER_EPOCH = 7;

    private Fixtures() {}

    static BrokerImage broker(int id) {
        return broker(id, "");
    }

    static BrokerImage broker(int id, String rack) {
        return new BrokerImage(
                id,
                BROKER_EPOCH,
                TOPIC,
                new Endpoint("localhost", id),
                rack,
                TOPIC,
                false,
                false,
                false,
                TOPIC,
                FeatureLevel.LATEST);
    }

    /** The first in-sync replica leads. */
    static PartitionImage inSync(Integer... isr) {
        return partition(List.of(isr), List.of(), -1);
    }

    static PartitionImage partition(List<Integer> isr, List<Integer> adding, int uncleanEpoch) {
        return new PartitionImage(
                List.of(1, 2, 3),
                adding,
                List.of(),
                isr,
                List.of(),
                List.of(),
                isr.isEmpty() ? -1 : isr.get(0),
                0,
                0,
                2,
                RecoveryState.RECOVERED,
                uncleanEpoch,
                0,
                List.of(),
                1,
                Collections.emptySortedMap());
    }

    static TopicImage topic(PartitionImage... partitions) {
        return new TopicImage(TOPIC, "orders", List.of(partitions), new TreeMap<>());
    }

    static ClusterImage image(PartitionImage... partitions) {
        return image(broker(1), topic(partitions));
    }

    static ClusterImage image(BrokerImage first, TopicImage topic) {
        return new ClusterImage(
                9,
                "cluster",
                TreePMap.from(Map.of(1, first, 2, broker(2), 3, broker(3))),
                TreePMap.singleton(TOPIC, topic),
                TreePMap.singleton("orders", TOPIC),
                TreePMap.empty(),
                0,
                FeatureLevel.LATEST,
                Tables.EMPTY);
    }

    /** The series as text, without their common prefix. */
    static List<String> series(Samples samples) throws IOException {
        StringWriter text = new StringWriter();
        samples.writeTo(text);
        return text.toString()
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.substring("tidemark_".length()))
                .toList();
    }
}
