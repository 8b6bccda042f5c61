// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_COPYING;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_STOPPED;
import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.Restore;
import io.tidemark.backup.restore.RestoreTarget;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupListener;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A source is started from an older copy of its disk and takes other writes. The topics named {@code lost-*} lose records
 * that were copied. Those named {@code kept-*} lose none, but the evidence for that is compacted or deleted.
 */
@Tag("full")
@Timeout(300)
class RollbackTest {
    private static final Map<String, String> SETTINGS =
            Map.of("offsets.topic.num.partitions", "1", "log.retention.check.interval.ms", "100");
    private static final Map<String, String> COMPACTED =
            Map.of("cleanup.policy", "compact", "segment.ms", "100", "min.cleanable.dirty.ratio", "0");
    private static final List<String> LOST = List.of(
            "lost-shorter",
            "lost-equal",
            "lost-longer",
            "lost-identical",
            "lost-compacted",
            "lost-trimmed",
            "lost-emptied",
            "lost-overtaken");
    private static final List<String> KEPT = List.of("kept-plain", "kept-compacted", "kept-trimmed", "kept-emptied");

    private final long timestampMs = System.currentTimeMillis();
    private final ObjectStore store = new MemoryStore();
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final BackupOptions options = BackupOptions.defaults()
            .withInterval(Duration.ofMillis(200))
            .withListener(new BackupListener() {
                @Override
                public void onWarning(String message) {
                    warnings.add(message);
                }
            });

    @Test
    void aPausedMirrorAndASingleBackupNeverJoinTwoHistories(@TempDir Path directory) throws IOException {
        try (LinkSite source = new LinkSite(1, SETTINGS);
                LinkSite target = new LinkSite(1)) {
            Stream.concat(LOST.stream(), KEPT.stream()).forEach(topic -> {
                source.admin.createTopic(topic, 1, 1, Map.of());
                write(source, topic, "a");
            });
            KEPT.forEach(topic -> write(source, topic, "b", "c"));
            source.commit("readers", "lost-longer", 1);
            DiskCopy disk = copyDisk(source, directory);
            LOST.forEach(topic -> write(source, topic, "b", "c"));
            source.commit("readers", "lost-longer", 2);
            target.mirrors.create(source.spec("dr").clearTopics().clearGroups().build());
            Stream.concat(LOST.stream(), KEPT.stream()).forEach(topic -> target.awaitRecords(topic, "a", "b", "c"));
            target.awaitCommitted("readers", "lost-longer", 2);
            long beforeMs = backUp(source);
            target.pause("dr");
            target.cluster.stop(1);

            putBack(source, disk);
            writeOtherHistory(source);
            target.startStoppedNodes();
            target.mirrors.resume("dr");

            LinkSite.eventually(() -> assertThat(target.mirrors.describe("dr").getPartitionsList())
                    .allSatisfy(partition -> {
                        if (LOST.contains(partition.getTopic())) {
                            assertThat(partition.getMessage())
                                    .as(partition.getTopic())
                                    .contains("truncated");
                            assertThat(partition.getEndOffset()).isEqualTo(3);
                        } else {
                            assertThat(partition.getState())
                                    .as("%s", partition)
                                    .isEqualTo(MIRROR_PARTITION_STATE_COPYING);
                            assertThat(partition.getMessage()).isEmpty();
                            assertThat(partition.getEndOffset()).isGreaterThan(3);
                        }
                    }));
            source.commit("readers", "kept-plain", 4);
            target.awaitCommitted("readers", "kept-plain", 4);
            assertThat(target.committed("readers", "lost-longer")).isEqualTo(2);

            long afterMs = backUp(source);
            assertThat(warnings)
                    .noneMatch(
                            warning -> warning.contains("kept-") && !warning.startsWith("In a start from older data"));
            LOST.stream()
                    .filter(topic -> !topic.equals("lost-emptied") && !topic.equals("lost-overtaken"))
                    .forEach(topic ->
                            assertThat(warnings).anyMatch(warning -> warning.startsWith(topic + "-0 was truncated")));
            assertThat(warnings).anyMatch(warning -> warning.startsWith("In a start from older data"));
            restore(target, beforeMs, "before");
            target.awaitRecords("before", "a", "b", "c");
            assertThat(target.committed("readers", "before")).isEqualTo(2);
            restore(target, afterMs, "after");
            target.awaitRecords("after", "a", "x", "y", "z");
            assertThat(target.committed("readers", "after")).isEqualTo(4);
        }
    }

