// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.catalog.TopicSettings.SkippedRanges;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestoreOptions.Flag;
import io.tidemark.backup.restore.plan.RestoreOptions.TimeBasis;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.TopicState;
import io.tidemark.warning.WarningCode;
import io.tidemark.warning.Warnings;
import io.tidemark.wire.OffsetGaps;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A restored topic continues above every offset that its name is known to have had. */
class RestoreGapsTest extends TransactionalSource {
    private static final RestoreOptions LATEST = RestoreOptions.defaults();

    private final TargetModel target = new TargetModel();

    RestoreGapsTest() {
        debits.configs.put(OffsetGaps.CONFIG, "1000");
        credits.configs.put(OffsetGaps.CONFIG, "0");
        source.backUp();
    }

    @Test
    void aGapReachesFromTheRestoredEndToBeyondTheBackupsEnd() {
        long timeMs = debits.write(0, 1, 2);
        debits.write(0, 3, 4, 5);
        source.backUp();

        assertThat(gapsAfter(LATEST.withTime(timeMs), "debits")).containsExactly("2..1005");
        assertThat(gaps("credits")).isEmpty();
    }

    @Test
    void itBeginsWithATransactionThatWasStillOpen() {
        writePlain(0);
        Open open = begin(1);
        long timeMs = writePlain(1);
        source.shiftClock(1_000);
        commit(open, source.nowMs());
        source.shiftClock(1_000);
        source.backUp();

        assertThat(gapsAfter(LATEST.withTime(timeMs), "debits")).containsExactly("1..1003");
    }

    @Test
    void itBeginsWithTheFirstBatchThatAFilterByRecordTimeChanges() {
        debits.write(0, 1);
        debits.write(0, 4_000_000_000_000L);
        long timeMs = debits.write(0, 2);
        source.backUp();

        assertThat(gapsAfter(LATEST.withTime(timeMs, TimeBasis.RECORD_TIME), "debits"))
                .containsExactly("1..1003");
    }

    @Test
    void aRestoreAfterAFailoverKeepsThatGapAndPassesIt() {
        long timeMs = debits.write(0, 1, 2);
        debits.offsetGaps.add(new SkippedRanges(1_000, List.of(1L), List.of(2L), List.of(1_002L), null));
        source.backUp();

        assertThat(gapsAfter(LATEST.withTime(timeMs), "debits")).containsExactly("1..1002", "2..2002");
    }

    @Test
    void aSecondRestorePassesTheGapOfTheTopicThatItReplaces() {
        debits.write(0, 1, 2);
        source.backUp();
        gapsAfter(LATEST, "debits");

        assertThat(gapsAfter(LATEST.with(Flag.REPLACE), "debits")).containsExactly("2..2002");
    }

    /** A prune by a tool for backup version 3 would rewrite the catalog without the gaps. */
    @Test
    void theJournalHasFormatVersion4OnceItDescribesAGap() {

        debits.offsetGaps.add(new SkippedRanges(1_000, List.of(0L), List.of(0L), List.of(1_000L), null));
        source.backUp();

        assertThat(formatVersions(Layout.COMMITS)).contains(4);
    }

    /** The gap has 1,000 offsets. The replaced topic's end is read before and after it is renamed, and -1 is a failure. */
    @ParameterizedTest
    @CsvSource({
        "5000, 5999, 6000, ''",
        "5000, 6000, 6000, OFFSET_GAP_TOO_SMALL [debits-0]",
        "5000,   -1, 6000, OFFSET_GAP_UNVERIFIED [debits]",
        "  -1,   -1, 1002, OFFSET_GAP_UNVERIFIED [debits]",
        "  -1, 1001, 1002, ''",
        "  -1, 5000, 1002, OFFSET_GAP_TOO_SMALL [debits-0]"
    })
    void itIsAnErrorUnlessTheReplacedTopicIsKnownToEndInTheGap(long before, long after, long resume, String error) {
        debits.write(0, 1, 2);
        source.backUp();
        target.add("debits", TopicState.TOPIC_STATE_WRITABLE);
        target.defaults.put(OffsetGaps.CONFIG, "1000");
        target.reportedEnd = (name, end) -> name.equals("debits") ? before : after;

        RestorePlan done = Restore.prepare(source.repository(), target, LATEST.with(Flag.REPLACE))
                .run()
                .plan();

        assertThat(gaps("debits")).containsExactly("2.." + resume);
        assertThat(String.join(", ", codes(Warnings.errors(done.findings())))).isEqualTo(error);
        assertThat(done.omissions()).hasSize(error.isEmpty() ? 0 : 1);
    }

    /** The first run's result stands for the check that an interruption would have prevented. */
    @ParameterizedTest
    @CsvSource({
        "false, 5999, 6000, ''",
        "false, 6000, 6000, OFFSET_GAP_TOO_SMALL [debits-0]",
        "false,   -1, 6000, OFFSET_GAP_UNVERIFIED [debits]",
        " true, 9000, 10000, ''",
        " true,   -1, 7000, OFFSET_GAP_UNVERIFIED [debits]"
    })
    void aRepeatedRestoreMindsTheTopicThatTheFirstReplaced(boolean replaces, long end, long resume, String error) {
        debits.write(0, 1, 2);
        source.backUp();
        target.add("debits", TopicState.TOPIC_STATE_WRITABLE);
        TargetModel.Topic original = target.topic("debits");
        original.description().putConfigs(OffsetGaps.CONFIG, "1000");
        target.reportedEnd = (name, real) -> 5_000;
        gapsAfter(LATEST.with(Flag.REPLACE), "debits");
        target.reportedEnd = (name, real) -> name.equals(original.description().getName()) ? end : real;

        RestorePlan done = Restore.prepare(source.repository(), target, replaces ? LATEST.with(Flag.REPLACE) : LATEST)
                .run()
                .plan();

        assertThat(gaps("debits")).containsExactly("2.." + resume);
        assertThat(String.join(", ", codes(Warnings.errors(done.findings())))).isEqualTo(error);
    }

