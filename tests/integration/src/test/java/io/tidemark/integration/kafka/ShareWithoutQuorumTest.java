// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.ShareSocket.ACCEPT;
import static io.tidemark.integration.kafka.ShareSocket.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.integration.Polling;
import io.tidemark.testkit.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("full")
@Timeout(180)
class ShareWithoutQuorumTest {
    @Test
    void aNewGroupWithLatestStartsAtTheEndAndConfirmsAcceptsWhileTheQuorumIsDown() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.builder()
                        .brokers(2)
                        .voters(1)
                        .set("offsets.topic.num.partitions", "1")
                        .set("group.share.auto.offset.reset", "latest")
                        .start();
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.kafkaBootstrap()));
                GroupAdmin groups = GroupAdmin.create(cluster.clientConfig());
                var producer = DataClients.producer(cluster.kafkaBootstrap(), Map.of())) {
            List<Integer> brokers = admin.describeCluster().nodes().get().stream()
                    .map(node -> node.id())
                    .toList();
            Uuid topicId = ShareClients.create(admin, new NewTopic("jobs", Map.of(0, brokers)));
            ShareClients.write(producer, "jobs", 0, 3);
            try (var consumer = ShareClients.consumer(
                    Map.of("bootstrap.servers", cluster.kafkaBootstrap()), "first", "other", Map.of())) {
                Polling.await()
                        .until(() -> consumer.poll(Duration.ofMillis(100)).isEmpty()
                                && !admin.listGroups().all().get().isEmpty());
            }
            int coordinator = admin.describeShareGroups(List.of("first"))
                    .all()
                    .get()
                    .get("first")
                    .coordinator()
                    .id();
            cluster.nodeIds().stream().filter(node -> !brokers.contains(node)).forEach(cluster::kill);
            Polling.await().until(() -> lacksLatestOffset(admin));

            try (ShareSocket member = new ShareSocket(cluster.kafkaAddress(coordinator), "workers", "m", topicId);
                    ShareSocket session =
                            new ShareSocket(cluster.kafkaAddress(brokers.get(0)), "workers", "m", topicId)) {
                member.heartbeat("jobs");
                Polling.await().until(() -> {
                    assertThat(session.fetchWithin(200).acquiredRecords()).isEmpty();
                    return hasStarted(groups);
                });
                ShareClients.write(producer, "jobs", 3, 4);

                assertThat(session.acquire(5)).isEqualTo("3-3#1");
                assertThat(session.acknowledge(batch(3, 3, ACCEPT))).isEqualTo(Errors.NONE);
            }
        }
    }

    private static boolean hasStarted(GroupAdmin groups) {
        return groups.describeGroup("workers").getOffsetsCount() > 0;
    }

    /** The leader's lease has run out. */
    private static boolean lacksLatestOffset(Admin admin) {
        return admin.listOffsets(
                        Map.of(new TopicPartition("jobs", 0), OffsetSpec.latest()),
                        new ListOffsetsOptions().timeoutMs(2_000))
                .all()
                .toCompletionStage()
                .handle((found, failure) -> failure != null)
                .toCompletableFuture()
                .join();
    }
}
