// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.run.Backup;
import io.tidemark.backup.run.BackupListener;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.run.BackupProgress;
import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.WarningCode;
import io.tidemark.warning.Warnings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A backup and its restores raise an alarm for as long as it has a cause, and no longer. */
class BackupAlarmsTest extends TransactionalSource {
    @Test
    void aClockSkewStopsCountingOnceNoRecordHasBeenLateForAWhile() {
        source.shiftClock(10_000);
        commit(begin(1), source.nowMs() - 5_000);
        source.backUp();
        source.shiftClock(60_000);
        source.backUp();
        assertThat(omissions(RestoreOptions.defaults()))
                .singleElement()
                .asString()
                .contains("clocks differ");

        source.shiftClock(15 * 60_000);
        commit(begin(2), source.nowMs());
        source.backUp();
        assertThat(omissions(RestoreOptions.defaults())).isEmpty();

        commit(begin(3), source.nowMs() - 1_000);
        source.backUp();
        assertThat(omissions(RestoreOptions.defaults())).hasSize(1);
    }

    @Test
    void aFilterThatMatchesOnlyTheGroupOffsetsSelectsNothing() {
        assertThatThrownBy(() -> source.backUp(BackupOptions.defaults().withTopics(Pattern.compile(".*offsets"))))
                .hasMessageContaining("No topic matches");
    }

    @Test
    void aListenerGetsTheCodeAndSubjectOfAnOmission() {
        List<PlanWarning> findings = new ArrayList<>();
        source.backUp(BackupOptions.defaults()
                .withAnyTopicOf(List.of(Pattern.compile(".*"), Pattern.compile("debts")))
                .withListener(new BackupListener() {
                    @Override
                    public void onFinding(PlanWarning finding) {
                        findings.add(finding);
                    }
                }));

        assertThat(Warnings.errors(findings))
                .singleElement()
                .matches(WarningCode.FILTER_MATCHES_NOTHING::isCodeOf)
                .returns(List.of("debts"), error -> List.copyOf(error.getSubjectsList()));
    }

    @Test
    void aContinuousBackupOfNothingReportsNoPointAndEndsWithAnOmission() {
        List<String> omissions = new ArrayList<>();
        AtomicReference<Backup> running = new AtomicReference<>();
        BackupOptions options = BackupOptions.defaults()
                .withTopics(Pattern.compile("debts"))
                .withSingleWriter(true)
                .withInterval(Duration.ofMillis(1))
                .withListener(new BackupListener() {
                    @Override
                    public void onProgress(BackupProgress progress) {
                        if (progress.commits() > 2) {
                            Objects.requireNonNull(running.get()).stop();
                        }
                    }

                    @Override
                    public void onOmission(String message) {
                        omissions.add(message);
                    }
                });

        try (Backup backup = Backup.create(source, source.store, options)) {
            running.set(backup);
            assertThat(backup.follow().lastRestorableMs()).isEqualTo(-1);
        }
        assertThat(omissions).singleElement().asString().contains("No topic matches 'debts'");
    }
}
