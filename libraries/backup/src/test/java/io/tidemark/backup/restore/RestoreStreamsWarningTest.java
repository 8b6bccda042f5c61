// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestorePlan;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A restore warns that Kafka Streams keeps later updates in its local stores. */
class RestoreStreamsWarningTest {
    private static final RestoreOptions ALL = RestoreOptions.defaults();

    private final SourceModel source = new SourceModel(1);

    RestoreStreamsWarningTest() {
        source.create("payments", 1).write(0, 1);
        for (String name : List.of("bank-totals-changelog", "bank-limits-changelog")) {
            var changelog = source.create(name, 1);
            changelog.configs.put("fork.offset.gap", "0");
            changelog.write(0, 1);
        }
        source.backUp();
    }

    @Test
    void changelogsWithoutAGapGetOneWarningThatIsNoOmission() {
        RestorePlan plan = plan(ALL);

        assertThat(PlanNotes.warnings(plan)).singleElement().asString().contains("-changelog and 1 more", "state.dir");
        assertThat(plan.omissions()).isEmpty();
    }

    @Test
    void otherTopicsAndADrillNeedNoWarning() {
        assertThat(PlanNotes.warnings(plan(ALL.withTopics(Pattern.compile("payments")))))
                .isEmpty();
        assertThat(PlanNotes.warnings(plan(ALL.withScratchPrefix("restore-drill."))))
                .isEmpty();
    }

    private RestorePlan plan(RestoreOptions options) {
        return Restore.prepare(source.repository(), new TargetModel(), options).plan();
    }
}
