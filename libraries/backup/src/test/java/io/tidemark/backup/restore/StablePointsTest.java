// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.repository.Prune;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.backup.run.BackupOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** What happens at one time does not change how a restore to another time ends. */
class StablePointsTest extends TransactionalSource {
    private static final RestoreOptions ALL = RestoreOptions.defaults();
    private static final BackupOptions DEBITS = BackupOptions.defaults().withTopics(Pattern.compile("debits"));
    private static final long HOUR_MS = 3_600_000;
    private static final long YEAR_MS = 365 * 24 * HOUR_MS;

    @Test
    void selectingATopicAgainKeepsThePointsAtWhichItWasExcluded() {
        credits.write(0, 1);
        long firstMs = source.backUp();
        credits.write(0, 2);
        writePlain(0);
        long excludedMs = source.backUp(DEBITS);
        RestorePlan before = plan(excludedMs);
        credits.write(0, 3);
        long lostMs = source.nowMs();
        credits.logs.get(0).start = 3;
        source.backUp();
        Prune.run(source.repository(), firstMs, Duration.ZERO);

        RestorePlan after = plan(excludedMs);
        assertThat(after.problems()).isEmpty();
        assertThat(after.topics()).isEqualTo(before.topics());
        assertThat(after.omissions()).singleElement().asString().contains("credits is not in the backup");
        assertThat(source.repository().catalog().windows())
                .anyMatch(window -> window.contains(excludedMs))
                .noneMatch(window -> window.contains(lostMs));
        assertThat(plan(lostMs).problems()).isNotEmpty();
        assertThat(plan(ALL.withTopics(Pattern.compile("credits")).withTime(excludedMs))
                        .problems())
                .isNotEmpty();
    }

    @Test
    void theRecoveryPointDoesNotMoveBackWhileSuchATopicCatchesUp() {
        credits.write(0, 1);
        source.backUp();
        credits.write(0, 2);
        long excludedMs = source.backUp(DEBITS);
        credits.failingReads = Integer.MAX_VALUE;
        backUpUntilStuck();

        assertThat(source.repository().catalog().lastRestorableMs().orElseThrow())
                .isGreaterThanOrEqualTo(excludedMs);
        assertThat(plan(ALL).timeMs()).isGreaterThanOrEqualTo(excludedMs);
        assertThat(plan(ALL.withTopics(Pattern.compile(".*its"))).timeMs()).isLessThan(excludedMs);
        assertThat(plan(ALL).problems()).isEmpty();

        credits.failingReads = 0;
        source.backUp();
        assertThat(plan(excludedMs).topics()).as("once it has caught up").hasSize(2);
    }

    @Test
    void aFilterCastsDoubtOnlyOnTheTimesAtWhichItAppliedToTransactions() {
        List<Long> whole = new ArrayList<>();
        List<Long> filtered = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            commit(begin(2 * i), source.nowMs());
            whole.add(source.backUp());
            source.create("audit" + i, 1).write(0, 1);
            commit(begin(2 * i + 1), source.nowMs());
            filtered.add(source.backUp(BackupOptions.defaults().withTopics(Pattern.compile("(?!audit" + i + ").*"))));
        }
        whole.add(source.backUp());

        assertThat(whole)
                .allSatisfy(timeMs -> assertThat(plan(timeMs).omissions()).isEmpty());
        assertThat(filtered).allSatisfy(timeMs -> assertThat(plan(timeMs).omissions())
                .anyMatch(line -> line.contains("topic filter")));
    }

    @Test
    void aTransactionThatWasReadBeforeItsUnselectedTopicWasListedIsDoubtful() {
        source.backUp();
        source.create("audit", 1).write(0, 1);
        commit(begin(1), source.nowMs());
        debits.failingReads = 1;
        source.hides = name -> name.equals("audit") && debits.failingReads > 0;
        long timeMs = source.backUp(BackupOptions.defaults().withTopics(Pattern.compile(".*its")));

        assertThat(plan(timeMs).omissions()).anyMatch(line -> line.contains("topic filter"));
    }

    @Test
    void approximateArrivalTimesCastNoDoubtOnPointsThatWereReadBefore() {
        source.shiftClock(-YEAR_MS);
        List<Long> exact = new ArrayList<>();
        List<Long> approximate = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            writePlain(i);
            exact.add(source.backUp());
            source.shiftClock(HOUR_MS);
            approximate.add(source.nowMs());
            writeApproximate();
            exact.add(source.backUp());
        }

        assertThat(exact)
                .allSatisfy(timeMs -> assertThat(plan(timeMs).omissions()).isEmpty());
        assertThat(approximate).allSatisfy(timeMs -> assertThat(plan(timeMs).omissions())
                .anyMatch(line -> line.contains("approximate")));
    }

    @Test
    void theyDoOnTimesThatAClockHadReachedTooEarly() {
        source.shiftClock(System.currentTimeMillis() - source.nowMs() + YEAR_MS);
        writePlain(0);
        long aheadMs = source.backUp();
        writeApproximate();
        source.backUp();

        assertThat(plan(aheadMs).omissions()).anyMatch(line -> line.contains("approximate"));
    }

    @Test
    void manyIncidentsOfAClockThatIsAheadSpareTheLongestTimesBetweenThem() {
        List<Long> points = new ArrayList<>();
        List<Long> misdated = new ArrayList<>();
        for (int i = 0; i < 24; i++) {
            commit(begin(i), source.nowMs() + 120_000);
            misdated.add(source.backUp());
            source.shiftClock(i % 4 == 3 ? 24 * HOUR_MS : HOUR_MS);
            if (i % 4 == 3) {
                points.add(source.backUp());
            }
        }

        assertThat(points)
                .allSatisfy(timeMs -> assertThat(plan(timeMs).omissions()).isEmpty());
        assertThat(misdated).allSatisfy(timeMs -> assertThat(plan(timeMs).omissions())
                .anyMatch(line -> line.contains("clock was ahead")));
    }

    private void writeApproximate() {
        debits.write(0, 1);
        debits.logs.get(0).approximateEnd = debits.logs.get(0).end;
    }

    private RestorePlan plan(long timeMs) {
        return plan(ALL.withTime(timeMs));
    }

    private RestorePlan plan(RestoreOptions options) {
        return Restore.prepare(source.repository(), new TargetModel(), options).plan();
    }
}
