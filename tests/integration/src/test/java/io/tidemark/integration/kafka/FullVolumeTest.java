// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.kafka;

import static io.tidemark.integration.kafka.DataClients.consumer;
import static io.tidemark.integration.kafka.DataClients.producer;
import static io.tidemark.integration.kafka.DataClients.values;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.Restore;
import io.tidemark.backup.restore.RestoreTarget;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.diagnostics.Diagnostics;
import io.tidemark.diagnostics.FindingCode;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.TopicState;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node with both roles on a real volume of 64 MiB. Skipped where the process may not mount one. */
@Timeout(120)
@Tag("root")
@Tag("ci")
class FullVolumeTest {
    private static final String TOPIC = "t";
    private static final String PADDING = "x".repeat(500_000);
    private static final long RESERVE_BYTES = 16 << 20;

    private final List<String> acknowledged = new ArrayList<>();
    private Path volume;
    private EmbeddedCluster cluster;
    private String kafka;
    private Admin admin;

    @BeforeEach
    @Timeout(120)
    void mountAndStart(@TempDir Path directory) throws Exception {
        assumeTrue(run("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", directory.toString()));
        volume = directory;
        cluster = EmbeddedCluster.builder()
                .nodes(1)
                .set(1, "log.dirs", volume.resolve("data").toString())
                .set("broker.stall.timeout.ms", "0")
                .set("offsets.topic.num.partitions", "2")
                .set("log.retention.check.interval.ms", "86400000")
                .start();
        kafka = cluster.kafkaBootstrap();
        admin = Admin.create(cluster.clientConfig());
        admin.createTopic(TOPIC, 1, 1, Map.of());
    }

    @AfterEach
    void stopAndUnmount() throws Exception {
        if (admin != null) {
            admin.close();
        }
        if (cluster != null) {
            cluster.close();
        }
        if (volume != null) {
            assertThat(run("umount", "-l", volume.toString())).isTrue();
        }
        assertThat(cluster == null ? List.of() : cluster.faults()).isEmpty();
    }

    static boolean run(String... command) throws InterruptedException {
        try {
            return new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException noSuchCommand) {
            return false;
        }
    }

    private void start() {
        cluster.start(1);
        cluster.awaitReady();
    }

    @Test
    void aSegmentSizeThatTheVolumeCapsIsReported() {
        admin.createTopic("capped", 1, 1, Map.of("segment.bytes", "1048577"));
        admin.createTopic("fitting", 1, 1, Map.of("segment.bytes", "1048576"));

        assertThat(new Diagnostics(admin).doctor(List.of(TOPIC, "capped", "fitting"), Diagnostics.BACKUP_MAX_AGE))
                .filteredOn(finding -> finding.code() == FindingCode.TOPIC_CONFIG_NOT_APPLIED)
                .singleElement()
                .satisfies(finding -> assertThat(finding.message())
                        .contains("segment.bytes=1048577 exceeds", "volume", "at most 1048576 applies"));
    }

    private void write(String topic) throws Exception {
        try (var producer = producer(kafka, Map.of())) {
            producer.send(new ProducerRecord<>(topic, 0, null, PADDING)).get();
        }
    }

    /** Writes until the node refuses. */
    private void fill() throws Exception {
        try (var producer = producer(kafka, Map.of("retries", 0, "enable.idempotence", false))) {
            while (true) {
                String value = acknowledged.size() + PADDING;
                try {
                    producer.send(new ProducerRecord<>(TOPIC, value)).get();
                    acknowledged.add(value);
                } catch (ExecutionException failed) {
                    if (failed.getCause() instanceof KafkaStorageException refusal) {
                        assertThat(refusal).hasMessageContaining("DISK_FULL").hasMessageContaining("trim or delete");
                        return;
                    }
                }
                assertThat(cluster.faults()).isEmpty();
            }
        }
    }

    private void fillByAnotherProgram() throws IOException {
        try (OutputStream other = Files.newOutputStream(volume.resolve("other"))) {
            assertThatThrownBy(() -> other.write(new byte[64 << 20])).isInstanceOf(IOException.class);
        }
    }

