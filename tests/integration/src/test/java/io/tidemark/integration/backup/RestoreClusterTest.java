// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.Restore;
import io.tidemark.backup.restore.RestoreProgress;
import io.tidemark.backup.restore.RestoreTarget;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.client.Header;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.testkit.EmbeddedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Restores between real clusters of different sizes. */
@Tag("full")
class RestoreClusterTest {
    private static final Map<String, String> SETTINGS =
            Map.of("offsets.topic.num.partitions", "1", "log.retention.check.interval.ms", "100");
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final int RECORDS = 4_000;

    @Test
    @Timeout(200)
    void oldRecordsSurviveAnInterruptionALeaderFailureAndRetention() {
        MemoryStore store = new MemoryStore();
        List<String> expected = backUp(store);
        Repository repository = Repository.open(store, null);
        try (EmbeddedCluster cluster = EmbeddedCluster.of(3, SETTINGS);
                Admin admin = Admin.create(cluster.clientConfig())) {
            RestoreOptions options = RestoreOptions.defaults().withReplicationFactor(3);
            assertThatThrownBy(() -> restore(repository, cluster, options, (phase, done, total) -> {
                        if (done > total / 2) {
                            throw new IllegalStateException("stopped");
                        }
                    }))
                    .hasMessage("stopped");
            int leader = admin.describeTopics(List.of("orders"))
                    .get(0)
                    .getPartitions(0)
                    .getLeader();
            restore(repository, cluster, options, (phase, done, total) -> {
                if (done > total * 3 / 4 && cluster.runningNodeIds().contains(leader)) {
                    cluster.kill(leader);
                }
            });

            // A second copy without the hold shows when retention has run.
            restore(
                    repository,
                    cluster,
                    options.withRename("orders", "released").with(RestoreOptions.Flag.RELEASE_HOLD),
                    RestoreProgress.NONE);
            admin.alterConfigs("orders", Map.of("retention.ms", "1000"), List.of());
            admin.alterConfigs("released", Map.of("retention.ms", "1000"), List.of());
            try (Consumer consumer = Consumer.create(cluster.clientConfig());
                    GroupAdmin groups = GroupAdmin.create(cluster.clientConfig())) {
                while (consumer.beginningOffsets(List.of(new TopicPartition("released", 0)))
                        .containsValue(3L)) {
                    Thread.onSpinWait();
                }
                assertThat(groups.describeGroup("billing").getOffsetsList())
                        .hasSize(2)
                        .allMatch(offset -> offset.getOffset() == 77);
            }
            assertThat(read(cluster)).isEqualTo(expected);
        }
    }

    private static void restore(
            Repository repository, EmbeddedCluster cluster, RestoreOptions options, RestoreProgress progress) {
        try (RestoreTarget target = RestoreTarget.connect(cluster.clientConfig().with("buffer.memory", "2097152"))) {
            Restore.prepare(repository, target, options).run(progress);
        }
    }

    private static List<String> backUp(ObjectStore store) {
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1, SETTINGS);
                Admin admin = Admin.create(cluster.clientConfig());
                GroupAdmin groups = GroupAdmin.create(cluster.clientConfig());
                Producer producer = Producer.create(cluster.clientConfig());
                Backup backup = Backup.create(cluster.clientConfig(), store, BackupOptions.defaults())) {
            admin.createTopic("orders", 2, 1, Map.of("retention.ms", "-1", "segment.bytes", "1048576"));
            List<Header> headers = List.of(new Header("h", null), new Header("h", new byte[0]));
            IntStream.range(0, RECORDS)
                    .mapToObj(i -> producer.send(new ProducerRecord(
                            "orders",
                            OptionalInt.of(0),
                            OptionalLong.of(i % 2 * 1_000_000_000_000L + 1),
                            i % 3 == 0 ? null : new byte[i % 2],
                            i % 7 == 0 ? null : new byte[1_000 + i],
                            headers)))
                    .toList()
                    .forEach(CompletableFuture::join);
            admin.deleteRecords(Map.of(ORDERS, 3L));
            groups.alterGroupOffsets("billing", Map.of(ORDERS, new OffsetAndMetadata(77)));
            backup.runOnce();
            return read(cluster);
        }
    }

    private static List<String> read(EmbeddedCluster cluster) {
        List<String> lines = new ArrayList<>();
        try (Consumer consumer = Consumer.create(cluster.clientConfig())) {
            consumer.assign(List.of(ORDERS));
            consumer.seekToBeginning(List.of(ORDERS));
            while (consumer.position(ORDERS) < RECORDS) {
                for (ConsumerRecord record : consumer.poll(Duration.ofMillis(100))) {
                    lines.add(record.offset() + " " + record.timestampMs() + Arrays.toString(record.key())
                            + Arrays.hashCode(record.value())
                            + record.headers().stream()
                                    .map(header -> header.key() + Arrays.toString(header.value()))
                                    .toList());
                }
            }
        }
        return lines;
    }
}
