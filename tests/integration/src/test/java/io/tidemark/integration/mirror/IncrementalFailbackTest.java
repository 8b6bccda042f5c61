// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static io.tidemark.integration.mirror.LinkSite.eventually;
import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupListener;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.integration.kafka.DataClients;
import io.tidemark.v1.ElectionKind;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorTail;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.Reassignment;
import io.tidemark.warning.WarningCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A failback that truncates the old source keeps its tail, and never joins two histories. */
@Tag("full")
@Timeout(300)
class IncrementalFailbackTest extends TwoLinkSites {
    @Test
    void theTailIsKeptAndGroupsConsumersAndBackupsLeaveIt() {
        mirror(east, "orders");
        east.write("orders", "e1", "e2");
        east.commit("orders", "orders", 4);
        ByteString id = east.topic("orders").getTopicId();
        ObjectStore store = new MemoryStore();
        backUp(store);
        TopicPartition partition = new TopicPartition("orders", 0);
        try (Consumer consumer = Consumer.create(east.cluster.clientConfig())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            assertThat(read(consumer, 4)).containsExactly("a", "b", "e1", "e2");
            failOver("orders", "w1", "w2", "w3");

            MirrorTail tail = MirrorTail.newBuilder()
                    .setTopic("orders")
                    .setForkOffset(2)
                    .setEndOffset(4)
                    .setKeptAs("orders.diverged.1")
                    .build();
            assertThat(west.mirrors
                            .submit(LinkSite.incrementalFailback("orders").build())
                            .getTailsList())
                    .containsExactly(tail);
            assertThat(east.topics("orders")).containsExactly("orders");
            MirrorLink link = west.failBackIncrementally("orders");
            assertThat(link.getTailsList()).containsExactly(tail);
            assertThat(link.getFullCopiesList()).isEmpty();

            east.awaitRecordsAndGaps("orders", "a", "b", "w1", "w2", "w3");
            assertThat(east.topic("orders").getTopicId()).isEqualTo(id);
            assertThatThrownBy(() -> consumer.poll(LinkSite.LIMIT)).hasMessageContaining("from offset 2");
            consumer.seek(partition, 2);
            assertThat(read(consumer, 3)).containsExactly("w1", "w2", "w3");
        }
        assertTail(east, "orders.diverged.1", "e1", "e2");
        assertThat(east.committed("orders", "orders")).isEqualTo(2);
        assertThat(backUp(store)).anyMatch(warning -> warning.startsWith("orders-0 was truncated"));

        west.commit("orders", "orders", 3);
        east.mirrors.switchover("orders");
        assertThat(east.committed("orders", "orders")).isEqualTo(3);
        east.write("orders", "e3");
        west.awaitRecordsAndGaps("orders", "a", "b", "w1", "w2", "w3", "e3");
    }

