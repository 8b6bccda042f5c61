// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.topic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.cli.CommandRun;
import io.tidemark.cli.NetworkClients;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.testkit.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class UndeleteAfterRemovalTest {
    @Test
    void aTopicComesBackWithThePartitionsThatItsRemainingBrokersHave() {
        try (EmbeddedCluster cluster =
                        EmbeddedCluster.builder().nodes(1).brokers(1).start();
                Admin admin = Admin.create(cluster.clientConfig())) {
            int removed = cluster.nodeIds().last();
            int lost = admin.createTopic("orders", 2, 1, Map.of()).getPartitionsList().stream()
                    .filter(partition -> partition.getReplicas(0) == removed)
                    .findAny()
                    .orElseThrow()
                    .getPartition();
            try (Producer producer = Producer.create(cluster.clientConfig())) {
                producer.send(new ProducerRecord(
                                "orders",
                                OptionalInt.of(lost),
                                OptionalLong.empty(),
                                null,
                                "kept".getBytes(UTF_8),
                                List.of()))
                        .join();
            }
            admin.deleteTopic("orders");
            cluster.stop(removed);
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .untilAsserted(() -> admin.unregisterBroker(removed));

            CommandRun undelete = run(cluster, "topic undelete orders");

            assertThat(undelete.exitCode()).isEqualTo(3);
            assertThat(undelete.err()).contains("partition " + lost + " ", "unregistered");
            assertThat(admin.describeTopics(List.of("orders"))
                            .get(0)
                            .getPartitions(1 - lost)
                            .getLeader())
                    .isEqualTo(cluster.nodeIds().first());

            cluster.start(removed);
            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                run(cluster, "partition elect orders --unclean --yes");
                assertThat(run(cluster, "consume orders --from earliest").out()).isEqualTo("kept\n");
            });
        }
    }

    private static CommandRun run(EmbeddedCluster cluster, String command) {
        return CommandRun.of(new NetworkClients(), (command + " --bootstrap-server " + cluster.address(1)).split(" "));
    }
}
