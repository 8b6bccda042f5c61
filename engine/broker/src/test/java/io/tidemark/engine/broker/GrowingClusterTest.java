// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.log.memory.MemoryLogStore;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.FindCoordinatorRequest;
import io.tidemark.v1.GroupServiceGrpc;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Topics that were created while the cluster had one broker become durable once it has three. */
@Tag("ci")
class GrowingClusterTest {
    private final LocalBrokers brokers = new LocalBrokers(30_000);

    @BeforeEach
    void startOneBroker(@TempDir Path directory) throws Exception {
        brokers.useDirectory(directory);
        brokers.start(1, new MemoryLogStore(System::currentTimeMillis, null));
        brokers.awaitReady();
    }

    @AfterEach
    void stop() throws Exception {
        brokers.stop();
        assertThat(brokers.faults()).isEmpty();
    }

    @Test
    void theDefaultMinimumFollowsTheReplicationFactor() throws Exception {
        try (ClusterClient client = brokers.client()) {
            client.createTopic(1, "orders", 1, 1);
            client.produceSomewhere(List.of(1), "orders", "a");
        }
        startTwoMore();

        PartitionKey key = new PartitionKey(topic("orders").topicId(), 0);
        brokers.quorum()
                .decide(new ClusterCommand.ReassignPartitions(
                        List.of(new ClusterCommand.ReplicaChange(key, List.of(1, 2, 3)))));

        assertBecomesDurable("orders");
    }

    @Test
    void theOffsetsTopicGrowsAsBrokersJoin() throws Exception {
        try (ClusterClient client = brokers.client()) {
            var unused = GroupServiceGrpc.newBlockingStub(client.channel(1))
                    .findCoordinator(FindCoordinatorRequest.newBuilder()
                            .setGroupId("billing")
                            .build());
        }
        ClusterClient.await(
                "the offsets topic exists", () -> brokers.quorum().image().topic(OffsetsTopic.NAME) != null);

        startTwoMore();

        assertBecomesDurable(OffsetsTopic.NAME);
    }

    @Test
    void anOffsetsTopicOfAnEarlierReleaseLosesItsMinimumOfOne() throws Exception {
        var configs = new TreeMap<>(Map.of("cleanup.policy", "compact", "min.insync.replicas", "1"));
        brokers.quorum()
                .decide(new ClusterCommand.CreateTopic(OffsetsTopic.NAME, new UUID(1, 1), 2, 1, configs, List.of()));

        startTwoMore();

        assertBecomesDurable(OffsetsTopic.NAME);
    }

    private void startTwoMore() throws Exception {
        brokers.start(2, new MemoryLogStore(System::currentTimeMillis, null));
        brokers.start(3, new MemoryLogStore(System::currentTimeMillis, null));
        brokers.awaitReady();
    }

    private void assertBecomesDurable(String name) {
        ClusterClient.await("three replicas are in sync", () -> topic(name).partitions().stream()
                .allMatch(partition -> partition.isr().size() == 3));
        assertThat(topic(name).partitions()).allMatch(partition -> partition.minIsr() == 2);
    }

    private TopicImage topic(String name) {
        return requireNonNull(brokers.quorum().image().topic(name));
    }
}
