// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.testkit.EmbeddedCluster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("full")
@Timeout(300)
class StoppedGroupTest {
    @Test
    void onlyAGroupThatHasReadEverythingLosesItsOffsets() {
        try (EmbeddedCluster cluster =
                EmbeddedCluster.of(1, Map.of("offsets.topic.num.partitions", "1", "offsets.retention.minutes", "1"))) {
            run(cluster, "topic create orders --partitions 1");
            try (Producer producer = Producer.create(cluster.clientConfig())) {
                for (String value : List.of("a", "b")) {
                    producer.send(ProducerRecord.of("orders", null, value.getBytes(StandardCharsets.UTF_8)))
                            .join();
                }
            }
            run(cluster, "consume orders --group behind --max 1");
            run(cluster, "consume orders --group finished --max 2");

            Polling.await()
                    .pollInterval(Duration.ofSeconds(1))
                    .atMost(Duration.ofMinutes(4))
                    .until(() -> !run(cluster, "group describe finished").contains("orders-0"));

            assertThat(run(cluster, "consume orders --group behind --max 1")).isEqualTo("b\n");
        }
    }

    private static String run(EmbeddedCluster cluster, String command) {
        return CommandRun.of(
                        new NetworkClients(),
                        (command + " --bootstrap-server " + cluster.bootstrapServers()).split(" "))
                .out();
    }
}