    @Test
    void aKafkaConsumerReturnsToTheForkAndASecondMirrorOfTheTailStops() {
        mirror(east, "fees");
        east.write("fees", "e1", "e2");
        west.mirrors.create(
                east.spec("fees").setName("second").setPrefix("second.").build());
        west.awaitRecords("second.fees", "a", "b", "e1", "e2");
        List<String> read = new ArrayList<>();
        try (var consumer = DataClients.consumer(east.cluster.kafkaBootstrap(), "fees", Map.of())) {
            Runnable poll = () -> consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.value()));
            eventually(() -> {
                poll.run();
                assertThat(read).contains("e2");
            });
            failOver("fees", "w1", "w2", "w3");
            assertThat(west.failBackIncrementally("fees").getFullCopiesList()).isEmpty();
            east.awaitRecordsAndGaps("fees", "a", "b", "w1", "w2", "w3");
            eventually(() -> {
                poll.run();
                assertThat(read).contains("w3");
            });
        }
        assertThat(read).containsExactly("a", "b", "e1", "e2", "w1", "w2", "w3");
        eventually(() -> assertThat(west.mirrors.describe("second").getPartitionsList())
                .anyMatch(partition -> partition.getMessage().contains("truncated")));
        west.awaitRecords("second.fees", "a", "b", "e1", "e2");
    }

    @Test
    void aTopicWithoutATailLeavesNoCopy() {
        mirror(east, "views");
        failOver("views", "w");

        assertThat(west.failBackIncrementally("views").getFullCopiesList()).isEmpty();
        east.awaitRecords("views", "a", "b", "w");
        assertThat(east.topics("views")).containsExactly("views");
    }

    @Test
    void anOldSourceThatWasRolledBackIsCopiedInFull(@TempDir Path directory) throws IOException {
        east.create("stock", "a");
        east.cluster.stop(1);
        DiskCopy disk = DiskCopy.take(east.cluster.dataDirectory(1), directory.resolve("copy"));
        east.startStoppedNodes();
        east.write("stock", "b");
        west.mirrors.create(east.spec("stock").build());
        west.awaitRecords("stock", "a", "b");
        west.pause("stock");
        east.cluster.stop(1);
        disk.putBack();
        east.startStoppedNodes();
        east.write("stock", "other");
        failOver("stock", "w");

        assertThat(west.failBackIncrementally("stock").getFindingsList())
                .satisfiesExactly(copied -> assertThat(copied.getMessage()).contains("logs differ"), inexact -> {
                    assertThat(inexact.getCode()).isEqualTo(WarningCode.UNMIRRORED_LIST_INEXACT.name());
                    assertThat(inexact.getSubjectsList()).containsExactly("stock-0");
                });
        east.awaitRecords("stock", "a", "b", "w");
        east.awaitRecords("stock.diverged.1", "a", "other");
        assertThat(west.mirrors.describe("stock").getLink().getTailsList())
                .singleElement()
                .matches(
                        tail -> tail.getForkOffset() == 0 && tail.getEndOffset() == 2,
                        "lists the record below the fork");
    }

    @Test
    void aFailbackNamesTheListedRecordsThatTheOldSourceHasDeleted() {
        mirror(east, "clicks");
        east.write("clicks", "e1", "e2");
        east.admin.deleteRecords(Map.of(new TopicPartition("clicks", 0), 3L));
        failOver("clicks", "w");

        assertThat(west.failBackIncrementally("clicks").getFindingsList())
                .filteredOn(finding -> finding.getCode().equals(WarningCode.UNMIRRORED_RECORDS_DELETED.name()))
                .singleElement()
                .satisfies(finding -> assertThat(finding.getSubjectsList()).containsExactly("clicks-0"));
    }

    @Test
    void aTopicIsCopiedInFullIfATruncationWouldCutOffAnAbortMarker() {
        east.create("loans");
        try (TransactionalProducer first =
                        TransactionalProducer.create(east.cluster.clientConfig().with("transactional.id", "first"));
                TransactionalProducer second =
                        TransactionalProducer.create(east.cluster.clientConfig().with("transactional.id", "second"))) {
            first.begin();
            first.send(LinkSite.record("loans", "aborted")).join();
            east.write("loans", "a");
            second.begin();
            second.send(LinkSite.record("loans", "late")).join();
            first.abort();
            west.mirrors.create(east.spec("loans").build());
            eventually(() -> west.topic("loans"));
            assertThat(readAll(west, "loans", 1)).containsExactly("a");
            west.pause("loans");
            second.commit();
        }
        failOver("loans", "w");

        assertThat(west.failBackIncrementally("loans").getFullCopiesList())
                .singleElement()
                .asString()
                .contains("a transaction may span the fork");
        eventually(() -> assertThat(east.topics("loans")).contains("loans", "loans.diverged.1"));
        assertThat(readAll(east, "loans", 2)).containsExactly("a", "w");
    }

    private static List<String> readAll(LinkSite site, String topic, int count) {
        try (Consumer consumer = Consumer.create(site.cluster.clientConfig().with("auto.offset.reset", "earliest"))) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            return read(consumer, count);
        }
    }

    @Test
    void aRecreatedTopicIsSetAside() {
        mirror(east, "carts");
        east.admin.deleteTopic("carts");
        east.create("carts", "x", "y", "z");
        failOver("carts", "w");

        west.failBackIncrementally("carts");
        east.awaitRecordsAndGaps("carts", "a", "b", "w");
        east.awaitRecords("carts.diverged.1", "x", "y", "z");
    }

    @Test
    void aGroupThatIsReadingTheTailPreventsTheTruncation() {
        mirror(east, "jobs");
        east.write("jobs", "e");
        try (GroupConsumer member = GroupConsumer.create(
                east.cluster.clientConfig().with("group.id", "jobs").with("auto.offset.reset", "earliest"))) {
            member.subscribe(List.of("jobs"));
            assertThat(read(member, 3)).containsExactly("a", "b", "e");
            failOver("jobs", "w");

            assertThat(west.mirrors
                            .submit(LinkSite.incrementalFailback("jobs").build())
                            .getWarningsList())
                    .anyMatch(warning -> warning.startsWith("jobs is copied in full: group jobs has members"));
        }
    }

    @Test
    void theCopyOfALongTailContinuesAfterBothClustersCrash() {
        mirror(east, "logs");
        String[] tail = IntStream.range(0, 100)
                .mapToObj(number -> number + "x".repeat(100_000))
                .toArray(String[]::new);
        east.write("logs", tail);
        failOver("logs", "w");
        west.mirrors.submit(
                LinkSite.incrementalFailback("logs").setExecute(true).build());
        eventually(() -> east.topic("logs.diverged.1"));
        west.cluster.kill(1);
        east.cluster.kill(1);
        east.startStoppedNodes();
        west.startStoppedNodes();

        assertThat(west.failBackIncrementally("logs").getFullCopiesList()).isEmpty();
        east.awaitRecordsAndGaps("logs", "a", "b", "w");
        assertTail(east, "logs.diverged.1", tail);
        assertThat(east.topics("logs")).containsExactlyInAnyOrder("logs", "logs.diverged.1");
    }

    @Test
    void aReplicaThatMissedTheFailbackTruncatesWhenItReturns() {
        try (LinkSite three = new LinkSite(3)) {
            mirror(three, "pay");
            three.write("pay", "e1", "e2");
            int away = three.topic("pay").getPartitions(0).getLeader();
            three.cluster.stop(away);
            failOver("pay", "w1", "w2", "w3");
            assertThat(west.failBackIncrementally("pay").getFullCopiesList()).isEmpty();
            three.awaitRecordsAndGaps("pay", "a", "b", "w1", "w2", "w3");

            three.startStoppedNodes();
            awaitLeader(three, "pay", away);
            three.awaitRecordsAndGaps("pay", "a", "b", "w1", "w2", "w3");
            assertTail(three, "pay.diverged.1", "e1", "e2");
        }
    }

    @Test
    void aReplicaThatMissedTwoFailbacksDropsTheFirstTailToo() {
        try (LinkSite three = new LinkSite(3)) {
            mirror(three, "tax");
            three.write("tax", "e1", "e2");
            int away = three.topic("tax").getPartitions(0).getLeader();
            three.cluster.stop(away);
            failOver("tax", "w1", "w2", "w3");
            assertThat(west.failBackIncrementally("tax").getFullCopiesList()).isEmpty();
            three.awaitRecordsAndGaps("tax", "a", "b", "w1", "w2", "w3");
            eventually(() -> three.mirrors.switchover("tax"));
            west.pause("tax");
            three.write("tax", "e3");
            failOver("tax", "w4");
            assertThat(west.failBackIncrementally("tax").getFullCopiesList()).isEmpty();

            three.startStoppedNodes();
            awaitLeader(three, "tax", away);
            three.awaitRecordsAndGaps("tax", "a", "b", "w1", "w2", "w3", "w4");
        }
    }

    /** A replica that has copied a compacted log does not know how far that was compacted. */
    @Test
    void aKeyThatTheTailHasReplacedSurvivesOnARebuiltReplica() {
        try (LinkSite two = new LinkSite(
                2, Map.of("offsets.topic.num.partitions", "1", "log.retention.check.interval.ms", "100"))) {
            two.admin.createTopic("users", 1, 1, Map.of());
            two.write("users", "key");
            two.write("users", "b");
            west.mirrors.create(two.spec("users").build());
            west.awaitRecords("users", "key", "b");
            west.pause("users");
            two.write("users", "key");
            two.admin.alterConfigs(
                    "users",
                    Map.of("cleanup.policy", "compact", "segment.ms", "100", "min.cleanable.dirty.ratio", "0"),
                    List.of());
            eventually(() -> assertThat(firstValue(two, "users")).isEqualTo("b"));
            failOver("users", "w");
            eventually(() ->
                    assertThat(two.topic("users").getStatus().getCleanupHeld()).isTrue());
            int other = 3 - two.topic("users").getPartitions(0).getLeader();
            two.admin.reassign(List.of(Reassignment.newBuilder()
                    .setTopic("users")
                    .addReplicas(other)
                    .build()));
            eventually(() -> assertThat(two.topic("users").getPartitions(0).getReplicasList())
                    .containsExactly(other));

            List<String> fullCopies = west.failBackIncrementally("users").getFullCopiesList();
            eventually(() -> assertThat(two.mirrors.describe("users").getPartitionsList())
                    .anyMatch(partition -> partition.getEndOffset() == west.offsetOf("users", 3)));
            assertThat(firstValue(two, "users")).isEqualTo("key");
            assertThat(fullCopies).singleElement().asString().contains("compact");
        }
    }

    private static String firstValue(LinkSite site, String topic) {
        TopicPartition partition = new TopicPartition(topic, 0);
        try (Consumer consumer = Consumer.create(site.cluster.clientConfig())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            return read(consumer, 1).get(0);
        }
    }

    private static void awaitLeader(LinkSite site, String topic, int broker) {
        eventually(() -> {
            PartitionRecord partition = site.topic(topic).getPartitions(0);
            assertThat(partition.getIsrCount()).isEqualTo(3);
            if (partition.getLeader() != broker) {
                site.admin.electLeaders(ElectionKind.ELECTION_KIND_PREFERRED, topic, List.of(0));
            }
            assertThat(partition.getLeader()).isEqualTo(broker);
        });
    }

    /** Leaves a paused link that has copied two records. */
    private static void mirror(LinkSite source, String name) {
        source.create(name, "a", "b");
        west.mirrors.create(source.spec(name).build());
        west.awaitRecords(name, "a", "b");
        west.pause(name);
    }

    private static void failOver(String name, String... values) {
        west.mirrors.failover(name);
        west.write(name, values);
    }

    private static void assertTail(LinkSite site, String topic, String... values) {
        eventually(() -> assertThat(site.topic(topic).getStatus().getState()).isEqualTo(TOPIC_STATE_READ_ONLY));
        assertThat(site.topic(topic).getStatus().getCleanupHeld()).isTrue();
        TopicPartition partition = new TopicPartition(topic, 0);
        try (Consumer consumer = Consumer.create(site.cluster.clientConfig().with("auto.offset.reset", "earliest"))) {
            consumer.assign(List.of(partition));
            assertThat(read(consumer, values.length)).containsExactly(values);
            assertThat(consumer.position(partition)).isEqualTo(2L + values.length);
        }
    }

    private static List<String> read(Consumer consumer, int count) {
        List<ConsumerRecord> records = new ArrayList<>();
        eventually(() -> {
            records.addAll(consumer.poll(Duration.ofMillis(100)));
            assertThat(records.size()).isGreaterThanOrEqualTo(count);
        });
        return records.stream().map(LinkSite::text).toList();
    }

    /** Returns the warnings. */
    private static List<String> backUp(ObjectStore store) {
        List<String> warnings = new CopyOnWriteArrayList<>();
        BackupOptions options = BackupOptions.defaults()
                .withTopics(Pattern.compile("orders"))
                .withListener(new BackupListener() {
                    @Override
                    public void onWarning(String message) {
                        warnings.add(message);
                    }
                });
        try (Backup backup = Backup.create(east.cluster.clientConfig(), store, options)) {
            backup.runOnce();
        }
        return warnings;
    }
}
