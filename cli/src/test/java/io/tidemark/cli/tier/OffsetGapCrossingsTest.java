// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Acknowledgement;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.consumer.RebalanceListener;
import io.tidemark.client.consumer.ShareConsumer;
import io.tidemark.client.consumer.ShareRecord;
import io.tidemark.wire.OffsetGaps;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Every kind of reader crosses the offset gaps of a failover, a failback and a restore. The gap of orders needs several placeholders. */
@Tag("ci")
@Timeout(180)
class OffsetGapCrossingsTest {
    private static final long GAP = 3_000_000_000L;
    private static final String STORE = "app-StateUpdater-1-restore-consumer";
    private static final List<String> TOPICS = List.of("orders", "app-changelog", "sized");

    /** How many times the config a failover of west skips. */
    private long lane;

    @Test
    void readersGetEveryNewRecord(@TempDir Path directory) {
        String repo = " --repo " + directory.resolve("backup");
        try (Site east = new Site(directory.resolve("store"));
                Site west = new Site(directory.resolve("store"))) {
            mirror(east, west);
            try (Admin admin = Admin.create(west.cluster.clientConfig())) {
                lane = OffsetGaps.failoverSpan(admin.describeCluster().getClusterId(), 1);
            }
            west.run(0, "backup run" + repo);

            assertThat(west.run(0, "mirror failover dr --yes --no-fence"))
                    .containsPattern("orders +" + GAP)
                    .contains("one of the groups app uses");
            long earlyMs = System.currentTimeMillis();
            TOPICS.forEach(topic -> east.write(topic, "lost", topic.equals("sized") ? (int) lane : 5));
            west.write("app-changelog", "new", 1);
            west.write("orders", "new", 20);
            west.awaitRemote("orders", 0, resume(GAP) + 1);
            assertThat(west.run(0, "mirror describe dr"))
                    .contains("RESUMES", " " + resume(GAP), " " + resume(OffsetGaps.CHANGELOG_SIZE));

            kafkaClientsContinueOrRebuild(west);
            groupsCrossWithoutLag(west);
            west.run(0, "backup run" + repo);
            // The backup must not take the placeholder for compaction, which would make this time inexact.
            west.run(0, "backup restore --topic app-changelog --skip-groups --replace --to-time " + earlyMs + repo);
            retentionAndCompactionCross(west);

            assertThat(west.run(3, "mirror failback dr --incremental --yes --timeout 90s"))
                    .contains("offset gap of sized-0,");
            Site.eventually(() -> assertThat(east.read("orders")).hasSize(30).isEqualTo(west.read("orders")));
            Site.eventually(() ->
                    assertThat(east.read("app-changelog")).last().asString().contains("again"));
            assertThatThrownBy(() -> readWithKafka(east, STORE, "app-changelog", 12))
                    .isInstanceOf(OffsetOutOfRangeException.class);

            aRestorePassesTheTopicThatItReplaces(west, repo);
        }
    }

    private long resume(long gap) {
        return 10 + lane * gap;
    }

    private List<Long> newOrders() {
        return LongStream.range(resume(GAP), resume(GAP) + 20).boxed().toList();
    }

    private static void mirror(Site east, Site west) {
        String small = " --partitions 1 --config segment.bytes=65536 --config ";
        east.run(0, "topic create orders --partitions 1 --config fork.offset.gap=" + GAP + Site.TIERED);
        east.run(
                0,
                "topic create app-changelog" + small
                        + "cleanup.policy=compact --config min.cleanable.dirty.ratio=0.01");
        east.run(0, "topic create sized" + small + "fork.offset.gap=1");
        TOPICS.forEach(topic -> east.write(topic, "old", 10));
        east.run(0, "group reset app --topic orders --to 4 --yes");
        west.run(0, "mirror create dr --sync-interval 50ms --source " + east.cluster.bootstrapServers());
        Site.eventually(
                () -> TOPICS.forEach(topic -> assertThat(west.read(topic)).hasSize(10)));
        Site.eventually(() -> assertThat(west.run(0, "group list")).contains("app"));
    }

