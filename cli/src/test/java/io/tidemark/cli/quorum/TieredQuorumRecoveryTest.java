// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.quorum;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.Polling;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code quorum recover} on a voter that has missed uploads whose records have left every disk. */
@Tag("full")
@Timeout(240)
class TieredQuorumRecoveryTest {
    private final List<String> written = new ArrayList<>();

    @Test
    void theLostUploadsAreFoundAndNothingIsDeletedUntilTheOperatorConfirms(@TempDir Path root) throws Exception {
        Path store = root.resolve("store");
        Map<String, String> settings = Map.of(
                "remote.log.storage.url", store.toString(),
                "remote.log.delete.delay.ms", "2000",
                "log.retention.check.interval.ms", "100");
        try (TestNodes nodes = new TestNodes(root, settings)) {
            nodes.format(1, 2, 3, 4);
            nodes.start(1, 2, 3, 4);
            nodes.await("topic create orders --partitions 1 --replication-factor 4 --config remote.storage.enable=true"
                    + " --config local.retention.bytes=0 --config segment.bytes=65536");
            tier(nodes);
            nodes.kill(1);
            tier(nodes);
            tier(nodes);
            Polling.await()
                    .atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .until(() -> files(store, "root-").size() == 1);
            nodes.kill(4, 2, 3);

            assertThat(nodes.recover(1, "--yes").exitCode()).isZero();
            nodes.start(1, 4);
            tier(nodes);

            assertThat(nodes.await("consume orders").out().lines()).isEqualTo(written);
            nodes.await("tier verify");
            nodes.awaitOutput("doctor orders", "/shared");
            Files.delete(files(store, "shared").get(0));
            nodes.await("topic trim orders --all --yes");
            Polling.await().atMost(Duration.ofMinutes(1)).ignoreExceptions().until(() -> files(store, "data-")
                    .isEmpty());
        }
    }

    /** Writes records until most of them have left the disk of node 4. */
    private void tier(TestNodes nodes) {
        ClientConfig config = ClientConfig.of(nodes.address(4));
        try (Producer producer = Producer.create(config);
                Admin admin = Admin.create(config)) {
            for (int i = 0; i < 40; i++) {
                String value = written.size() + "x".repeat(10_000);
                producer.send(ProducerRecord.of("orders", null, value.getBytes(UTF_8)))
                        .join();
                written.add(value);
            }
            Polling.await()
                    .atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .until(() -> admin.describeCluster().getBrokersList().stream()
                            .filter(broker -> broker.getBrokerId() == 4)
                            .map(broker -> admin.describeReplicas(broker, List.of("orders"))
                                    .getReplicas(0))
                            .anyMatch(replica -> replica.getTier().getLocalStartOffset() > written.size() - 20));
        }
    }

    private static List<Path> files(Path store, String start) throws IOException {
        try (Stream<Path> files = Files.walk(store)) {
            return files.filter(file -> String.valueOf(file.getFileName()).startsWith(start))
                    .toList();
        }
    }
}
