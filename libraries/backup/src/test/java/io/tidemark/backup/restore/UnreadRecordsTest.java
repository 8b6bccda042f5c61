// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.model.ModelLog;
import io.tidemark.backup.model.ModelSource;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.repository.Verification;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.backup.run.BackupListener;
import io.tidemark.backup.run.BackupProgress;
import io.tidemark.backup.store.MemoryStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cluster loses records before a backup has read them. */
class UnreadRecordsTest {
    private final MemoryStore store = new MemoryStore();
    private final ModelSource source = new ModelSource("east");
    private final ModelLog a = source.define("a", 1, Map.of());
    private final ModelLog b = source.define("b", 1, Map.of());
    private final List<String> warnings = new ArrayList<>();
    private final long firstMs;

    UnreadRecordsTest() {
        source.recordCreations();
        a.fill(10);
        b.fill(10);
        firstMs = backUp(".*").lastRestorableMs();
    }

    @ParameterizedTest
    @CsvSource({"log,.*", "log,a", "log,b a", "record,.*", "record,a", "record,b", "both,.*"})
    void aRollbackCastsDoubtOnEveryTopicThatWasNotReadBeforeIt(String evidence, String laterRuns) {
        Runnable olderRecord = source.saveReports();
        a.fill(evidence.equals("record") ? 0 : 10);
        b.fill(10);
        long pointMs = backUp("a").lastRestorableMs();
        a.rollBack(10);
        b.rollBack(10);
        if (!evidence.equals("log")) {
            olderRecord.run();
        }

        long gaps = Stream.concat(Stream.of(laterRuns.split(" ")), Stream.of(".*"))
                .mapToLong(filter -> backUp(filter).gaps())
                .sum();
        source.restart();
        BackupProgress last = backUp(".*");

        assertThat(plan("b", pointMs).problems()).isEmpty();
        assertThat(plan("b", pointMs).omissions()).singleElement().asString().contains("b-0 may lack", "older data");
        assertThat(gaps).isPositive();
        assertThat(warnings).anyMatch(text -> text.contains("b-0") && text.contains("older data"));
        assertThat(last.gaps()).isZero();
        assertThat(plan("a", pointMs).omissions()).isEmpty();
        assertThat(plan("b", firstMs).omissions()).isEmpty();
        assertThat(plan(".*", last.lastRestorableMs()).omissions()).isEmpty();
    }

    @Test
    void aRollbackCastsDoubtOnATopicThatNoBackupHadSeen() {
        ModelLog c = source.define("c", 1, Map.of());
        c.fill(10);
        long lostMs = source.nowMs();
        c.rollBack(5);
        a.rollBack(5);
        source.define("later", 1, Map.of());

        backUp(".*");

        assertThat(plan("c", lostMs).omissions()).singleElement().asString().contains("c-0 may lack");
        assertThat(warnings).noneMatch(text -> text.contains("later-0"));
    }

