// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.repository.Repair;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.source.TopicIds;
import io.tidemark.client.TopicPartition;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.CommitTimes;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.GroupOffsetKey;
import io.tidemark.v1.GroupOffsetValue;
import io.tidemark.v1.GroupPendingValue;
import io.tidemark.v1.GroupProducerKey;
import io.tidemark.v1.GroupRecordKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A restore has exactly the transactions that had committed by its time, in all partitions and in the group offsets. */
class RestoreTransactionsTest {
    private static final long SKEW_MS = 15;

    private final SourceModel source = new SourceModel(1);
    private final SourceModel.Topic debits = source.create("debits", 1);
    private final SourceModel.Topic credits = source.create("credits", 1);

    /** When each key took effect. */
    private final Map<String, Long> effectiveMs = new TreeMap<>();

    private record Open(int number, List<ByteBuffer> batches) {}

    @Test
    void everyMillisecondHasWholeTransactionsWhateverTheCoordinatorsClockSays() {
        Random random = new Random(1);
        List<Open> open = new ArrayList<>();
        TreeMap<Long, Long> offsetsByTime = new TreeMap<>();
        source.backUp();
        source.shiftClock(2 * SKEW_MS);
        long firstMs = writePlain(0);
        for (int number = 1; number <= 12; number++) {
            open.add(begin(number));
            writePlain(number);
            while (!open.isEmpty() && (random.nextBoolean() || number % 4 == 0)) {
                long commitMs = source.nowMs() + random.nextLong(-SKEW_MS, SKEW_MS);
                commit(open.remove(random.nextInt(open.size())), commitMs);
            }
            if (number % 4 == 0) {
                long commitMs = source.nowMs() - random.nextLong(SKEW_MS);
                commitOffset(number / 4, commitMs);
                offsetsByTime.put(commitMs, number / 4L);
                source.backUp();
            }
        }
        source.shiftClock(SKEW_MS);
        long lastMs = source.backUp();

        for (long timeMs = firstMs; timeMs <= lastMs; timeMs++) {
            long atMs = timeMs;
            TargetModel target = restore(RestoreOptions.defaults().withTime(timeMs));
            assertThat(keys(target))
                    .as("at %d ms", timeMs - firstMs)
                    .containsExactlyInAnyOrderElementsOf(effectiveMs.entrySet().stream()
                            .filter(key -> key.getValue() <= atMs)
                            .map(Map.Entry::getKey)
                            .toList());
            assertThat(offsets(target))
                    .containsExactlyElementsOf(offsetsByTime.headMap(timeMs, true).descendingMap().values().stream()
                            .limit(1)
                            .toList());
        }
    }

    @Test
    void noTimeIsRestorableUntilTheReplacementOfACompactedRecordHasCommitted() {
        debits.configs.put("cleanup.policy", "compact");
        source.backUp();
        commit(begin(1), source.nowMs());
        Open replacement = begin(2);
        long commitMs = source.nowMs() + CommitTimes.CLOCK_ERROR_MS - 10;
        commit(replacement, commitMs);
        debits.compactFirstBatch();
        source.shiftClock(1_000);

        assertRestorableOnlyAfter(commitMs, "credits1", "debits2", "credits2");
    }

    @Test
    void norUntilATransactionWhoseCommitTimeWasCompactedAwayHasEnded() {
        debits.configs.put("cleanup.policy", "compact");
        source.backUp();
        Open transaction = begin(1);
        source.shiftClock(500);
        long commitMs = source.nowMs();
        commit(transaction, commitMs);
        RecordBatch.setProducer(transaction.batches.get(0), 1, (short) 0, 0);
        writePlain(0);
        debits.logs.get(0).cleanedEnd = 2;
        source.shiftClock(1_000);

        assertRestorableOnlyAfter(commitMs, "debits1", "plain0", "credits1");
    }

    private void assertRestorableOnlyAfter(long commitMs, String... keys) {
        source.backUp();
        RestoreOptions before = RestoreOptions.defaults().withTime(commitMs - 1);

        assertThat(Restore.prepare(source.repository(), new TargetModel(), before)
                        .plan()
                        .problems())
                .anyMatch(line -> line.contains("compacted before the backup read them"));
        assertThat(warnings(before.with(RestoreOptions.Flag.ALLOW_GAPS)))
                .anyMatch(line -> line.contains("restored in part"));
        assertThat(warnings(RestoreOptions.defaults())).isEmpty();
        assertThat(keys(restore(RestoreOptions.defaults()))).containsExactlyInAnyOrder(keys);
    }

