// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.model.ModelLog;
import io.tidemark.backup.model.ModelSource;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.plan.LogRange;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.backup.run.BackupListener;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.v1.PlanWarning;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Retention deletes the placeholder of an offset gap before the backup has read it. */
class DeletedPlaceholderTest implements BackupListener {
    private static final long RESUME = 1_000;

    private final ObjectStore store = new MemoryStore();
    private final ModelSource source = new ModelSource("east");
    private final ModelLog log = source.define("orders", 1, Map.of());
    private final List<String> findings = new ArrayList<>();

    @Override
    public void onFinding(PlanWarning finding) {
        findings.add(finding.getMessage().replaceAll(" of orders-0.*", ""));
    }

    @ParameterizedTest
    @CsvSource({
        "0, 500, ''",
        "0, 1000, ''",
        "0, 1001, Offsets 1000 to 1000",
        "2, 1000, Offsets 3 to 4",
        "2, 1001, Offsets 3 to 1000"
    })
    void onlyRecordsAreReportedAsUnread(int unread, long logStart, String expected) {
        log.fill(3);
        backUp();
        log.fill(unread);
        source.failOver("orders", RESUME);
        log.fill(2);
        log.trim(logStart);

        backUp();

        assertThat(String.join("", findings)).isEqualTo(expected);
        assertThat(restoredAt(source.nowMs()).endOffset()).isEqualTo(RESUME + 2);
    }

    @ParameterizedTest
    @ValueSource(longs = {500, RESUME})
    void aRunningBackupKeepsEveryTimeRestorable(long logStart) {
        log.fill(3);
        source.failOver("orders", RESUME);
        log.fill(2);
        long beforeTrimMs = source.nowMs();
        log.beforeReadAt(3, () -> log.trim(logStart));

        backUp();

        assertThat(findings).isEmpty();
        assertThat(Stored.catalog(store).timelines())
                .allMatch(each -> each.gaps().isEmpty());
        assertThat(restoredAt(beforeTrimMs))
                .extracting(LogRange::startOffset, LogRange::endOffset)
                .containsExactly(0L, RESUME + 2);
    }

    private void backUp() {
        source.backUp(store, ModelSource.QUICK.withListener(this));
    }

    private LogRange restoredAt(long timeMs) {
        RestorePlan plan = Restore.prepare(
                        Repository.open(store, null),
                        new TargetModel(),
                        RestoreOptions.defaults().withTime(timeMs))
                .plan();
        assertThat(plan.problems()).isEmpty();
        return plan.topics().get(0).partitions().get(0);
    }
}
