// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static io.tidemark.integration.mirror.LinkSite.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.Restore;
import io.tidemark.backup.restore.RestoreTarget;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.store.MemoryStore;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A batch of tombstones just below 16 MiB, which its delete horizon takes beyond 18 MiB. */
@Tag("full")
@Timeout(180)
class GrownBatchTest {
    private static final String TOPIC = "table";
    private static final int RECORDS = 500_000;
    private static final Map<String, String> SETTINGS =
            Map.of("offsets.topic.num.partitions", "1", "log.retention.check.interval.ms", "200");

    @Test
    void isMirroredAndRestored() {
        try (LinkSite source = new LinkSite(1, SETTINGS);
                LinkSite target = new LinkSite(1, SETTINGS)) {
            source.admin.createTopic(
                    TOPIC,
                    1,
                    1,
                    Map.of(
                            "cleanup.policy", "compact",
                            "max.message.bytes", String.valueOf(16 << 20),
                            "segment.bytes", "65536",
                            "delete.retention.ms", "31536000000"));
            write(source);
            eventually(() -> assertGrown(source));

            for (String scheme : List.of("", "kafka://")) {
                target.mirrors.create(source.spec("link")
                        .setSource(scheme + source.cluster.bootstrapServers())
                        .setTopics(0, TOPIC)
                        .clearGroups()
                        .build());
                eventually(() -> assertGrown(target));
                target.deleteLinks();
                target.admin.deleteTopic(TOPIC);
            }
            MemoryStore store = new MemoryStore();
            BackupOptions selection = BackupOptions.defaults().withTopics(Pattern.compile(TOPIC));
            try (Backup backup = Backup.create(source.cluster.clientConfig(), store, selection);
                    RestoreTarget restored = RestoreTarget.connect(target.cluster.clientConfig())) {
                backup.runOnce();
                Restore.prepare(Repository.open(store, null), restored, RestoreOptions.defaults())
                        .run();
            }
            eventually(() -> assertGrown(target));
        }
    }

    private static void assertGrown(LinkSite site) {
        try (Admin kafka = Admin.create(Map.of("bootstrap.servers", site.cluster.bootstrapServers()))) {
            var directories = kafka.describeLogDirs(List.of(1))
                    .allDescriptions()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join();
            assertThat(directories.get(1).values())
                    .flatMap(directory -> directory.replicaInfos().values())
                    .anyMatch(replica -> replica.size() > 18 << 20);
        }
    }

    private static void write(LinkSite site) {
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                site.cluster.bootstrapServers(),
                "batch.size",
                16 << 20,
                "max.request.size",
                17 << 20,
                "linger.ms",
                60_000);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            long nowMs = System.currentTimeMillis();
            for (long i = 0; i < RECORDS; i++) {
                var unused = producer.send(new ProducerRecord<String, String>(
                        TOPIC, 0, nowMs, "tombstone-key-" + (1_000_000_000 + i), null));
            }
            producer.flush();
            var unused = producer.send(new ProducerRecord<>(TOPIC, "next", "segment"));
        }
    }
}
