// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.client.fake.FakeCluster;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClusterMetadataTest {
    @Test
    void threadsThatWaitForNewTopicsDoNotKeepTheResponsesOut() {
        List<String> topics =
                IntStream.range(0, 6).mapToObj(number -> "topic-" + number).toList();
        try (FakeCluster cluster = new FakeCluster(1);
                Connections connections = Connections.of(cluster.config());
                ClusterMetadata metadata = new ClusterMetadata(cluster.config(), connections)) {
            topics.forEach(topic -> cluster.createTopic(topic, 1));
            cluster.killWithoutElection(1);
            List<CompletableFuture<TopicView>> waits = topics.stream()
                    .map(topic -> CompletableFuture.supplyAsync(
                            () -> metadata.awaitTopic(topic, 30_000), task -> new Thread(task).start()))
                    .toList();
            await().until(() -> metadata.lastFault().contains("UNAVAILABLE"));

            cluster.start(1);

            assertThat(waits).map(CompletableFuture::join).doesNotContainNull();
        }
    }
}