    @Test
    void aCopyUnderAnotherNameHasNoGap() {
        assertThat(gapsAfter(LATEST.withRename("debits", "copy"), "copy")).isEmpty();
        assertThat(gapsAfter(LATEST.withScratchPrefix("restore-drill."), "restore-drill.debits"))
                .isEmpty();
    }

    @Test
    void theChangelogOfAJoinGetsAGapAlthoughItIsNotCompacted() {
        source.create("bank-join-store-changelog", 1).write(0, 1);
        source.backUp();

        assertThat(gapsAfter(LATEST, "bank-join-store-changelog")).containsExactly("1..1000000001");
    }

    @Test
    void thePlanNamesWhatAGapDoesNotRepair() {
        source.create("bank-totals-changelog", 1).configs.put("cleanup.policy", "compact");
        source.create("rates", 1).configs.put("cleanup.policy", "compact");
        debits.commit("bank", 0, 0);
        debits.commit("audit", 0, 0);
        source.backUp();

        List<PlanWarning> findings = plan().findings().stream()
                .filter(each -> !WarningCode.RETRACTIONS_AS_OF.isCodeOf(each))
                .toList();
        assertThat(Warnings.messages(findings))
                .anyMatch(text ->
                        text.contains("bank-totals-changelog by itself. If one of the groups bank uses at_least_once"))
                .anyMatch(text -> text.contains("a table without a changelog, from rates,"))
                .anyMatch(text ->
                        text.startsWith("Readers of debits, rates get every new record") && text.contains("Restart"));
        assertThat(codes(findings))
                .containsExactlyInAnyOrder(
                        "STREAMS_STATE_REBUILT [bank, bank-totals-changelog]",
                        "STREAMS_TABLES_STALE [rates]",
                        "EXTERNAL_STATE_STALE [debits, rates]");
    }

    /** The backup has 500 records from one instant, which count as 50 a second. */
    @ParameterizedTest
    @CsvSource({"0, 13500", "60000, 19500"})
    void aLostClustersGapIsSizedByItsTrafficAndTheTimeSinceItsLastBackup(long silentMs, long resume) {
        source.create("orders", 1).write(0, new long[500]);
        source.backUp();
        target.nowMs = source.nowMs() + silentMs;

        gapsAfter(LATEST, "orders");

        assertThat(resumeOffset("orders", 0)).isBetween(resume - 50, resume + 50);
        assertThat(resumeOffset("orders", 7))
                .as("a partition that the backup never saw")
                .isEqualTo(resumeOffset("orders", 0) - 500);
    }

    /** The restored log ends at 2. The replaced topic's end is read before and after the copy. */
    @ParameterizedTest
    @CsvSource({"2, 2, 2", "9, 9, 10", "9, 14, 10019"})
    void aGapOverTheSameTopicIsExactUnlessThatIsStillBeingWritten(long first, long last, long resume) {
        source.create("orders", 1).write(0, 1, 2);
        source.backUp();
        RestoreOptions orders = LATEST.withTopics(Pattern.compile("orders"));
        gapsAfter(orders, "orders");
        target.topic("orders").description().getStatusBuilder().clearGaps();
        Restore restore = Restore.prepare(
                source.repository(), target, orders.with(Flag.REPLACE).with(Flag.AGAIN));
        Deque<Long> ends = new ArrayDeque<>(List.of(first));
        target.reportedEnd = (name, real) -> ends.isEmpty() ? last : ends.remove();

        assertThat(Warnings.errors(restore.run().plan().findings())).isEmpty();
        assertThat(gaps("orders")).containsExactly("2.." + resume);
        assertThat(resumeOffset("orders", 1)).isZero();
    }

    @Test
    void aPartitionThatWasAddedAfterTheRestoredTimeGetsItsGapWhenItIsAddedAgain() {
        long timeMs = debits.write(0, 1);
        source.backUp();
        source.shiftClock(1_000);
        debits.logs.add(new SourceModel.Log());
        source.backUp();
        debits.write(1, 1, 2, 3);
        source.backUp();

        gapsAfter(LATEST.withTime(timeMs), "debits");

        assertThat(target.topic("debits").description().getPartitionsCount()).isOne();
        assertThat(resumeOffset("debits", 1)).isEqualTo(1_003);
    }

    private long resumeOffset(String topic, int partition) {
        return OffsetGaps.resumeOffset(target.topic(topic).status().getGapsList(), partition);
    }

    private static List<String> codes(List<PlanWarning> warnings) {
        return warnings.stream()
                .map(warning -> warning.getCode() + " " + warning.getSubjectsList())
                .toList();
    }

    private RestorePlan plan() {
        return Restore.prepare(source.repository(), target, LATEST).plan();
    }

    private List<String> gapsAfter(RestoreOptions options, String topic) {
        Restore.prepare(source.repository(), target, options).run();
        return gaps(topic);
    }

    private List<String> gaps(String topic) {
        assertThat(OffsetGaps.isValid(target.topic(topic).status().getGapsList()))
                .isTrue();
        return target.topic(topic).status().getGapsList().stream()
                .map(gap -> gap.getCommonEnds(0) + ".." + gap.getResumeOffsets(0))
                .toList();
    }
}
