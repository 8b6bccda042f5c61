// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.tidemark.client.fake.FakeCluster;
import io.tidemark.v1.DescribeTopicsResponse;
import io.tidemark.v1.TopicDescription;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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

    @Test
    void aLateResponseDoesNotBringBackTheIdOfADeletedTopic() {
        try (FakeCluster cluster = new FakeCluster(1);
                Connections connections = Connections.of(cluster.config());
                ClusterMetadata metadata = new ClusterMetadata(cluster.config(), connections)) {
            metadata.onTopics(bothTopicsWithId("first"), 1);
            metadata.forget("orders");
            metadata.onTopics(bothTopicsWithId("second"), 2);

            metadata.onTopics(bothTopicsWithId("first"), 1);
            metadata.onTopics(bothTopicsWithId("first"), 2);
            assertThat(idsIn(metadata)).containsOnly("second");

            metadata.onTopics(bothTopicsWithId("third"), 3);
            assertThat(idsIn(metadata)).containsOnly("third");
        }
    }

    private static DescribeTopicsResponse bothTopicsWithId(String id) {
        TopicDescription.Builder topic = TopicDescription.newBuilder().setTopicId(ByteString.copyFromUtf8(id));
        return DescribeTopicsResponse.newBuilder()
                .addTopics(topic.setName("orders"))
                .addTopics(topic.setName("payments"))
                .build();
    }

    private static List<String> idsIn(ClusterMetadata metadata) {
        return Stream.of("orders", "payments")
                .map(name -> metadata.awaitTopic(name, 1_000).topicId().toStringUtf8())
                .toList();
    }
}
