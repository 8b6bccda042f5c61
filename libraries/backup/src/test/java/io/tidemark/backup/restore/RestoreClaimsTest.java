// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestoreOptions.Flag;
import io.tidemark.backup.restore.plan.TopicNames;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.client.TopicPartition;
import io.tidemark.text.Times;
import io.tidemark.v1.GroupOffsetValue;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A restore or drill without omissions has whole transactions, their group offsets and every topic that was named. */
class RestoreClaimsTest extends TransactionalSource {
    private static final RestoreOptions ALL = RestoreOptions.defaults();
    private static final RestoreOptions DEBITS = ALL.withTopics(Pattern.compile("debits"));

    @Test
    void aFilteredBackupOfTransactionsIsAnOmission() {
        commit(begin(1), source.nowMs());
        source.backUp(BackupOptions.defaults().withTopics(Pattern.compile("debits")));

        assertOmissionUnless(Flag.ALLOW_PARTIAL_TRANSACTIONS, ALL, "topic filter");
        assertThat(drillPasses(ALL)).isFalse();
        assertThat(drillPasses(ALL.with(Flag.ALLOW_PARTIAL_TRANSACTIONS))).isTrue();
    }

    @Test
    void soIsABackupFromWhichAclsHideTopics() {
        source.hides = name -> !name.equals("debits") && !name.startsWith("__");
        writePlain(0);
        source.backUp();
        assertThat(warnings(ALL)).as("without transactions").isEmpty();

        commit(begin(1), source.nowMs());
        source.backUp();

        assertOmissionUnless(Flag.ALLOW_PARTIAL_TRANSACTIONS, ALL, "permissions");
    }

    @Test
    void clockSkewIsAnOmissionThatNamesAnExactTime() {
        writePlain(0);
        source.backUp();
        source.shiftClock(10_000);
        commit(begin(1), source.nowMs() - 5_000);
        source.backUp();

        assertOmissionUnless(Flag.ALLOW_PARTIAL_TRANSACTIONS, ALL, "clocks differ");
        assertThat(drillPasses(ALL)).isFalse();
        long timeMs = Times.parseEpochMillis(omissions(ALL).get(0).replaceAll(".*--to-time (\\S+Z).*", "$1"));
        assertThat(warnings(ALL.withTime(timeMs))).isEmpty();
    }

    @Test
    void aBackupOfAMirrorIsAnOmissionUntilTheTopicsArePromoted() {
        debits.isMirror = true;
        commit(begin(1), source.nowMs());
        commitMirroredOffset();
        source.backUp();
        assertOmissionUnless(Flag.ALLOW_MIRROR, ALL, "was a mirror");
        assertThat(drillPasses(ALL)).isFalse();

        debits.isMirror = false;
        source.backUp();

        assertThat(omissions(ALL)).isEmpty();
    }

    @Test
    void soIsATimeBeforeTheFirstBackupAtWhichAMirrorCommittedOffsets() {
        commit(begin(1), source.nowMs());
        commitMirroredOffset();
        long timeMs = source.nowMs();
        source.shiftClock(1_000);
        source.backUp();

        assertOmissionUnless(Flag.ALLOW_MIRROR, ALL.withTime(timeMs), "repeat the input");
    }

    @Test
    void aSelectionThatCutsThroughTransactionsIsAnOmissionUnlessItMakesACopy() {
        commit(begin(1), source.nowMs());
        commitOffset(1, source.nowMs());
        long timeMs = source.backUp();

        for (RestoreOptions part : List.of(
                DEBITS,
                ALL.with(Flag.SKIP_GROUPS),
                ALL.withEndOffset(new TopicPartition("debits", 0), 0),
                ALL.withTime(timeMs, RestoreOptions.TimeBasis.RECORD_TIME))) {
            assertOmissionUnless(Flag.ALLOW_PARTIAL_TRANSACTIONS, part, "restored in part");
        }
        assertThat(omissions(DEBITS.withRename("debits", "copy"))).isEmpty();
        assertThat(drillPasses(DEBITS)).isTrue();
        assertThat(warnings(ALL)).isEmpty();
    }

    @Test
    void anOutputWithoutTheOffsetsOfItsInputIsAnOmission() {
        RestoreOptions output = ALL.withTopics(Pattern.compile("credits"));
        writePlain(0);
        credits.write(0, 1);
        commit(new Open(1, List.of(credits.logs.get(0).batches.get(0).batch())), source.nowMs());
        debits.commit("reader", 0, 1);
        source.backUp();
        assertThat(warnings(output)).as("with a plain commit").isEmpty();

        commitOffset(1, source.nowMs());
        source.backUp();

        assertOmissionUnless(Flag.ALLOW_PARTIAL_TRANSACTIONS, output, "group offsets of debits");
    }

    @Test
    void aTopicWithoutTransactionsIsRestoredAloneWithoutAWarning() {
        source.create("clicks", 1).write(0, 1);
        commit(begin(1), source.nowMs());
        commitOffset(1, source.nowMs());
        source.backUp();

        assertThat(warnings(ALL.withTopics(Pattern.compile("clicks")))).isEmpty();
    }

