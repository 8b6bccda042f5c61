// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static io.tidemark.integration.mirror.LinkSite.eventually;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_SWITCHOVER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.Restore;
import io.tidemark.backup.restore.RestoreTarget;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.backup.restore.plan.TopicPlan;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerGroupMetadata;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.TransactionalProducer;
import io.tidemark.record.CommitTimes;
import io.tidemark.v1.AlterMirrorRequest;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorOffsetRange;
import io.tidemark.v1.MirrorPartitionState;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.v1.SwitchMirrorRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * An open transaction in one topic keeps a later, committed one from being copied there, while its other topic is copied. That
 * tears it, however long the mirror runs.
 */
@Timeout(180)
class TransactionFailoverTest {
    private static final Map<String, String> SETTINGS = Map.of(
            "offsets.topic.num.partitions",
            "1",
            "transaction.state.log.num.partitions",
            "1",
            "log.retention.check.interval.ms",
            "100");
    private static final TopicPartition INPUT = new TopicPartition("bank-in", 0);
    private static final TopicPartition DEBITS = new TopicPartition("bank-debits", 0);
    private static final TopicPartition CREDITS = new TopicPartition("bank-credits", 0);
    private static final String GROUP = "bank";

    private final LinkSite east = new LinkSite(1, SETTINGS);
    private final LinkSite west = new LinkSite(1, SETTINGS);

    @AfterEach
    void stop() {
        try (east) {
            west.close();
        }
    }

    @Test
    void aFailoverDropsTheTornTransactionThatNoReaderSaw() {
        try (TransactionalProducer stuck = producer("stuck")) {
            tear(stuck);
            try (Consumer reader = Consumer.create(west.cluster.clientConfig())) {
                reader.assign(List.of(DEBITS));
                reader.seek(DEBITS, 0);
                LinkSite.awaitPolled(reader, "whole");

                west.mirrors.failover("bank");

                west.write(DEBITS.topic(), "local");
                LinkSite.awaitPolled(reader, "local");
            }
        }
        assertThat(read(west, DEBITS)).containsExactly("whole", "local");
        assertThat(read(west, CREDITS)).containsExactly("whole");
        assertThat(west.committed(GROUP, INPUT.topic())).isOne();
    }

    @Test
    @Tag("full")
    void aFailoverKeepsAnOffsetThatWasResetAfterTheLastTransaction() {
        east.create(INPUT.topic(), "first", "second");
        List.of(DEBITS, CREDITS).forEach(partition -> east.create(partition.topic()));
        west.mirrors.create(east.spec("bank").build());
        try (TransactionalProducer teller = producer("teller")) {
            transfer(teller, "whole", 2);
        }
        west.awaitCommitted(GROUP, INPUT.topic(), 2);
        east.commit(GROUP, INPUT.topic(), 0);
        west.awaitCommitted(GROUP, INPUT.topic(), 0);

        west.mirrors.failover("bank");

        assertThat(west.committed(GROUP, INPUT.topic())).isZero();
    }

    @Test
    @Tag("full")
    void aPlainCommitAfterADroppedTransactionSkipsNoInput() {
        try (TransactionalProducer stuck = producer("stuck")) {
            tear(stuck);
            east.commit(GROUP, INPUT.topic(), 2);
            // The link reads commits in order, so it then has the first one too.
            east.commit("bank-later", INPUT.topic(), 1);
            west.awaitCommitted("bank-later", INPUT.topic(), 1);

            west.mirrors.failover("bank");
        }

        assertThat(read(west, DEBITS)).containsExactly("whole");
        assertThat(west.committed(GROUP, INPUT.topic())).isOne();
    }

