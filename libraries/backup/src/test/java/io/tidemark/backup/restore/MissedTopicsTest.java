// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.catalog.MissedTopics;
import io.tidemark.backup.repository.Prune;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.run.BackupListener;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.v1.TopicLifetimes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A restore holds or names every topic that existed at its time, whatever the backup's listings saw. */
class MissedTopicsTest extends TransactionalSource {
    private static final RestoreOptions LATEST = RestoreOptions.defaults();

    private final TopicLifetimes.Builder lifetimes = TopicLifetimes.newBuilder();
    private final long firstMs;

    MissedTopicsTest() {
        source.lifetimes = lifetimes;
        writePlain(0);
        firstMs = source.backUp();
    }

    @Test
    void eachLifetimeBetweenTwoBackupsIsNamedAtItsOwnTimesOnly() {
        long oneMs = comeAndGo("jobs");
        long betweenMs = source.nowMs();
        long otherMs = comeAndGo("jobs");
        List<String> warnings = new ArrayList<>();
        BackupOptions options = BackupOptions.defaults().withListener(new BackupListener() {
            @Override
            public void onWarning(String message) {
                warnings.add(message);
            }
        });
        source.backUp(options);
        source.backUp(options);

        for (long timeMs : List.of(oneMs, otherMs)) {
            assertThat(omissions(LATEST.withTime(timeMs)))
                    .singleElement()
                    .asString()
                    .contains("Topic jobs existed");
        }
        assertThat(omissions(LATEST.withTime(oneMs).withTopics(Pattern.compile("debits"))))
                .isEmpty();
        assertThat(omissions(LATEST.withTime(firstMs))).isEmpty();
        assertThat(omissions(LATEST.withTime(betweenMs))).isEmpty();
        assertThat(omissions(LATEST)).isEmpty();
        assertThat(warnings).singleElement().asString().contains("jobs");
    }

    @Test
    void aFirstBackupDoesNotReportEarlierDeletionsButARestoreToTheirTimeDoes() {
        SourceModel cluster = new SourceModel(1);
        cluster.lifetimes = TopicLifetimes.newBuilder();
        SourceModel.Topic kept = cluster.create("orders", 1);
        SourceModel.Topic gone = cluster.create("jobs", 1);
        gone.write(0, 1);
        long timeMs = kept.write(0, 1);
        gone.delete();
        List<String> warnings = new ArrayList<>();

        cluster.backUp(BackupOptions.defaults().withListener(new BackupListener() {
            @Override
            public void onWarning(String message) {
                warnings.add(message);
            }
        }));

        assertThat(warnings).isEmpty();
        assertThat(Restore.prepare(cluster.repository(), new TargetModel(), LATEST.withTime(timeMs))
                        .plan()
                        .omissions())
                .singleElement()
                .asString()
                .contains("Topic jobs existed");
    }

    @Test
    void anEarlierTopicIsNamedAlthoughTheBackupHasItsSuccessor() {
        long timeMs = comeAndGo("jobs");
        source.create("jobs", 1).write(0, 1);
        source.backUp();

        assertThat(omissions(LATEST.withTime(timeMs)))
                .singleElement()
                .asString()
                .contains("Topic jobs existed");
    }

