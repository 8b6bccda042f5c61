// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.admin.Admin;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.TopicListing;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.common.errors.TopicDeletionDisabledException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The node settings that guard against the deletion of a topic, in both protocols. */
@Tag("ci")
class DeletionGuardsTest {
    @Test
    void aBrokerCanRefuseEveryDeletion() {
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1, Map.of("delete.topic.enable", "FALSE"));
                Admin grpc = Admin.create(cluster.clientConfig());
                AdminClient kafka = kafka(cluster)) {
            grpc.createTopic("kept", 1, 1, Map.of());

            assertThatThrownBy(() -> grpc.deleteTopic("kept")).hasMessageContaining("delete.topic.enable=false");
            assertThatThrownBy(() -> kafka.deleteTopics(List.of("kept")).all().get())
                    .hasCauseInstanceOf(TopicDeletionDisabledException.class);
            assertThat(grpc.listTopics()).extracting(TopicListing::getName).contains("kept");
        }
    }

    @Test
    void theNodesGracePeriodAppliesUnlessTheTopicOrTheClusterHasOne() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1, Map.of("delete.grace.ms", "1d"));
                Admin grpc = Admin.create(cluster.clientConfig());
                AdminClient kafka = kafka(cluster)) {
            List.of("grpc", "kafka", "cluster").forEach(name -> grpc.createTopic(name, 1, 1, Map.of()));
            grpc.createTopic("own", 1, 1, Map.of("delete.grace.ms", "0"));

            grpc.deleteTopic("grpc");
            kafka.deleteTopics(List.of("kafka", "own")).all().get();
            grpc.alterConfigs("", Map.of("delete.grace.ms", "0"), List.of());
            grpc.deleteTopic("cluster");

            assertThat(grpc.listDeletedTopics())
                    .extracting(TopicListing::getName)
                    .containsExactlyInAnyOrder("grpc", "kafka");
        }
    }

    private static AdminClient kafka(EmbeddedCluster cluster) {
        return AdminClient.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
    }
}