    /** A plain commit can overtake the marker. Kafka's producer sends offsets at once, which makes that order certain. */
    @Test
    @Tag("full")
    @SuppressWarnings("removal")
    void aPlainCommitThatSupersedesThePendingOffsetOfADroppedTransactionSkipsNoInput() {
        try (TransactionalProducer stuck = producer("stuck");
                var late = new KafkaProducer<>(
                        Map.<String, Object>of(
                                "bootstrap.servers", east.cluster.kafkaBootstrap(), "transactional.id", "late"),
                        new ByteArraySerializer(),
                        new ByteArraySerializer())) {
            tear(stuck);
            late.initTransactions();
            late.beginTransaction();
            late.sendOffsetsToTransaction(
                    Map.of(
                            new org.apache.kafka.common.TopicPartition(INPUT.topic(), 0),
                            new org.apache.kafka.clients.consumer.OffsetAndMetadata(1)),
                    new org.apache.kafka.clients.consumer.ConsumerGroupMetadata("bank-late"));
            east.commit("bank-late", INPUT.topic(), 2);
            late.commitTransaction();
            // The link reads commits in order, so it then has the first one too.
            east.commit("bank-later", INPUT.topic(), 1);
            west.awaitCommitted("bank-later", INPUT.topic(), 1);

            west.mirrors.failover("bank");
        }

        assertThat(west.groups.listGroups())
                .noneMatch(group -> group.getGroupId().equals("bank-late"));
    }

    /** Kafka Streams trims its repartition topics up to the offsets that it has committed. */
    @Test
    @Tag("full")
    void aFailoverKeepsTheInputOfADroppedTransactionThatTheSourceHasTrimmed() {
        try (TransactionalProducer stuck = producer("stuck")) {
            tear(stuck);
            east.admin.deleteRecords(Map.of(INPUT, 2L));
            east.write(INPUT.topic(), "third");
            eventually(() -> assertThat(west.mirrors.describe("bank").getPartitionsList())
                    .anyMatch(copy -> copy.getTopic().equals(INPUT.topic()) && copy.getEndOffset() == 3));

            west.mirrors.failover("bank");
        }

        assertThat(west.committed(GROUP, INPUT.topic())).isOne();
        west.awaitRecords(INPUT.topic(), "first", "second", "third");
    }

    @Test
    @Tag("full")
    void aTrimIsCopiedAlthoughNoTransactionMovesTheCut() {
        try (TransactionalProducer stuck = producer("stuck")) {
            tear(stuck);
            stuck.commit();
        }
        eventually(() -> assertThat(read(west, CREDITS)).contains("open"));

        east.admin.deleteRecords(Map.of(INPUT, 2L));

        try (Consumer consumer = Consumer.create(west.cluster.clientConfig())) {
            eventually(
                    () -> assertThat(consumer.beginningOffsets(List.of(INPUT))).containsEntry(INPUT, 2L));
        }
        east.admin.deleteRecords(Map.of(DEBITS, 1L));
        west.mirrors.switchover("bank");
    }

    @Test
    @Tag("full")
    void thePlanWarnsOnceASwitchoverHasMadeTheSourceAMirror() {
        east.create(DEBITS.topic(), "first");
        try (LinkSite north = new LinkSite(1, SETTINGS)) {
            for (LinkSite site : List.of(west, north)) {
                site.mirrors.create(east.spec("bank").build());
                site.awaitRecords(DEBITS.topic(), "first");
            }
            assertThat(failoverWarnings(north)).noneMatch(line -> line.contains("itself a mirror"));

            west.mirrors.switchover("bank");
            west.write(DEBITS.topic(), "second");
            north.awaitRecords(DEBITS.topic(), "first", "second");

            eventually(() -> assertThat(failoverWarnings(north))
                    .anyMatch(line -> line.contains("itself a mirror") && line.contains("torn"))
                    .anyMatch(line -> line.contains("itself a mirror") && line.contains("recovery point")));
            assertThat(north.mirrors.describe("bank").getChained()).isTrue();
            assertThat(east.mirrors.describe("bank").getChained()).isFalse();
            west.write(DEBITS.topic(), "third");
            north.awaitRecords(DEBITS.topic(), "first", "second", "third");
            assertThat(failoverWarnings(east)).noneMatch(line -> line.contains("itself a mirror"));
        }
    }