    /** The lost history also has more leader epochs, another topic and another partition. */
    @Test
    void aRunningMirrorAndAContinuousBackupNoticeARollback(@TempDir Path directory) throws IOException {
        try (LinkSite source = new LinkSite(1);
                LinkSite target = new LinkSite(1)) {
            source.create("lost-longer", "a");
            source.create("lost-shorter", "a");
            DiskCopy disk = copyDisk(source, directory);
            source.cluster.stop(1);
            source.startStoppedNodes();
            List.of("lost-longer", "lost-shorter").forEach(topic -> write(source, topic, "b", "c"));
            source.create("unborn", "a");
            source.admin.addPartitions("lost-shorter", 2);
            target.mirrors.create(source.spec("lost").build());
            target.awaitRecords("lost-longer", "a", "b", "c");
            target.awaitRecords("lost-shorter", "a", "b", "c");
            try (Backup backup = Backup.create(source.cluster.clientConfig(), store, options.withRollback(true));
                    Backup strict =
                            Backup.create(source.cluster.clientConfig(), new MemoryStore(), BackupOptions.defaults())) {
                strict.runOnce();
                CompletableFuture<?> running = CompletableFuture.runAsync(backup::follow);
                long beforeMs = awaitRestorable(backup);

                putBack(source, disk);
                try (Producer producer = Producer.create(source.cluster.clientConfig())) {
                    Stream.of("x", "y", "z").forEach(value -> producer.send(LinkSite.record("lost-longer", value))
                            .join());
                }

                long afterMs = awaitRestorable(backup);
                backup.stop();
                running.join();
                assertThatThrownBy(strict::runOnce).hasMessageContaining("has lost topics (unborn)");
                LinkSite.eventually(
                        () -> assertThat(target.mirrors.describe("lost").getPartitionsList())
                                .filteredOn(partition -> partition.getPartition() == 0)
                                .allMatch(partition -> partition.getMessage().contains("truncated")));
                target.awaitRecords("lost-longer", "a", "b", "c");
                restore(target, beforeMs, "before");
                target.awaitRecords("before", "a", "b", "c");
                restore(target, afterMs, "after");
                target.awaitRecords("after", "a", "x", "y", "z");
            }
        }
    }

    @Test
    void aSourceThatIsItselfAMirrorIsComparedByItsOriginsArrivalTimes(@TempDir Path directory) throws IOException {
        try (LinkSite origin = new LinkSite(1);
                LinkSite middle = new LinkSite(1);
                LinkSite target = new LinkSite(1)) {
            origin.create("lost-longer", "a");
            middle.mirrors.create(origin.spec("lost").build());
            target.mirrors.create(middle.spec("lost").build());
            target.awaitRecords("lost-longer", "a");
            backUp(middle);
            DiskCopy disk = copyDisk(middle, directory);
            write(origin, "lost-longer", "b", "c");
            target.awaitRecords("lost-longer", "a", "b", "c");
            backUp(middle);
            assertThat(warnings).isEmpty();

            target.pause("lost");
            origin.cluster.stop(1);
            putBack(middle, disk);
            middle.mirrors.failover("lost");
            write(middle, "lost-longer", "x", "y", "z");
            target.mirrors.resume("lost");

            LinkSite.eventually(() -> assertThat(
                            target.mirrors.describe("lost").getPartitions(0).getMessage())
                    .contains("truncated"));
            target.awaitRecords("lost-longer", "a", "b", "c");
            restore(target, backUp(middle), "after");
            target.awaitRecordsAndGaps("after", "a", "x", "y", "z");
        }
    }

