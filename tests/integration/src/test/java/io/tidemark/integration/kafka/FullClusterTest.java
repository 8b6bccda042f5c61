// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.DataClients.consumer;
import static io.tidemark.integration.kafka.DataClients.producer;
import static io.tidemark.integration.kafka.DataClients.values;
import static io.tidemark.integration.kafka.FullVolumeTest.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.testkit.EmbeddedCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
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

    private final List<Path> volumes = new ArrayList<>();

    @AfterEach
    void unmount() throws Exception {
        for (Path volume : volumes) {
            run("umount", "-l", volume.toString());
        }
    }

    /** Writes until the leader refuses, and returns the number of acknowledged records. */
    private static int fill(String kafka) throws Exception {
        int acknowledged = 0;
        try (var producer = producer(kafka, Map.of("retries", 0, "enable.idempotence", false))) {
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
        var builder = EmbeddedCluster.builder()
                .nodes(3)
                .set("broker.stall.timeout.ms", "0")
                .set("broker.session.timeout.ms", "6000");
        for (int id = 1; id <= 3; id++) {
            Path volume = Files.createDirectory(directory.resolve("" + id));
            assumeTrue(run("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", volume.toString()));
            volumes.add(volume);
            builder.set(id, "log.dirs", volume.resolve("data").toString());
        }
        try (EmbeddedCluster cluster = builder.start();
                Admin admin = Admin.create(cluster.clientConfig())) {
            String kafka = cluster.kafkaAddress(1);
            int leader =
                    admin.createTopic(TOPIC, 1, 3, Map.of()).getPartitions(0).getLeader();
            Files.write(volumes.get(leader % 3).resolve("other"), new byte[2 << 20]);
            Files.write(volumes.get((leader + 1) % 3).resolve("other"), new byte[2 << 20]);
            int acknowledged = fill(kafka);

            cluster.nodeIds().forEach(cluster::kill);
            cluster.nodeIds().forEach(cluster::start);
            cluster.awaitReady();
            try (var consumer = consumer(kafka, TOPIC, Map.of())) {
                assertThat(consumer.endOffsets(consumer.assignment()).values()).containsExactly((long) acknowledged);
                assertThat(values(consumer, acknowledged).size()).isEqualTo(acknowledged);
            }

            admin.deleteRecords(Map.of(new TopicPartition(TOPIC, 0), -1L));
            try (var producer = producer(kafka, Map.of())) {
                assertThat(producer.send(new ProducerRecord<>(TOPIC, VALUE))
                                .get()
                                .offset())
                        .isEqualTo(acknowledged);
            }
            assertThat(cluster.faults()).isEmpty();
        }
    }
}