    private static List<String> failoverWarnings(LinkSite site) {
        return site.mirrors
                .submit(SwitchMirrorRequest.newBuilder()
                        .setName("bank")
                        .setKind(MirrorSwitch.MIRROR_SWITCH_FAILOVER)
                        .build())
                .getWarningsList();
    }

    @Test
    @Tag("full")
    void aRestoreWarnsThatAPausedTopicOfAMirrorLacksItsPartOfATransaction() {
        east.create(INPUT.topic(), "first", "second");
        List.of(DEBITS, CREDITS).forEach(partition -> east.create(partition.topic()));
        west.mirrors.create(east.spec("bank").clearGroups().setSkipGroups(true).build());
        try (TransactionalProducer teller = producer("teller")) {
            transfer(teller, "whole", 1);
            eventually(() -> assertThat(read(west, CREDITS)).containsExactly("whole"));
            west.mirrors.alter(AlterMirrorRequest.newBuilder()
                    .setName("bank")
                    .addPauseTopics(CREDITS.topic())
                    .build());
            eventually(() -> assertThat(west.mirrors.describe("bank").getPartitionsList())
                    .anyMatch(copy -> copy.getState() == MirrorPartitionState.MIRROR_PARTITION_STATE_PAUSED));
            transfer(teller, "torn", 2);
        }
        eventually(() -> assertThat(read(west, DEBITS)).containsExactly("whole", "torn"));

        MemoryStore store = new MemoryStore();
        try (Backup backup = Backup.create(west.cluster.clientConfig(), store, BackupOptions.defaults());
                RestoreTarget target = RestoreTarget.connect(east.cluster.clientConfig())) {
            backup.runOnce();
            RestorePlan plan = Restore.prepare(
                            Repository.open(store, null),
                            target,
                            RestoreOptions.defaults().withScratchPrefix("r."))
                    .plan();

            assertThat(plan.warnings()).anyMatch(line -> line.contains("a mirror") && line.contains("in part"));
        }
    }

    @Test
    @Tag("full")
    void aSwitchoverWaitsForOpenTransactionsAndKeepsAllThatCommitted() {
        try (TransactionalProducer stuck = producer("stuck")) {
            tear(stuck);
            west.start("bank", MIRROR_SWITCH_SWITCHOVER);
            eventually(
                    () -> assertThat(west.mirrors.describe("bank").getReport().getWaitingFor())
                            .contains("open transactions"));
            stuck.commit();
        }
        west.mirrors.awaitSwitch("bank", MIRROR_SWITCH_SWITCHOVER, LinkSite.LIMIT);

        assertThat(read(west, DEBITS)).containsExactly("whole", "torn");
        assertThat(read(west, CREDITS)).containsExactly("whole", "open", "torn");
        assertThat(west.committed(GROUP, INPUT.topic())).isEqualTo(2);
    }

    @Test
    @Tag("full")
    void aBackupWaitsForAnOpenTransactionAndLeavesOutTheCoordinatorsState() {
        MemoryStore store = new MemoryStore();
        try (TransactionalProducer stuck = producer("stuck");
                Backup backup = Backup.create(
                        east.cluster.clientConfig(),
                        store,
                        BackupOptions.defaults().withTimeout(Duration.ofSeconds(2)))) {
            tear(stuck);
            assertThatThrownBy(backup::runOnce).hasMessageContaining("made no progress");
            stuck.abort();
        }
        try (Backup backup = Backup.create(east.cluster.clientConfig(), store, BackupOptions.defaults());
                RestoreTarget target = RestoreTarget.connect(west.cluster.clientConfig())) {
            backup.runOnce();
            RestorePlan plan = Restore.prepare(
                            Repository.open(store, null),
                            target,
                            RestoreOptions.defaults().withScratchPrefix("r."))
                    .run()
                    .plan();

            assertThat(plan.topics())
                    .extracting(TopicPlan::sourceName)
                    .containsExactlyInAnyOrder(INPUT.topic(), DEBITS.topic(), CREDITS.topic());
        }
        assertThat(read(west, new TopicPartition("r." + CREDITS.topic(), 0))).containsExactly("whole", "torn");
        assertThat(west.committed("r." + GROUP, "r." + INPUT.topic())).isEqualTo(2);
    }

