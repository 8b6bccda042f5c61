// SPDX-License-Identifier: Apache-2.0
package io.tidemark.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.metadata.image.Uuids;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
class MissedDeletionTest {
    @Test
    void aBrokerKeepsNothingOfATopicThatWasDeletedWhileItWasDown() {
        try (EmbeddedCluster cluster =
                        EmbeddedCluster.builder().nodes(1).brokers(1).start();
                Admin admin = Admin.create(cluster.clientConfig())) {
            int broker = cluster.nodeIds().last();
            Path data = cluster.dataDirectory(broker);
            String gone = write(cluster, admin, "gone");
            String kept = write(cluster, admin, "kept");
            cluster.stop(broker);
            assertThat(data.resolve("high-watermarks")).content().contains(gone, kept);

            await().atMost(Duration.ofMinutes(1)).ignoreExceptions().untilAsserted(() -> admin.listTopics().stream()
                    .filter(topic -> topic.getName().equals("gone"))
                    .forEach(admin::purgeTopic));
            cluster.start(broker);
            cluster.awaitReady();
            cluster.stop(broker);

            assertThat(List.of(data.resolve("topics").toFile().list()))
                    .anyMatch(name -> name.contains(kept))
                    .noneMatch(name -> name.endsWith(".stray") || name.startsWith("gone"));
            assertThat(data.resolve("high-watermarks")).content().contains(kept).doesNotContain(gone);
        }
    }

    private static String write(EmbeddedCluster cluster, Admin admin, String topic) {
        String id =
                Uuids.of(admin.createTopic(topic, 1, 2, Map.of()).getTopicId()).toString();
        try (Producer producer = Producer.create(cluster.clientConfig())) {
            producer.send(ProducerRecord.of(topic, null, new byte[1])).join();
            producer.send(ProducerRecord.of(topic, null, new byte[1])).join();
        }
        return id;
    }
}