    @Test
    void pendingOffsetsHoldTheRecoveryPointBackAcrossRuns() {
        writePlain(0);
        source.backUp();
        source.shiftClock(1_000);
        long pendingMs = setPending(true);
        long commitMs = source.nowMs();
        source.shiftClock(5_000);

        for (int run = 0; run < 2; run++) {
            assertThatThrownBy(() -> source.backUp(BackupOptions.defaults().withTimeout(Duration.ofMillis(50))))
                    .hasMessageContaining("made no progress");
            assertThat(source.repository().catalog().lastRestorableMs().orElseThrow())
                    .isLessThan(pendingMs);
        }
        commitOffset(1, commitMs);
        setPending(false);
        source.backUp();

        assertThat(offsets(restore(RestoreOptions.defaults().withTime(commitMs - 1))))
                .isEmpty();
        assertThat(offsets(restore(RestoreOptions.defaults().withTime(commitMs))))
                .containsExactly(1L);
    }

    @Test
    void thePlanSaysWhenTransactionsMayBeTorn() {
        commit(begin(1), source.nowMs());
        commitOffset(1, source.nowMs());
        long timeMs = source.backUp();
        RestoreOptions all = RestoreOptions.defaults();

        assertThat(warnings(all)).isEmpty();
        assertThat(warnings(all.withTopics(Pattern.compile("debits"))))
                .singleElement()
                .asString()
                .contains("also write to credits");
        assertThat(warnings(all.with(RestoreOptions.Flag.SKIP_GROUPS)))
                .singleElement()
                .asString()
                .contains(TopicSettings.GROUP_OFFSETS);
        assertThat(warnings(all.withEndOffset(new TopicPartition("debits", 0), 0)))
                .singleElement()
                .asString()
                .contains("--to-offset");
        assertThat(warnings(all.withTime(timeMs, RestoreOptions.TimeBasis.RECORD_TIME)))
                .singleElement()
                .asString()
                .contains("--by record-time");

        source.shiftClock(10_000);
        commit(begin(2), source.nowMs() - 5_000);
        source.backUp();
        assertThat(warnings(all)).singleElement().asString().contains("clocks differ");
        assertThat(warnings(all.withTime(timeMs))).isEmpty();
    }

    @Test
    void thePlanSaysThatTheBackupsFilterMayHaveCutThroughATransaction() {
        BackupOptions onlyDebits = BackupOptions.defaults().withTopics(Pattern.compile("debits"));
        writePlain(0);
        source.backUp(onlyDebits);
        assertThat(warnings(RestoreOptions.defaults()))
                .as("without transactions")
                .isEmpty();

        commit(begin(1), source.nowMs());
        source.backUp(onlyDebits);
        source.backUp(onlyDebits);

        assertThat(warnings(RestoreOptions.defaults()))
                .singleElement()
                .asString()
                .contains("restored in part", "topic filter");
    }

    @Test
    void aFilterThatLeavesNothingOutCutsThroughNoTransaction() {
        commit(begin(1), source.nowMs());
        source.backUp(BackupOptions.defaults().withTopics(Pattern.compile("debits|credits")));

        assertThat(warnings(RestoreOptions.defaults())).isEmpty();
    }

    @Test
    void aRestoreReportsTheTransactionsThatAClockHasPutAfterItsTime() {
        commit(begin(1), source.nowMs());
        long beforeMs = source.backUp();
        source.shiftClock(1_000);
        commit(begin(2), source.nowMs() + 3_600_000);
        long duringMs = source.backUp();
        assertThat(omissions(RestoreOptions.defaults())).anyMatch(line -> line.contains("clock was ahead"));

        source.shiftClock(3_601_000);
        source.backUp();
        assertThat(omissions(RestoreOptions.defaults().withTime(duringMs))).isNotEmpty();
        assertThat(omissions(RestoreOptions.defaults().withTime(beforeMs))).isEmpty();
        assertThat(omissions(RestoreOptions.defaults())).isEmpty();
    }

    @Test
    void thePlanSaysThatTheOffsetsOfAMirrorLagBehindItsTransactions() {
        commit(begin(1), source.nowMs());
        commitOffset(
                GroupOffsetValue.newBuilder().setOffset(1).setLeaderEpoch(-2).setCommitTimestampMs(source.nowMs()));
        source.backUp();
        assertThat(warnings(RestoreOptions.defaults()))
                .singleElement()
                .asString()
                .contains("mirror");

        source.shiftClock(120_000);
        source.backUp();
        assertThat(warnings(RestoreOptions.defaults())).as("after a failover").isEmpty();
    }