    @Test
    @Tag("full")
    void aWithheldOrVoidRecordReplacesNoKeyAndReachesNoKafkaClient() {
        try (TransactionalProducer stuck = producer("stuck")) {
            tear(stuck);
            Map<String, String> compacted =
                    Map.of("cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0.0");
            east.admin.alterConfigs(DEBITS.topic(), compacted, List.of());
            eventually(
                    () -> assertThat(west.topic(DEBITS.topic()).getConfigsMap()).containsAllEntriesOf(compacted));
            west.mirrors.failover("bank");
        }
        west.write(DEBITS.topic(), "local");
        west.write(DEBITS.topic(), "local");

        eventually(() -> assertThat(read(west, DEBITS)).containsExactly("whole", "local"));
        Map<String, Object> settings =
                Map.of("bootstrap.servers", west.cluster.kafkaBootstrap(), "isolation.level", "read_committed");
        try (var kafka = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            var partition = new org.apache.kafka.common.TopicPartition(DEBITS.topic(), 0);
            kafka.assign(List.of(partition));
            kafka.seek(partition, 0);
            List<String> values = new ArrayList<>();
            eventually(() -> {
                kafka.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                assertThat(values).contains("local");
            });
            assertThat(values).containsExactly("whole", "local");
        }
    }

    @Test
    @Tag("full")
    void aFailoverKeepsNoTransactionThatTheSourceHasCompactedInPart() {
        east.create(INPUT.topic(), "first", "second", "third");
        east.create(CREDITS.topic());
        east.admin.createTopic(
                DEBITS.topic(),
                1,
                0,
                Map.of("cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0.0"));
        west.mirrors.create(east.spec("bank").build());
        try (TransactionalProducer teller = producer("teller");
                TransactionalProducer stuck = producer("stuck")) {
            transfer(teller, "whole", 1);
            west.awaitCommitted(GROUP, INPUT.topic(), 1);
            west.pause("bank");
            transfer(teller, "replaced", 2);
            long laterMs = System.currentTimeMillis() + 2 * CommitTimes.CLOCK_ERROR_MS;
            eventually(() -> assertThat(System.currentTimeMillis()).isGreaterThan(laterMs));
            east.write(CREDITS.topic(), "plain");
            stuck.begin();
            stuck.send(LinkSite.record(CREDITS.topic(), "open")).join();
            transfer(teller, "replacement", 3);
            eventually(() -> {
                east.write(DEBITS.topic(), "filler");
                assertThat(read(east, DEBITS)).doesNotContain("replaced");
            });
            long caughtUpMs = System.currentTimeMillis() + 2_000;
            west.mirrors.resume("bank");
            eventually(() -> assertThat(west.mirrors.describe("bank").getPartitionsList())
                    .allMatch(copy -> copy.getCopiedUntilMs()
                            >= (copy.getTopic().equals(CREDITS.topic()) ? laterMs : caughtUpMs)));

            west.mirrors.failover("bank");
        }

        assertThat(read(west, CREDITS)).containsExactly("whole", "plain");
        assertThat(read(west, DEBITS)).containsOnly("whole", "filler");
        assertThat(west.committed(GROUP, INPUT.topic())).isOne();
    }