    @Test
    void aTopicThatWasUndeletedBetweenTwoBackupsIsNamed() {
        credits.delete();
        source.backUp();
        credits.add();
        long goneAgainMs = credits.write(0, 1);
        credits.delete();
        source.backUp();
        credits.add();
        long backMs = credits.write(0, 2);
        source.backUp();

        for (long timeMs : List.of(goneAgainMs, backMs)) {
            assertThat(omissions(LATEST.withTime(timeMs)))
                    .singleElement()
                    .asString()
                    .contains("Topic credits existed");
        }
        assertThat(omissions(LATEST)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, true"})
    void aDeletedTopicThatARollbackBroughtBackIsNamed(boolean wasBackedUp, boolean isDeletedAgain) {
        SourceModel.Topic jobs = source.create("jobs", 1);
        source.shiftClock(60_000);
        if (wasBackedUp) {
            source.backUp();
        }
        TopicLifetimes saved = lifetimes.build();
        jobs.delete();
        source.backUp();
        source.shiftClock(60_000);
        long whileDeletedMs = source.backUp();
        source.shiftClock(60_000);
        jobs.add();
        lifetimes.clear().mergeFrom(saved);
        long timeMs = jobs.write(0, 1);
        if (isDeletedAgain) {
            jobs.delete();
        }
        source.backUp();
        source.backUp();

        assertThat(omissions(LATEST.withTime(timeMs)))
                .singleElement()
                .asString()
                .contains("Topic jobs existed");
        assertThat(omissions(LATEST.withTime(whileDeletedMs))).isEmpty();
        assertThat(omissions(LATEST)).isEmpty();
    }

    @Test
    void aNewTopicThatWasStillEmptyIsRestoredWithItsGroup() {
        long beforeMs = source.nowMs();
        SourceModel.Topic jobs = source.create("jobs", 2);
        long emptyMs = jobs.commit("workers", 1, 0);
        jobs.write(0, 1);
        source.backUp();

        RestoreResult result = Restore.prepare(source.repository(), new TargetModel(), LATEST.withTime(emptyMs))
                .run();

        assertThat(result.topics().get("jobs"))
                .extracting(RestoreResult.Partition::endOffset)
                .containsExactly(0L, 0L);
        assertThat(result.plan().groups()).containsOnlyKeys("workers");
        assertThat(PlanNotes.warnings(result.plan())).isEmpty();
        assertThat(restore(LATEST.withTime(beforeMs)).topics).hasSize(2);
    }

    @Test
    void aRestoreSaysThatItCannotKnowWhatTheClusterHasForgotten() {
        long timeMs = source.nowMs();
        lifetimes.setForgottenUntilMs(source.nowMs());
        source.backUp();

        assertThat(omissions(LATEST.withTime(timeMs)))
                .singleElement()
                .asString()
                .contains("cannot know");
        assertThat(omissions(LATEST.withTime(timeMs).withTopics(Pattern.compile("deb.*"))))
                .hasSize(1);
        assertThat(omissions(LATEST.withTime(timeMs).withTopics(Pattern.compile("debits"))))
                .isEmpty();
        assertThat(omissions(LATEST.withTime(firstMs))).isEmpty();
        assertThat(omissions(LATEST)).isEmpty();
    }

    @Test
    void theCatalogKeepsABoundedNumberOfNamesUntilAPrune() {
        long oldestMs = comeAndGo("jobs");
        long newestMs = 0;
        for (int count = 0; count < MissedTopics.ENTRIES_MAX; count++) {
            newestMs = comeAndGo("jobs");
        }
        long lastMs = source.backUp();

        assertThat(source.repository().catalog().missed())
                .hasSizeBetween(MissedTopics.ENTRIES_MAX - 15, MissedTopics.ENTRIES_MAX);
        assertThat(omissions(LATEST.withTime(oldestMs)))
                .singleElement()
                .asString()
                .contains("cannot know");
        assertThat(omissions(LATEST.withTime(newestMs)))
                .singleElement()
                .asString()
                .contains("Topic jobs");
        Prune.run(source.repository(), lastMs, Duration.ZERO);
        source.backUp();
        assertThat(source.repository().catalog().missed()).isEmpty();
    }

    @Test
    void aBurstOfDeletionsCastsNoDoubtOnTheQuietTimeBeforeIt() {
        long oldestMs = comeAndGo("jobs");
        source.backUp();
        long quietMs = source.backUp();
        source.shiftClock(60_000);
        long burstMs = comeAndGo("jobs");
        for (int count = 0; count < MissedTopics.ENTRIES_MAX - 1; count++) {
            comeAndGo("jobs");
        }
        source.backUp();

        assertThat(omissions(LATEST.withTime(quietMs))).isEmpty();
        assertThat(omissions(LATEST.withTime(oldestMs))).hasSize(1);
        assertThat(omissions(LATEST.withTime(burstMs))).hasSize(1);
    }

    @Test
    void aTopicThatWasBackedUpIsNotMissedBecauseTheControllersClockIsAhead() {
        SourceModel.Topic jobs = source.create("jobs", 1);
        jobs.write(0, 1);
        source.shiftClock(60_000);
        source.backUp();
        jobs.delete();
        postdateTheDeletion();
        source.backUp();
        source.backUp();

        assertThat(omissions(LATEST)).isEmpty();
    }

    @Test
    void aDeletionFromAClockThatIsAheadIsRecordedOnce() {
        long timeMs = comeAndGo("jobs");
        postdateTheDeletion();
        source.backUp();
        source.backUp();

        assertThat(omissions(LATEST.withTime(timeMs))).hasSize(1);
    }

    @Test
    void aClusterThatRecordsNoDeletionsGivesAWarningUntilItsUpgrade() {
        lifetimes.setUnrecordedUntilMs(Long.MAX_VALUE);
        source.backUp();
        long timeMs = source.backUp();
        lifetimes.setUnrecordedUntilMs(source.nowMs());
        source.backUp();

        assertThat(warnings(LATEST.withTime(timeMs))).singleElement().asString().contains("cannot know", "level 11");
        assertThat(omissions(LATEST.withTime(timeMs))).isEmpty();
        assertThat(warnings(LATEST)).isEmpty();
    }

    @Test
    void aTopicThatCameAndWentOutsideTheFilterCanTearATransaction() {
        SourceModel.Topic fees = source.create("fees", 1);
        commit(begin(1), source.nowMs());
        long timeMs = source.nowMs();
        fees.delete();
        source.backUp(BackupOptions.defaults().withTopics(Pattern.compile("debits|credits")));

        assertThat(omissions(LATEST.withTime(timeMs)))
                .singleElement()
                .asString()
                .contains("in part", "fees");
        assertThat(omissions(LATEST)).isEmpty();
    }

    private void postdateTheDeletion() {
        lifetimes.getTopicsBuilder(lifetimes.getTopicsCount() - 1).setDeletedMs(source.nowMs() + 60_000);
    }

    /** Returns a time at which the topic had a record. */
    private long comeAndGo(String name) {
        SourceModel.Topic topic = source.create(name, 1);
        long timeMs = topic.write(0, 1);
        topic.delete();
        return timeMs;
    }
}
