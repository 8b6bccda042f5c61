// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.format.Layout;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.repository.Repair;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.record.BatchSubset;
import io.tidemark.text.Times;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restore names everything that it was asked for and did not restore. */
class RestoreOmissionTest {
    private static final RestoreOptions LATEST = RestoreOptions.defaults();

    private final SourceModel source = new SourceModel(1);
    private final SourceModel.Topic orders = source.create("orders", 1);
    private final TargetModel target = new TargetModel();

    RestoreOmissionTest() {
        orders.write(0, 1, 2);
        source.backUp();
    }

    @Test
    void aTimeThatTheBackupReachedOnlyAfterAFailbackIsNotClaimedToBeExact() {
        long reportedMs = source.backUp();
        orders.write(0, 3);
        long truncatedMs = source.nowMs();
        orders.truncatedMs = truncatedMs;
        orders.write(0, 4);
        source.backUp();

        assertThat(plan(LATEST.withTime(reportedMs)).omissions()).isEmpty();
        assertThat(plan(LATEST.withTime(truncatedMs)).omissions())
                .singleElement()
                .asString()
                .contains("a failback truncated it", "orders.diverged.N");
        assertThat(plan(LATEST).omissions()).isEmpty();
    }

    @Test
    void aReportedPointSurvivesAnotherHistoryWhoseFirstBatchOverlapsTheCopy() {
        orders.write(0, 3, 4);
        long reportedMs = source.backUp();
        orders.truncate();
        orders.write(0, 5, 6, 7, 8);
        orders.logs.get(0).start = 5;
        // An ordinary read follows the failed comparison, and skips to the log start.
        orders.failingReads = 1;

        source.backUp();

        assertThat(plan(LATEST.withTime(reportedMs)).problems()).isEmpty();
        assertThat(Restore.prepare(source.repository(), new TargetModel(), LATEST.withTime(reportedMs))
                        .run()
                        .records())
                .isEqualTo(4);
        assertThat(Restore.prepare(source.repository(), target, LATEST).run().records())
                .isEqualTo(1);
    }

    @Test
    void aRecreatedTopicPointsToTheTimeThatRestoresTheEarlierOne() {
        orders.delete();
        source.create("orders", 1);
        source.backUp();

        RestorePlan plan = plan(LATEST);

        assertThat(plan.omissions()).isEmpty();
        assertThat(PlanNotes.warnings(plan)).singleElement().asString().contains("An earlier topic named orders");
        long timeMs = Times.parseEpochMillis(PlanNotes.warnings(plan).get(0).replaceAll(".*--to-time |\\.$", ""));
        assertThat(Restore.prepare(source.repository(), target, LATEST.withTime(timeMs))
                        .run()
                        .records())
                .isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReportedPointGainsNoHoleWhenAMirrorResumesAfterItsSourceRemovedRecords(boolean compacted) {
        long reportedMs = source.backUp();
        SourceModel.Log log = orders.logs.get(0);
        List<String> reported = log.lines();
        orders.write(0, 3, 4);
        orders.write(0, 5);
        // The mirror was paused, and keeps its source's arrival times.
        log.batches.replaceAll(each -> new ArrivedBatch(each.batch(), Math.min(each.arrivalMs(), reportedMs)));
        if (compacted) {
            orders.configs.put("cleanup.policy", "compact");
            log.batches.set(
                    1, new ArrivedBatch(BatchSubset.of(log.batches.get(1).batch(), List.of(), -1), reportedMs));
            log.cleanedEnd = log.end;
        } else {
            log.start = 4;
        }
        source.backUp();

        Restore.prepare(source.repository(), target, LATEST.withTime(reportedMs))
                .run();

        assertThat(target.topic("orders").view().partitions()).containsExactly(reported);
    }

    @Test
    void acceptedGapsAreOmissions() {
        Stored.keys(source.store, Layout.PACKS).forEach(source.store::delete);

        assertThat(plan(LATEST.with(RestoreOptions.Flag.ALLOW_GAPS)).omissions())
                .anyMatch(text -> text.contains("are lost"));
    }

    @Test
    void aMisspelledFilterBesideAValidOneIsAnOmission() {
        assertThat(plan(LATEST.withAnyTopicOf(List.of(Pattern.compile("orders"), Pattern.compile("paymnts"))))
                        .omissions())
                .singleElement()
                .asString()
                .contains("paymnts");
    }

    @Test
    void aTopicThatExistedButWasNoLongerBackedUpIsAnOmissionAndADeletedOneIsNot() {
        source.create("other", 1);
        BackupOptions filtered = BackupOptions.defaults().withTopics(Pattern.compile("other"));
        source.backUp(filtered);
        assertThat(plan(LATEST).omissions()).singleElement().asString().contains("orders is not in the backup");

        orders.delete();
        source.backUp(filtered);
        assertThat(plan(LATEST).omissions()).isEmpty();
    }

    @Test
    void theDefaultTimeNamesLaterRecordsOfATopicThatIsNoLongerComplete() {
        SourceModel own = new SourceModel(2);
        SourceModel.Topic topic = own.create("ledger", 1);
        for (int day = 0; day < 3; day++) {
            topic.write(0, 1);
            own.backUp();
            own.shiftClock(86_400_000);
        }
        List<Pack> packs = new ArrayList<>();
        own.repository().packs().forEach(packs::add);
        own.store.delete(packs.get(1).key());
        Repair.run(own.store, null);

        RestorePlan plan =
                Restore.prepare(own.repository(), new TargetModel(), LATEST).plan();

        assertThat(plan.problems()).isEmpty();
        assertThat(plan.omissions()).singleElement().asString().contains("ledger", "--allow-gaps");
    }

    @Test
    void aDrillThatLeavesSomethingOutIsNotRecordedAsPassed() {
        List<Boolean> passed = new ArrayList<>();
        RestoreDrill drill = new RestoreDrill(source.repository(), new TargetModel() {
            @Override
            public void report(List<BackupStatus> statuses) {
                statuses.forEach(status -> passed.add(status.getDrill().getPassed()));
            }
        });

        drill.run(LATEST, RestoreProgress.NONE);
        Stored.keys(source.store, Layout.PACKS).forEach(source.store::delete);
        drill.run(LATEST.with(RestoreOptions.Flag.ALLOW_GAPS), RestoreProgress.NONE);

        assertThat(passed).containsExactly(true, false);
    }

    @Test
    void aDrillThatCannotRecordItsResultSaysSo() {
        RestoreDrill drill = new RestoreDrill(source.repository(), new TargetModel() {
            @Override
            public void report(List<BackupStatus> statuses) {
                throw new TidemarkException(ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT, "no quorum", Outcome.NOT_WRITTEN);
            }
        });

        drill.run(LATEST, RestoreProgress.NONE);

        assertThat(drill.omissions()).containsExactly("Failed to record the result: no quorum");
    }

    private RestorePlan plan(RestoreOptions options) {
        return Restore.prepare(source.repository(), target, options).plan();
    }
}
