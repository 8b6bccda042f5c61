// SPDX-License-Identifier: Apache-2.0
package io.tidemark.monitoring;

import io.tidemark.chaos.process.ClusterSetup;
import io.tidemark.chaos.process.LoopbackNetwork;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.consumer.RebalanceListener;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The alert of a consumer group that has no lag series, in a real Prometheus. */
@Tag("full")
@Timeout(300)
class ConsumerAlertsTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @Test
    void aConsumerThatNeverCommitsRaisesItsAlert(@TempDir Path directory) throws IOException {
        ClusterSetup setup = ClusterSetup.threeNodes(Path.of(System.getProperty("tidemark.home")), directory);
        try (ProcessCluster cluster = ProcessCluster.start(setup, new LoopbackNetwork());
                Prometheus prometheus = new Prometheus(
                        directory,
                        cluster.nodes().stream()
                                .map(node -> node.ports().metrics())
                                .toList(),
                        "");
                Producer producer = Producer.create(cluster.config());
                GroupConsumer stuck = GroupConsumer.create(cluster.config()
                        .with("group.id", "stuck")
                        .with("auto.offset.reset", "earliest")
                        .with("enable.auto.commit", "false"))) {
            cluster.forgoData();
            cluster.createTopic("orders", 1, Map.of());
            producer.send(ProducerRecord.of("orders", null, new byte[1])).join();
            stuck.subscribe(List.of("orders"), RebalanceListener.NONE);
            ProcessCluster.await("the consumer has the record", LIMIT, () -> !stuck.poll(Duration.ofMillis(100))
                    .isEmpty());

            prometheus.awaitFiring("ConsumerWithoutCommit");
            stuck.commitSync();
            prometheus.await("absent(ALERTS{alertname='TidemarkConsumerWithoutCommit'})");
        }
    }
}