    @Test
    @Tag("full")
    void aFailbackDistinguishesSurvivingFromDroppedRecords() {
        try (TransactionalProducer stuck = producer("stuck")) {
            tear(stuck);
            east.write(DEBITS.topic(), "kept");
            eventually(() -> assertThat(west.mirrors.describe("bank").getPartitionsList())
                    .anyMatch(copy -> copy.getTopic().equals(DEBITS.topic()) && copy.getEndOffset() == 5));
            west.pause("bank");
            east.write(DEBITS.topic(), "unmirrored");
            stuck.abort();
        }
        west.mirrors.failover("bank");
        assertThat(read(west, DEBITS)).containsExactly("whole", "kept");

        MirrorLink link = west.mirrors.failback("bank").getLink();

        // Each transfer takes two offsets, for its record and its marker.
        assertThat(link.getTailsList())
                .filteredOn(tail -> tail.getTopic().equals(DEBITS.topic()))
                .singleElement()
                .satisfies(tail -> {
                    assertThat(List.of(tail.getForkOffset(), tail.getEndOffset()))
                            .containsExactly(2L, 6L);
                    assertThat(tail.getMirroredList())
                            .containsExactly(MirrorOffsetRange.newBuilder()
                                    .setStartOffset(4)
                                    .setEndOffset(5)
                                    .build());
                });
        assertThat(link.getFullCopiesList()).isEmpty();
    }

    @Test
    @Tag("full")
    void aGroupThatNeverRanOnTheOtherSiteSkipsNoInputAfterAnIncrementalFailback() {
        try (TransactionalProducer stuck = producer("stuck")) {
            tear(stuck);
            west.mirrors.failover("bank");
        }
        assertThat(west.mirrors
                        .submit(LinkSite.incrementalFailback("bank").build())
                        .getWarningsList())
                .anyMatch(warning -> warning.contains("return to their offsets at the consistency point"));
        west.failBackIncrementally("bank");
        eventually(() -> assertThat(east.mirrors.describe("bank").getPartitionsList())
                .hasSize(3)
                .allMatch(copy -> copy.getState() == MirrorPartitionState.MIRROR_PARTITION_STATE_COPYING));

        east.mirrors.switchover("bank");

        assertThat(read(east, DEBITS)).containsExactly("whole");
        assertThat(east.committed(GROUP, INPUT.topic())).isOne();
    }

    private void tear(TransactionalProducer stuck) {
        east.create(INPUT.topic(), "first", "second");
        List.of(DEBITS, CREDITS).forEach(partition -> east.create(partition.topic()));
        west.mirrors.create(east.spec("bank").build());
        try (TransactionalProducer teller = producer("teller")) {
            transfer(teller, "whole", 1);
            west.awaitCommitted(GROUP, INPUT.topic(), 1);
            stuck.begin();
            stuck.send(LinkSite.record(CREDITS.topic(), "open")).join();
            long tornOffset = transfer(teller, "torn", 2);
            eventually(() -> assertThat(west.mirrors.describe("bank").getPartitionsList())
                    .anyMatch(copy -> copy.getTopic().equals(DEBITS.topic()) && copy.getEndOffset() > tornOffset));
        }
    }

    /** All transfers have the same key. Returns the debit's offset. */
    private static long transfer(TransactionalProducer teller, String value, long position) {
        teller.begin();
        List<Long> offsets = Stream.of(DEBITS, CREDITS)
                .map(partition -> new ProducerRecord(
                        partition.topic(),
                        OptionalInt.of(0),
                        OptionalLong.empty(),
                        new byte[1],
                        value.getBytes(StandardCharsets.UTF_8),
                        List.of()))
                .map(record -> teller.send(record).join().offset())
                .toList();
        teller.sendOffsets(
                Map.of(INPUT, new OffsetAndMetadata(position)),
                new ConsumerGroupMetadata(GROUP, ConsumerGroupMetadata.NO_GENERATION, "", Optional.empty()));
        teller.commit();
        return offsets.get(0);
    }

    private TransactionalProducer producer(String id) {
        return TransactionalProducer.create(
                east.cluster.clientConfig().with("transactional.id", id).with("transaction.timeout.ms", "600000"));
    }

    private static List<String> read(LinkSite site, TopicPartition partition) {
        List<String> values = new ArrayList<>();
        try (Consumer consumer = Consumer.create(site.cluster.clientConfig())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            eventually(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(LinkSite.text(record)));
                assertThat(consumer.endOffsets(List.of(partition)))
                        .containsEntry(partition, consumer.position(partition));
            });
        }
        return values;
    }
}