    @Test
    void thePlanSaysThatAnInputsOffsetsAreRestoredWithoutTheirOutput() {
        writePlain(0);
        credits.write(0, 1);
        ByteBuffer output = credits.logs.get(0).batches.get(0).batch();
        commit(new Open(1, List.of(output)), source.nowMs());
        commitOffset(1, source.nowMs());
        source.backUp();

        assertThat(warnings(RestoreOptions.defaults())).isEmpty();
        assertThat(warnings(RestoreOptions.defaults().withTopics(Pattern.compile("debits"))))
                .singleElement()
                .asString()
                .contains("also write to credits");
    }

    @Test
    void thePlanSaysThatTheBackupCouldNotReadTheGroupOffsets() {
        source.hidesGroups = true;
        commit(begin(1), source.nowMs());
        source.backUp();

        assertThat(warnings(RestoreOptions.defaults()))
                .singleElement()
                .asString()
                .contains("restored in part", "permissions");
    }

    @Test
    void warningsAboutManyTopicsDoNotHideTheOneAboutTransactions() {
        commit(begin(1), source.nowMs());
        long timeMs = source.backUp();
        source.shiftClock(1_000);
        source.backUp();
        IntStream.range(0, 60).forEach(number -> source.create("later" + number, 1));
        source.backUp();

        assertThat(warnings(RestoreOptions.defaults().withTime(timeMs).withTopics(Pattern.compile("debits|later.*"))))
                .anyMatch(line -> line.contains("more are not shown"))
                .anyMatch(line -> line.contains("also write to credits"));
    }

    @Test
    void aRestoreReportsATransactionThatTheBackupHadInPartWhenTheClusterLostIt() {
        commit(begin(1), source.nowMs());
        long beforeMs = source.backUp();
        Open lost = begin(2);
        long commitMs = source.nowMs();
        commit(lost, commitMs);
        credits.failingReads = Integer.MAX_VALUE;
        assertThatThrownBy(() -> source.backUp(BackupOptions.defaults().withTimeout(Duration.ofMillis(50))))
                .hasMessageContaining("made no progress");
        credits.failingReads = 0;
        debits.truncate();
        credits.truncate();
        source.backUp();

        assertThat(omissions(RestoreOptions.defaults().withTime(commitMs)))
                .singleElement()
                .asString()
                .contains("debits-0", "lost later");
        assertThat(omissions(RestoreOptions.defaults().withTime(beforeMs))).isEmpty();
        assertThat(omissions(RestoreOptions.defaults())).isEmpty();
    }

    @Test
    void afterARepairTheDefaultTimePrecedesTheCommitOfALostOffset() {
        commit(begin(1), source.nowMs());
        long keptMs = source.backUp();
        Open second = begin(2);
        long commitMs = source.nowMs();
        commit(second, commitMs);
        setPending(true);
        assertThatThrownBy(() -> source.backUp(BackupOptions.defaults().withTimeout(Duration.ofMillis(50))))
                .hasMessageContaining("made no progress");
        List<String> earlierPacks = Stored.keys(source.store, Layout.PACKS);
        commitOffset(1, commitMs);
        setPending(false);
        source.backUp();
        Stored.keys(source.store, Layout.PACKS).stream()
                .filter(key -> !earlierPacks.contains(key))
                .forEach(source.store::delete);

        Repair.run(source.store, null);

        assertThat(source.repository().catalog().lastRestorableMs().orElseThrow())
                .isBetween(keptMs, commitMs - 1);
        assertThat(keys(restore(RestoreOptions.defaults()))).containsExactlyInAnyOrder("debits1", "credits1");
    }

    @Test
    void aRestoreReportsASnapshotsOffsetThatCommittedAfterItsTime() {
        source.backUp();
        source.shiftClock(3_600_000);
        long commitMs = source.nowMs() + 10_000;
        commit(begin(1), commitMs);
        commitOffset(1, commitMs);
        source.backUp();
        source.shiftClock(20_000);
        source.backUp();

        assertThat(omissions(RestoreOptions.defaults().withTime(commitMs - 1)))
                .singleElement()
                .asString()
                .contains("would skip input");
        assertThat(omissions(RestoreOptions.defaults().withTime(commitMs))).isEmpty();
    }

    /** Release 0.2.0 reads only version 1. Its prune would rewrite the catalog without the transactions. */
    @Test
    void theJournalHasFormatVersion2OnceItDescribesTransactions() {
        writePlain(0);
        source.backUp();
        assertThat(formatVersions(Layout.COMMITS)).containsOnly(1);
        assertThat(formatVersions(Layout.CHECKPOINTS)).containsOnly(1);

        commit(begin(1), source.nowMs());
        source.backUp();
        assertThat(formatVersions(Layout.COMMITS)).contains(2);
        assertThat(formatVersions(Layout.CHECKPOINTS)).endsWith(2);
    }