    @Test
    void aTopicThatAnEarlierRestoreReplacedIsNoPartOfLaterTransactions() {
        commit(begin(1), source.nowMs());
        credits.name = TopicNames.replaced("debits", credits.id);
        source.backUp();

        assertThat(warnings(DEBITS)).isEmpty();
    }

    @Test
    void norIsOneThatAFailbackSetAsideWhileItIsReadOnly() {
        commit(begin(1), source.nowMs());
        credits.name = "debits.diverged.1";
        source.backUp();
        assertOmissionUnless(Flag.ALLOW_PARTIAL_TRANSACTIONS, DEBITS, "debits.diverged.1");

        credits.isReadOnly = true;
        source.backUp();

        assertThat(warnings(DEBITS)).isEmpty();
    }

    @Test
    void aDivergedTopicCountsIfNothingTookItsNameOrAnotherOneIsRestored() {
        commit(begin(1), source.nowMs());
        credits.name = "credits.diverged.1";
        credits.isReadOnly = true;
        source.backUp();
        assertOmissionUnless(Flag.ALLOW_PARTIAL_TRANSACTIONS, DEBITS, "credits.diverged.1");

        debits.name = "debits.diverged.1";
        debits.isReadOnly = true;
        source.create("credits", 1).write(0, 1);
        source.backUp();

        assertThat(omissions(ALL.withTopics(Pattern.compile("debits.*|credits"))))
                .singleElement()
                .asString()
                .contains("also write to credits.diverged.1");
    }

    @Test
    void aTopicThatWasSetAsideIsNamedOnlyIfNoRestoredTopicHasTakenItsName() {
        RestoreOptions both = ALL.withTopics(Pattern.compile("debits|credits"));
        writePlain(0);
        source.backUp();
        credits.name = TopicNames.replaced("credits", credits.id);
        source.backUp();
        assertThat(warnings(both)).singleElement().asString().contains("was named credits.replaced-");

        source.create("credits", 1).write(0, 1);
        source.backUp();

        assertThat(warnings(both)).isEmpty();
    }

    @Test
    void transactionsThatAnOlderReleaseDidNotTrackAreAnOmission() {
        source.create("__transaction_state", 1)
                .configs
                .putAll(Map.of("cleanup.policy", "compact", "unclean.leader.election.enable", "false"));
        source.backUp();

        assertOmissionUnless(Flag.ALLOW_PARTIAL_TRANSACTIONS, ALL, "0.2.0");
    }

    @Test
    void groupOffsetsThatWereHiddenAtTheTimeAreAnOmission() {
        source.hidesGroups = true;
        writePlain(0);
        debits.commit("ledger", 0, 1);
        long hiddenMs = source.backUp(BackupOptions.defaults().withHiddenGroups(true));
        assertThat(drillPasses(ALL)).isFalse();
        source.hidesGroups = false;
        source.backUp();

        assertThat(omissions(ALL.withTime(hiddenMs))).singleElement().asString().contains("no group offsets");
        assertThat(omissions(ALL.withTime(hiddenMs).with(Flag.SKIP_GROUPS))).isEmpty();
        assertThat(omissions(ALL)).isEmpty();
    }

    @Test
    void aPatternThatMatchesOnlyADeletedTopicIsAnOmission() {
        source.backUp();
        credits.delete();
        source.backUp();

        assertThat(omissions(ALL.withAnyTopicOf(List.of(Pattern.compile("debits"), Pattern.compile("credits")))))
                .singleElement()
                .asString()
                .contains("credits is not in the backup");
        assertThat(omissions(ALL.withTopics(Pattern.compile(".*its")))).isEmpty();
    }

    @Test
    void aDrillMeasuresTheRecoveryPointOnTheClustersClock() {
        long timeMs = source.backUp();
        TargetModel target = new TargetModel();
        RestoreDrill drill = new RestoreDrill(source.repository(), target);

        target.recorded.setWallTimeMs(timeMs + 3_600_000);
        assertThat(drill.run(ALL, RestoreProgress.NONE).recoveryPointAgeMs()).isEqualTo(3_600_000);
        assertThat(drill.omissions()).isEmpty();

        target.recorded.setWallTimeMs(timeMs - 3_600_000);
        drill.run(ALL, RestoreProgress.NONE);
        assertThat(drill.omissions()).singleElement().asString().contains("in the future");
    }

    private void commitMirroredOffset() {
        commitOffset(
                GroupOffsetValue.newBuilder().setOffset(1).setLeaderEpoch(-2).setCommitTimestampMs(source.nowMs()));
    }

    private void assertOmissionUnless(Flag accepted, RestoreOptions options, String text) {
        assertThat(omissions(options)).anyMatch(line -> line.contains(text));
        assertThat(omissions(options.with(accepted))).isEmpty();
        assertThat(warnings(options.with(accepted))).anyMatch(line -> line.contains(text));
    }

    private boolean drillPasses(RestoreOptions options) {
        TargetModel target = new TargetModel();
        new RestoreDrill(source.repository(), target).run(options, RestoreProgress.NONE);
        return target.reports.get(0).getDrill().getPassed();
    }
}