    @Test
    void recordsThatARollbackBringsBackAreNotLeftBehind(@TempDir Path directory) throws IOException {
        try (LinkSite source = new LinkSite(1);
                LinkSite target = new LinkSite(1)) {
            source.create("lost-longer", "a", "b");
            DiskCopy disk = copyDisk(source, directory);
            source.admin.deleteRecords(Map.of(new TopicPartition("lost-longer", 0), 2L));
            target.mirrors.create(source.spec("lost").build());
            LinkSite.eventually(() -> assertThat(target.mirrors.describe("lost").getPartitionsList())
                    .singleElement()
                    .matches(partition -> partition.getEndOffset() == 2));
            backUp(source);

            putBack(source, disk);
            write(source, "lost-longer", "c");

            restore(target, backUp(source), "after");
            target.awaitRecords("after", "a", "b", "c");
            LinkSite.eventually(() -> assertThat(target.mirrors.describe("lost").getPartitionsList())
                    .singleElement()
                    .matches(partition -> partition.getState() == MIRROR_PARTITION_STATE_STOPPED)
                    .matches(partition -> partition.getMessage().contains("has offsets 0 to 1")));
        }
    }

    @Test
    void aSourceThatHasForgottenItsFenceIsFencedAgain(@TempDir Path directory) throws IOException {
        List<String> links = List.of("one", "two", "three");
        try (LinkSite source = new LinkSite(1);
                LinkSite target = new LinkSite(1)) {
            links.forEach(name -> source.create(name, "a"));
            DiskCopy disk = copyDisk(source, directory);
            for (String name : links) {
                target.mirrors.create(source.spec(name).build());
                target.awaitRecords(name, "a");
            }
            target.mirrors.failover("one");
            target.mirrors.switchover("two");
            target.mirrors.failover("three");
            target.mirrors.failback("three");
            awaitFenced(source, target, "one");
            links.forEach(name -> target.write(name, "b"));

            putBack(source, disk);

            for (String name : links) {
                awaitFenced(source, target, name);
                source.assertRefusesWrites(name);
                target.mirrors.failback(name);
                source.awaitRecords(name, "a", "b");
            }
        }
    }

    /** The link never reads the source again, and one of the clusters no longer has the last batch before the fork. */
    @Test
    void aFailbackListsWhatARollbackReplacedAfterCleanupHasRemovedTheEvidence(@TempDir Path directory)
            throws IOException {
        List<String> lost = List.of("lost-compacted", "lost-trimmed");
        List<String> kept = List.of("kept-compacted", "kept-trimmed");
        List<String> topics = Stream.concat(lost.stream(), kept.stream()).toList();
        try (LinkSite source = new LinkSite(1, SETTINGS);
                LinkSite target = new LinkSite(1, SETTINGS)) {
            topics.forEach(topic -> source.create(topic, "a"));
            kept.forEach(topic -> write(source, topic, "b", "c"));
            DiskCopy disk = copyDisk(source, directory);
            lost.forEach(topic -> write(source, topic, "b", "c"));
            target.mirrors.create(source.spec("dr").clearTopics().build());
            topics.forEach(topic -> target.awaitRecords(topic, "a", "b", "c"));
            target.pause("dr");

            putBack(source, disk);
            lost.forEach(topic -> write(source, topic, "x", "y"));
            write(source, "lost-compacted", "y", "z");
            write(source, "kept-compacted", "c", "z");
            write(source, "kept-trimmed", "z");
            for (String topic : List.of("lost-compacted", "kept-compacted")) {
                source.admin.alterConfigs(topic, COMPACTED, List.of());
                awaitCompacted(source, topic, 2, 3);
            }
            target.mirrors.failover("dr");
            target.admin.deleteRecords(
                    Map.of(new TopicPartition("lost-trimmed", 0), 3L, new TopicPartition("kept-trimmed", 0), 3L));

            assertThat(target.mirrors.failback("dr").getLink().getTailsList())
                    .extracting(tail -> tail.getTopic() + " from " + tail.getForkOffset())
                    .containsExactlyInAnyOrder(
                            "lost-compacted from 0",
                            "lost-trimmed from 0",
                            "kept-compacted from 3",
                            "kept-trimmed from 3");
        }
    }