    private List<Integer> formatVersions(String prefix) {
        return Stored.keys(source.store, prefix).stream()
                .sorted()
                .map(key -> ByteBuffer.wrap(source.store.get(key)).getInt(Integer.BYTES))
                .toList();
    }

    private List<String> omissions(RestoreOptions options) {
        return Restore.prepare(source.repository(), new TargetModel(), options)
                .plan()
                .omissions();
    }

    @Test
    void aUsersTopicWithTheNameOfTheCoordinatorsStateIsRestored() {
        source.create("__transaction_state", 1).write(0, 1);
        source.backUp();

        assertThat(restore(RestoreOptions.defaults()).views()).isEqualTo(source.views());
    }

    @Test
    void theCoordinatorsStateThatAnOlderReleaseBackedUpIsLeftOut() {
        SourceModel.Topic state = source.create("__transaction_state", 1);
        state.configs.putAll(Map.of("cleanup.policy", "compact", "unclean.leader.election.enable", "false"));
        state.write(0, 1);
        source.backUp();

        assertThat(restore(RestoreOptions.defaults()).views()).containsOnlyKeys("debits", "credits");
        assertThat(warnings(RestoreOptions.defaults()))
                .singleElement()
                .asString()
                .contains("__transaction_state", "restored in part");
        assertThat(warnings(RestoreOptions.defaults().withTopics(Pattern.compile("debits|credits"))))
                .singleElement()
                .asString()
                .contains("0.2.0", "restored in part");
    }

    private long writePlain(int number) {
        effectiveMs.put(
                "plain" + number, debits.put(0, ("plain" + number).getBytes(StandardCharsets.UTF_8), new byte[1]));
        return Objects.requireNonNull(effectiveMs.get("plain" + number));
    }

    private Open begin(int number) {
        List<ByteBuffer> batches = new ArrayList<>();
        for (SourceModel.Topic topic : List.of(debits, credits)) {
            topic.put(0, (topic.name + number).getBytes(StandardCharsets.UTF_8), new byte[1]);
            List<ArrivedBatch> log = topic.logs.get(0).batches;
            batches.add(log.get(log.size() - 1).batch());
        }
        return new Open(number, batches);
    }

    private void commit(Open transaction, long commitMs) {
        for (ByteBuffer batch : transaction.batches) {
            RecordBatch.setProducer(batch, transaction.number, (short) 0, 0);
            CommitTimes.stamp(batch, commitMs);
        }
        effectiveMs.put("debits" + transaction.number, commitMs);
        effectiveMs.put("credits" + transaction.number, commitMs);
    }

    private void commitOffset(long offset, long commitMs) {
        commitOffset(GroupOffsetValue.newBuilder().setOffset(offset).setTransactionCommitMs(commitMs));
    }

    private void commitOffset(GroupOffsetValue.Builder value) {
        GroupOffsetKey.Builder key =
                GroupOffsetKey.newBuilder().setGroupId("ledger").setTopicId(TopicIds.bytes(debits.id));
        source.groupLog()
                .put(
                        0,
                        GroupRecordKey.newBuilder().setOffset(key).build().toByteArray(),
                        value.build().toByteArray());
    }

    private long setPending(boolean isPending) {
        GroupProducerKey.Builder key =
                GroupProducerKey.newBuilder().setGroupId("ledger").setProducerId(7);
        return source.groupLog()
                .put(
                        0,
                        GroupRecordKey.newBuilder().setPending(key).build().toByteArray(),
                        isPending
                                ? GroupPendingValue.newBuilder()
                                        .setSinceMs(source.nowMs())
                                        .build()
                                        .toByteArray()
                                : null);
    }

    private List<String> warnings(RestoreOptions options) {
        return Restore.prepare(source.repository(), new TargetModel(), options)
                .plan()
                .warnings();
    }

    private TargetModel restore(RestoreOptions options) {
        TargetModel target = new TargetModel();
        Restore.prepare(source.repository(), target, options).run();
        return target;
    }

    private static List<String> keys(TargetModel target) {
        List<String> keys = new ArrayList<>();
        for (TargetModel.Topic topic : target.topics) {
            for (ArrivedBatch arrived : topic.logs().get(0).batches) {
                assertThat(CommitTimes.of(arrived.batch())).isEqualTo(CommitTimes.NONE);
                BatchRecords.of(arrived.batch())
                        .forEach(record ->
                                keys.add(new String(Objects.requireNonNull(record.keyCopy()), StandardCharsets.UTF_8)));
            }
        }
        return keys;
    }

    private static List<Long> offsets(TargetModel target) {
        return target.topics.stream()
                .flatMap(topic -> topic.view().offsets().values().stream())
                .toList();
    }
}
