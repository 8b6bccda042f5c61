// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.DataClients.await;
import static io.tidemark.integration.kafka.DataClients.consumer;
import static io.tidemark.integration.kafka.DataClients.producer;
import static io.tidemark.integration.kafka.DataClients.values;
import static io.tidemark.integration.kafka.FullVolumeTest.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.engine.broker.Node;
import io.tidemark.engine.broker.NodeConfig;
import io.tidemark.metadata.ratis.DirectoryFormat;
import io.tidemark.metadata.ratis.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes whose volumes of 64 MiB fill together. Skipped where the process may not mount them. */
@Tag("full")
@Timeout(180)
class FullClusterTest {
    private static final String TOPIC = "t";
    private static final String VALUE = "x".repeat(500_000);

    private final List<Integer> ports = FreePorts.take(9);
    private final List<Path> volumes = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();

    private String address(int index) {
        return "127.0.0.1:" + ports.get(index);
    }

    private void startAll() throws Exception {
        String voters = IntStream.range(0, 3)
                .mapToObj(id -> id + "@" + address(6 + id) + ":" + ports.get(id))
                .collect(Collectors.joining(","));
        for (int id = 0; id < 3; id++) {
            Map<String, String> settings = Map.of(
                    "node.id",
                    "" + id,
                    "log.dirs",
                    volumes.get(id).resolve("data").toString(),
                    "listeners",
                    address(id),
                    "kafka.listener",
                    address(3 + id),
                    "broker.stall.timeout.ms",
                    "0",
                    "broker.session.timeout.ms",
                    "6000",
                    "controller.quorum.voters",
                    voters);
            nodes.add(Node.start(NodeConfig.load(null, Map.of(), settings), (reason, cause) -> faults.add(reason)));
        }
        await(() -> nodes.stream().allMatch(node -> node.notReady().isEmpty()));
    }

    private void killAll() {
        nodes.forEach(Node::abandon);
        nodes.clear();
    }

    @AfterEach
    void stopAndUnmount() throws Exception {
        killAll();
        for (Path volume : volumes) {
            run("umount", "-l", volume.toString());
        }
        assertThat(faults).isEmpty();
    }

    /** Writes until the leader refuses, and returns the number of acknowledged records. */
    private int fill() throws Exception {
        int acknowledged = 0;
        try (var producer = producer(address(3), Map.of("retries", 0, "enable.idempotence", false))) {
            while (true) {
                try {
                    producer.send(new ProducerRecord<>(TOPIC, VALUE)).get();
                    acknowledged++;
                } catch (ExecutionException failed) {
                    if (failed.getCause() instanceof KafkaStorageException) {
                        return acknowledged;
                    }
                    assertThat(acknowledged).as("writes before %s", failed).isZero();
                }
            }
        }
    }

    @Test
    void followersWithSlightlyLessSpaceCommitAllThatTheLeaderAccepted(@TempDir Path directory) throws Exception {
        for (int id = 0; id < 3; id++) {
            Path volume = Files.createDirectory(directory.resolve("" + id));
            assumeTrue(run("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", volume.toString()));
            volumes.add(volume);
            DirectoryFormat.format(volume.resolve("data"), "full", id);
        }
        startAll();
        try (Admin admin = Admin.create(ClientConfig.of(address(0)))) {
            int leader =
                    admin.createTopic(TOPIC, 1, 3, Map.of()).getPartitions(0).getLeader();
            Files.write(volumes.get((leader + 1) % 3).resolve("other"), new byte[2 << 20]);
            Files.write(volumes.get((leader + 2) % 3).resolve("other"), new byte[2 << 20]);
            int acknowledged = fill();

            killAll();
            startAll();
            try (var consumer = consumer(address(3), TOPIC, Map.of())) {
                assertThat(consumer.endOffsets(consumer.assignment()).values()).containsExactly((long) acknowledged);
                assertThat(values(consumer, acknowledged).size()).isEqualTo(acknowledged);
            }

            admin.deleteRecords(Map.of(new TopicPartition(TOPIC, 0), -1L));
            try (var producer = producer(address(3), Map.of())) {
                assertThat(producer.send(new ProducerRecord<>(TOPIC, VALUE))
                                .get()
                                .offset())
                        .isEqualTo(acknowledged);
            }
        }
    }
}
