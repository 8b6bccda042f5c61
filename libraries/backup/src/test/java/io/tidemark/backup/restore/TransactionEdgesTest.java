// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.catalog.GroupSnapshot;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.format.DocumentCodec;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.format.RepositoryConfig;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.client.TopicPartition;
import io.tidemark.v1.GroupOffsetValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The plan says when a restore may keep a transaction in part, and is silent otherwise. */
class TransactionEdgesTest extends TransactionalSource {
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
        backUpUntilStuck();
        credits.failingReads = 0;
        debits.truncate();
        credits.truncate();
        // One run reads only the partition in which the loss does not show.
        debits.failingReads = Integer.MAX_VALUE;
        backUpUntilStuck();
        debits.failingReads = 0;
        source.backUp();

        assertThat(omissions(RestoreOptions.defaults().withTime(commitMs)))
                .singleElement()
                .asString()
                .contains("debits-0", "lost later");
        assertThat(omissions(RestoreOptions.defaults().withTime(beforeMs))).isEmpty();
        assertThat(omissions(RestoreOptions.defaults())).isEmpty();
    }

    @Test
    void aCompleteBackupStaysExactWhenTheClusterLosesItsTransactions() {
        commit(begin(1), source.nowMs());
        long timeMs = source.backUp();
        debits.truncate();
        credits.truncate();
        source.backUp();

        assertThat(warnings(RestoreOptions.defaults().withTime(timeMs))).isEmpty();
        assertThat(keys(restore(RestoreOptions.defaults().withTime(timeMs))))
                .containsExactlyInAnyOrder("debits1", "credits1");
    }

    @Test
    void aRestorePassesOverASnapshotWithAnOffsetThatCommittedAfterItsTime() {
        long commitMs = snapshotAnOffsetFromAClockThatIsAhead();

        RestoreOptions early = RestoreOptions.defaults().withTime(commitMs - 1);
        assertThat(omissions(early)).isEmpty();
        assertThat(offsets(restore(early))).isEmpty();
        assertThat(omissions(RestoreOptions.defaults().withTime(commitMs))).isEmpty();
    }

    @Test
    void aRestoreReportsSuchAnOffsetInASnapshotOfAnOlderRelease() throws IOException {
        long commitMs = snapshotAnOffsetFromAClockThatIsAhead();
        removeCommitTimesFromSnapshots();

        assertThat(omissions(RestoreOptions.defaults().withTime(commitMs - 1)))
                .singleElement()
                .asString()
                .contains("would skip input");
        RestoreOptions early = RestoreOptions.defaults().withTime(commitMs - 1);
        assertThat(Restore.prepare(source.repository(), restore(early), early)
                        .plan()
                        .omissions())
                .as("when repeated")
                .hasSize(1);
        assertThat(omissions(RestoreOptions.defaults().withTime(commitMs))).isEmpty();
    }

    /** Returns the offset's commit time. */
    private long snapshotAnOffsetFromAClockThatIsAhead() {
        source.backUp();
        source.shiftClock(3_600_000);
        long commitMs = source.nowMs() + 10_000;
        commit(begin(1), commitMs);
        commitOffset(1, commitMs);
        source.backUp();
        source.shiftClock(20_000);
        source.backUp();
        return commitMs;
    }

    private void removeCommitTimesFromSnapshots() throws IOException {
        DocumentCodec codec = new DocumentCodec(RepositoryConfig.decode(source.store.get(Layout.CONFIG))
                .orElseThrow()
                .unlock(null, "memory"));
        List<String> keys = new ArrayList<>();
        source.store.forEach(Layout.GROUPS, entry -> keys.add(entry.key()));
        for (String key : keys) {
            List<GroupSnapshot.Part> parts =
                    codec.decode(key, source.store.get(key), GroupSnapshot.class).parts().stream()
                            .map(part -> new GroupSnapshot.Part(
                                    part.timelineId(),
                                    part.startOffset(),
                                    part.endOffset(),
                                    part.lastArrivalMs(),
                                    part.offsets(),
                                    null))
                            .toList();
            source.store.replace(key, codec.encode(key, new GroupSnapshot(parts)));
        }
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
}