    private static void awaitFenced(LinkSite source, LinkSite target, String name) {
        LinkSite.eventually(() -> {
            assertThat(source.topic(name).getStatus().getState()).isEqualTo(TOPIC_STATE_READ_ONLY);
            assertThat(target.mirrors.describe(name).getLink().getSourceFenced())
                    .isTrue();
        });
    }

    private void writeOtherHistory(LinkSite source) {
        write(source, "lost-shorter", "x");
        write(source, "lost-equal", "x", "y");
        write(source, "lost-longer", "x", "y", "z");
        write(source, "lost-identical", "x", "c", "z");
        List.of("lost-trimmed", "lost-emptied", "lost-overtaken").forEach(topic -> write(source, topic, "x", "y", "z"));
        source.write("lost-compacted", "x", "x", "x", "x");
        write(source, "lost-compacted", "x");
        KEPT.forEach(topic -> write(source, topic, "a", "b", "c"));
        source.admin.deleteRecords(Map.of(
                new TopicPartition("lost-trimmed", 0),
                2L,
                new TopicPartition("lost-emptied", 0),
                3L,
                new TopicPartition("lost-overtaken", 0),
                4L,
                new TopicPartition("kept-trimmed", 0),
                2L,
                new TopicPartition("kept-emptied", 0),
                3L));
        List.of("lost-compacted", "kept-compacted")
                .forEach(topic -> source.admin.alterConfigs(topic, COMPACTED, List.of()));
        awaitCompacted(source, "lost-compacted", 1, 5);
        awaitCompacted(source, "kept-compacted", 0, 3);
        source.commit("readers", "lost-longer", 3);
        source.commit("readers", "lost-longer", 4);
    }

    private static void awaitCompacted(LinkSite site, String topic, long from, long firstLeft) {
        TopicPartition partition = new TopicPartition(topic, 0);
        try (Consumer consumer = Consumer.create(site.cluster.clientConfig())) {
            consumer.assign(List.of(partition));
            LinkSite.eventually(() -> {
                consumer.seek(partition, from);
                assertThat(consumer.poll(Duration.ofMillis(200)))
                        .first()
                        .extracting(ConsumerRecord::offset)
                        .isEqualTo(firstLeft);
            });
        }
    }

    /** One batch for each value. Equal values at equal offsets give identical batches. */
    private void write(LinkSite site, String topic, String... values) {
        try (Producer producer = Producer.create(site.cluster.clientConfig().with("enable.idempotence", "false"))) {
            for (String value : values) {
                byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
                producer.send(new ProducerRecord(
                                topic, OptionalInt.of(0), OptionalLong.of(timestampMs), bytes, bytes, List.of()))
                        .join();
            }
        }
    }

    private static DiskCopy copyDisk(LinkSite site, Path directory) throws IOException {
        site.cluster.stop(1);
        DiskCopy disk = DiskCopy.take(site.cluster.dataDirectory(1), directory.resolve("copy"));
        site.startStoppedNodes();
        return disk;
    }

    private static void putBack(LinkSite site, DiskCopy disk) throws IOException {
        site.cluster.stop(1);
        disk.putBack();
        site.startStoppedNodes();
    }

    private long backUp(LinkSite site) {
        try (Backup backup = Backup.create(site.cluster.clientConfig(), store, options)) {
            return backup.runOnce().lastRestorableMs();
        }
    }

    private long awaitRestorable(Backup backup) {
        long nowMs = System.currentTimeMillis();
        LinkSite.eventually(() -> assertThat(backup.status().lastRestorableMs())
                .as("%s", warnings)
                .isGreaterThan(nowMs));
        return backup.status().lastRestorableMs();
    }

    private void restore(LinkSite site, long timeMs, String name) {
        try (RestoreTarget target = RestoreTarget.connect(site.cluster.clientConfig())) {
            Restore.prepare(
                            Repository.open(store, null),
                            target,
                            RestoreOptions.defaults()
                                    .withTopics(Pattern.compile("lost-longer"))
                                    .withRename("lost-longer", name)
                                    .withTime(timeMs))
                    .run();
        }
    }
}
