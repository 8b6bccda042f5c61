// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.backup.run.BackupListener;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.v1.TopicState;
import io.tidemark.warning.WarningCode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A deletion takes the records since the last backup with it. */
class DeletedTopicTest {
    private final SourceModel source = new SourceModel(1);
    private final TargetModel target = new TargetModel();
    private final List<String> warnings = new ArrayList<>();
    private final long lastMs;

    DeletedTopicTest() {
        var orders = source.create("orders", 1);
        source.create("payments", 1);
        orders.write(0, 1);
        lastMs = source.backUp();
        orders.write(0, 1);
        orders.delete();
    }

    @Test
    void theNextBackupWarnsOnce() {
        backUp();
        backUp();

        assertThat(warnings).singleElement().asString().contains("orders was deleted", "had not read");
    }

    @Test
    void aRestoreNamesTheLossAndDoesNotPromiseThoseRecordsInTheReplacedTopic() {
        backUp();
        target.add("orders", TopicState.TOPIC_STATE_WRITABLE);

        RestorePlan plan = plan(RestoreOptions.defaults().with(RestoreOptions.Flag.REPLACE));

        assertThat(plan.findings())
                .filteredOn(WarningCode.RECORDS_DELETED_WITH_TOPIC::isCodeOf)
                .singleElement()
                .satisfies(loss -> assertThat(loss.getSubjectsList()).containsExactly("orders"));
        assertThat(plan.findings())
                .filteredOn(WarningCode.RECORDS_DISCARDED::isCodeOf)
                .singleElement()
                .satisfies(loss -> assertThat(loss.getMessage()).contains("the present orders"));
        assertThat(plan.omissions()).isEmpty();
    }

    @Test
    void onlyTheBackedUpClusterShowsADeletionThatNoBackupHasSeen() {
        RestorePlan plan = plan(RestoreOptions.defaults());

        assertThat(DeletedOriginals.find(plan, source.repository().catalog(), target.describe(false), true))
                .contains("orders");
        assertThat(plan.findings()).noneMatch(WarningCode.RECORDS_DELETED_WITH_TOPIC::isCodeOf);
    }

    private void backUp() {
        source.backUp(BackupOptions.defaults().withListener(new BackupListener() {
            @Override
            public void onWarning(String message) {
                warnings.add(message);
            }
        }));
    }

    private RestorePlan plan(RestoreOptions options) {
        return Restore.prepare(source.repository(), target, options.withTime(lastMs))
                .plan();
    }
}