    @Test
    void aLostPositionShowsARollbackThatNoLogAndNoReportShows() {
        source.beginTerm(source.nowMs(), false);
        long copiedMs = source.nowMs();
        b.fill(10);
        long pointMs = backUp("a").lastRestorableMs();
        long laterMs = source.advance(100);
        b.rollBack(10);
        source.beginTerm(copiedMs, true);

        assertThat(backUp(".*").gaps()).isPositive();

        assertThat(plan("b", pointMs).omissions()).singleElement().asString().contains("b-0 may lack", "older data");
        assertThat(plan("b", laterMs).omissions()).singleElement().asString().contains("b-0 may lack", "older data");
        assertThat(plan("a", pointMs).omissions()).isEmpty();
        assertThat(backUp(".*").gaps()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void onlyARestoreToATimeOfWhichTheClusterHasNoRecordIsInDoubt(int laterRestarts) {
        b.fill(2);
        long copiedMs = source.nowMs();
        b.fill(8);
        long lostMs = source.nowMs();
        b.rollBack(12);
        source.beginTerm(copiedMs, false);
        long startedMs = source.nowMs();
        for (int i = 0; i < laterRestarts; i++) {
            source.beginTerm(source.advance(10), false);
        }

        BackupProgress run = backUp(".*");
        backUp(".*");

        assertThat(run.gaps()).isZero();
        assertThat(warnings).isEmpty();
        assertThat(plan(".*", lostMs).problems()).isEmpty();
        assertThat(plan(".*", lostMs).omissions()).singleElement().asString().contains("no record", "older disks");
        assertThat(List.of(copiedMs, startedMs, run.lastRestorableMs()))
                .allSatisfy(timeMs -> assertThat(plan(".*", timeMs).omissions()).isEmpty());
    }

    @Test
    void theTimeThatIsSuggestedForAStopRestoresExactly() {
        b.fill(5);
        source.beginTerm(source.nowMs(), false);
        long stoppedMs = source.nowMs() - 1;
        b.trim(15);
        backUp(".*");

        String advice = plan(".*", stoppedMs).omissions().stream()
                .filter(text -> text.contains("no record"))
                .findFirst()
                .orElseThrow();
        String time = advice.replaceAll(".*--to-time (\\S+)\\.", "$1");
        RestorePlan suggested = plan(".*", Instant.parse(time).toEpochMilli());

        assertThat(suggested.problems()).isEmpty();
        assertThat(suggested.omissions()).isEmpty();
    }

    @Test
    void theRestartAtWhichTheDisksWereCopiedIsNotTakenForTheRollback() {
        b.fill(2);
        long copiedMs = source.nowMs();
        source.beginTerm(copiedMs, false);
        backUp(".*");
        source.beginTerm(copiedMs, true);

        backUp(".*");

        assertThat(plan(".*", copiedMs).omissions()).isEmpty();
    }

    @Test
    void aPointThatWasBackedUpJustBeforeACrashStaysExact() {
        source.beginTerm(firstMs - 3, false);

        backUp(".*");

        assertThat(plan(".*", firstMs).omissions()).isEmpty();
    }

    @Test
    void aRestartCastsNoDoubt() {
        b.fill(10);
        long pointMs = backUp("a").lastRestorableMs();
        source.restart();

        assertThat(backUp(".*").gaps()).isZero();
        assertThat(plan("b", pointMs).omissions()).isEmpty();
    }

    @Test
    void anUncleanElectionCastsDoubtFromTheLastKeptRecordToTheFirstNewOne() {
        b.fill(2);
        long keptMs = source.nowMs();
        b.fill(8);
        long lostMs = source.nowMs();
        b.truncate(15);
        b.fill(1);
        long newMs = source.nowMs();
        source.advance(100);

        assertThat(backUp(".*").gaps()).isOne();

        assertThat(plan("b", lostMs).omissions()).singleElement().asString().contains("b-0 may lack", "unclean");
        assertThat(plan("a", lostMs).omissions()).isEmpty();
        assertThat(plan("b", keptMs).omissions()).isEmpty();
        assertThat(plan("b", newMs).omissions()).isEmpty();
        assertThat(backUp(".*").gaps()).isZero();
    }

    @Test
    void anUncleanElectionThatTruncatesCopiedRecordsIsNoStartFromOlderData() {
        b.fill(10);
        backUp(".*");
        b.fill(2);
        long lostMs = source.nowMs();
        b.truncate(15);
        b.fill(1);
        source.advance(100);

        backUp(".*");

        assertThat(Repository.open(store, null).catalog().missed()).isEmpty();
        assertThat(plan("a", lostMs).omissions()).isEmpty();
    }

    @Test
    void anUncleanElectionBetweenAListingAndAReadIsNoticed() {
        b.fill(10);
        long lostMs = source.nowMs();
        b.beforeReadAt(9, () -> b.truncate(15));

        assertThat(backUp(".*").gaps()).isOne();

        assertThat(plan("b", lostMs).omissions()).singleElement().asString().contains("b-0 may lack", "unclean");
    }

    @ParameterizedTest
    @ValueSource(strings = {"c-0", "b-1"})
    void aNewPartitionThatWasTrimmedBeforeItsFirstBackupHasAGap(String partition) {
        String topic = partition.substring(0, 1);
        int number = Integer.parseInt(partition.substring(2));
        source.define(topic, number + 1, Map.of());
        ModelLog log = source.logs(topic).get(number);
        log.fill(100);
        long fullMs = source.nowMs();
        log.trim(60);

        BackupProgress run = backUp(".*");

        assertThat(run.gaps()).isOne();
        assertThat(warnings).singleElement().asString().contains("Offsets 0 to 59 of " + partition);
        assertThat(plan(topic, fullMs).problems()).singleElement().asString().contains("offsets 0 to 59");
        RestoreResult latest = Restore.prepare(
                        Repository.open(store, null), new TargetModel(), RestoreOptions.defaults())
                .run();
        assertThat(latest.plan().omissions()).isEmpty();
        assertThat(latest.records()).isEqualTo(60);
        assertThat(Verification.run(store, null, (done, total, bytes) -> {}).isIntact())
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "b,1,unclean,0", "b,1,unclean,3", "b,1,older data,0", "b,1,older data,3",
        "c,0,unclean,0", "c,0,unclean,3", "c,0,older data,0", "c,0,older data,3"
    })
    void aNewPartitionThatLostAllItsRecordsBeforeItsFirstBackupIsNamed(
            String topic, int number, String cause, int later) {
        source.beginTerm(source.nowMs(), false);
        backUp(".*");
        source.advance(100);
        source.define(topic, number + 1, Map.of());
        ModelLog log = source.logs(topic).get(number);
        long copiedMs = source.nowMs();
        log.fill(10);
        long lostMs = source.nowMs();
        source.advance(100);
        if (cause.equals("unclean")) {
            log.truncate(0);
        } else {
            log.rollBack(0);
            source.beginTerm(copiedMs, true);
        }
        source.advance(100);
        log.fill(later);

        BackupProgress run = backUp(".*");

        assertThat(plan(".*", lostMs).omissions())
                .anyMatch(text -> text.contains(topic + "-" + number) && text.contains(cause));
        assertThat(plan(".*", firstMs).omissions()).isEmpty();
        assertThat(plan(".*", run.lastRestorableMs()).omissions()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"10,0", "15,1"})
    void aRestoredTopicLacksOnlyWhatLiesBeyondItsOrigin(int start, int gaps) {
        ModelLog copy = source.define("copy", 1, Map.of());
        source.setOrigin("copy", "a");
        copy.fill(20);
        copy.trim(start);

        assertThat(backUp(".*").gaps()).isEqualTo(gaps);
    }

    @Test
    void anOldTopicThatTheFilterNowSelectsBeginsAtItsLogStart() {
        ModelLog c = source.define("c", 1, Map.of());
        c.fill(10);
        c.trim(5);
        source.advance(10_000);
        backUp("a|b");

        assertThat(backUp(".*").gaps()).isZero();
    }

    private BackupProgress backUp(String filter) {
        source.advance(5);
        return source.backUp(
                store, ModelSource.QUICK.withTopics(Pattern.compile(filter)).withListener(new BackupListener() {
                    @Override
                    public void onWarning(String message) {
                        warnings.add(message);
                    }
                }));
    }

    private RestorePlan plan(String filter, long timeMs) {
        RestoreOptions options =
                RestoreOptions.defaults().withTopics(Pattern.compile(filter)).withTime(timeMs);
        return Restore.prepare(Repository.open(store, null), new TargetModel(), options)
                .plan();
    }
}