    private void assertNothingIsLost() {
        try (var consumer = consumer(kafka, TOPIC, Map.of())) {
            assertThat(values(consumer, acknowledged.size()).equals(acknowledged))
                    .as("the acknowledged records are read in order")
                    .isTrue();
        }
    }

    private void trim(long beforeOffset) {
        admin.deleteRecords(Map.of(new TopicPartition(TOPIC, 0), beforeOffset));
    }

    @Test
    void refusesWritesKeepsServingAndRecoversByTrimming() throws Exception {
        fill();
        assertThat(volume.resolve("data/quorum-reserve")).hasSize(RESERVE_BYTES);
        try (var consumer = consumer(kafka, TOPIC, Map.of("group.id", "g", "enable.auto.commit", false))) {
            values(consumer, 1);
            consumer.commitSync();
            assertThat(consumer.committed(consumer.assignment()).values()).doesNotContainNull();
        }

        cluster.stop(1);
        start();
        cluster.kill(1);
        start();
        assertNothingIsLost();

        trim(acknowledged.size() / 2);
        write(TOPIC);
    }

    @Test
    @Tag("full")
    void recoversByLoweringRetention() throws Exception {
        fill();
        admin.alterConfigs(TOPIC, Map.of("retention.bytes", "4000000"), List.of());
        write(TOPIC);
    }

    @Test
    @Tag("full")
    void recoversByDeletingATopicWhoseGracePeriodIsCutShort() throws Exception {
        admin.alterConfigs(TOPIC, Map.of("delete.grace.ms", "86400000"), List.of());
        fill();
        admin.deleteTopic(TOPIC);
        admin.createTopic("wide", 700, 1, Map.of());
        assertThat(volume.resolve("data/quorum-reserve")).hasSize(RESERVE_BYTES);

        admin.undeleteTopic(TOPIC);
        admin.alterConfigs(TOPIC, Map.of("delete.grace.ms", "0"), List.of());
        admin.deleteTopic(TOPIC);

        try (var producer = producer(kafka, Map.of())) {
            assertThat(producer.send(new ProducerRecord<>("wide", 699, null, "last"))
                            .get()
                            .offset())
                    .isZero();
        }
    }

    @Test
    @Tag("full")
    void startsOnAVolumeThatAnotherProgramFilled() throws Exception {
        fill();
        cluster.kill(1);
        fillByAnotherProgram();

        start();
        assertNothingIsLost();

        trim(-1);
        write(TOPIC);
    }

    @Test
    @Tag("full")
    void aRestoreFailsWithTheCauseAndResumesOnceThereIsRoom() throws Exception {
        int records = 20;
        for (int i = 0; i < records; i++) {
            write(TOPIC);
        }
        MemoryStore store = new MemoryStore();
        try (Backup backup = Backup.create(cluster.clientConfig(), store, BackupOptions.defaults())) {
            backup.runOnce();
        }
        Repository repository = Repository.open(store, null);
        RestoreOptions options = RestoreOptions.defaults().withRename(TOPIC, "copy");
        Path other = volume.resolve("other");
        ClientConfig impatient =
                cluster.clientConfig().with("request.timeout.ms", "5000").with("delivery.timeout.ms", "10000");
        try (RestoreTarget target = RestoreTarget.connect(impatient)) {
            Restore restore = Restore.prepare(repository, target, options);
            assertThat(restore.plan().problems()).isEmpty();
            // Another program takes half of the planned room.
            long roomBytes = target.describe(false).usableBytes().orElseThrow();
            Files.write(other, new byte[(int) roomBytes - records * PADDING.length() / 2]);

            assertThatThrownBy(restore::run).hasMessageContaining("DISK_FULL").hasMessageContaining("grow the volume");
        }
        assertThat(admin.describeTopics(List.of("copy")).get(0).getStatus().getState())
                .isEqualTo(TopicState.TOPIC_STATE_RESTORING);

        Files.delete(other);
        try (RestoreTarget target = RestoreTarget.connect(cluster.clientConfig())) {
            assertThat(Restore.prepare(repository, target, options).run().records())
                    .isEqualTo(records);
        }
        try (var consumer = consumer(kafka, "copy", Map.of())) {
            assertThat(values(consumer, records).stream()
                            .filter(PADDING::equals)
                            .count())
                    .isEqualTo(records);
        }
    }
}