    private void kafkaClientsContinueOrRebuild(Site site) {
        for (long position : List.of(10L, 13L, resume(GAP) - 1)) {
            assertThat(readWithKafka(site, "flink-0", "orders", position)).isEqualTo(newOrders());
        }
        assertThatThrownBy(() -> readWithKafka(site, STORE, "orders", 11))
                .isInstanceOf(OffsetOutOfRangeException.class);
        assertThat(readWithKafka(site, STORE, "orders", 10)).isEqualTo(newOrders());
        assertThat(readWithKafka(site, STORE, "orders", -1)).hasSize(30);
    }

    private void groupsCrossWithoutLag(Site site) {
        site.run(0, "group reset billing --topic orders --to 4 --yes");
        assertThat(site.run(0, "group describe billing"))
                .containsPattern("orders-0 +4 +" + (resume(GAP) + 20) + " +26 ");

        try (GroupConsumer stuck = GroupConsumer.create(site.cluster
                .clientConfig()
                .with("group.id", "stuck")
                .with("auto.offset.reset", "earliest")
                .with("enable.auto.commit", "false"))) {
            stuck.subscribe(List.of("orders"), RebalanceListener.NONE);
            Site.eventually(() -> assertThat(stuck.poll(Duration.ofMillis(100))).isNotEmpty());
            assertThat(site.run(0, "group describe stuck")).contains("up to 30 records are unread");
        }

        site.run(0, "group alter workers --set share.auto.offset.reset=earliest");
        Set<Long> done = new TreeSet<>();
        try (ShareConsumer worker =
                ShareConsumer.create(site.cluster.clientConfig().with("group.id", "workers"))) {
            worker.subscribe(List.of("orders"));
            Site.eventually(() -> {
                for (ShareRecord job : worker.poll(Duration.ofMillis(100))) {
                    done.add(job.record().offset());
                    worker.acknowledge(job, Acknowledgement.ACCEPT);
                }
                assertThat(done).hasSize(30).containsAll(newOrders());
            });
        }
    }

    private void retentionAndCompactionCross(Site site) {
        site.write("app-changelog", "old", 10);
        site.write("app-changelog", "again", 8);
        site.run(0, "topic alter sized --set retention.bytes=65536 --yes");
        site.write("sized", "new", 20);

        Site.eventually(() -> assertThat(site.read("sized"))
                .hasSizeBetween(1, 19)
                .last()
                .asString()
                .startsWith("0@" + (resume(1) + 19) + " "));
        Site.eventually(() -> assertThat(readWithKafka(site, STORE, "app-changelog", -1))
                .hasSize(19)
                .startsWith(resume(OffsetGaps.CHANGELOG_SIZE)));
    }

    private void aRestorePassesTheTopicThatItReplaces(Site site, String repo) {
        site.write("orders", "bad", 3);
        assertThat(site.run(0, "backup restore --topic orders --skip-groups --replace --yes" + repo))
                .contains("offset gap of " + GAP);
        site.write("orders", "after", 1);

        long resume = resume(GAP) + 23 + GAP;
        assertThat(readWithKafka(site, "flink-0", "orders", resume(GAP) + 23)).containsExactly(resume);
        for (long stale : List.of(11L, resume(GAP) + 21)) {
            assertThatThrownBy(() -> readWithKafka(site, STORE, "orders", stale))
                    .isInstanceOf(OffsetOutOfRangeException.class);
        }

        site.run(0, "topic trim orders --partition 0 --before " + (resume - 5) + " --yes");
        assertThat(readWithKafka(site, STORE, "orders", -1)).containsExactly(resume);
    }

    /** The offsets of the records from a position on, or from the beginning if it is negative, fetched one batch at a time. */
    private static List<Long> readWithKafka(Site site, String clientId, String topic, long position) {
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                site.cluster.kafkaBootstrap(),
                "client.id",
                clientId,
                "auto.offset.reset",
                "none",
                "isolation.level",
                "read_committed",
                "fetch.max.wait.ms",
                10,
                "max.partition.fetch.bytes",
                1);
        TopicPartition partition = new TopicPartition(topic, 0);
        List<Long> offsets = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(partition));
            if (position < 0) {
                consumer.seekToBeginning(List.of(partition));
            } else {
                consumer.seek(partition, position);
            }
            long end = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(20)).forEach(record -> offsets.add(record.offset()));
            }
        }
        return offsets;
    }
}
