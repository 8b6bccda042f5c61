// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.restore.plan.RestoreOptions.Flag;
import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.WarningCode;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How a plan's lists of sentences follow from its warnings. */
class PlanFindingsTest {
    private final PlanFindings findings =
            new PlanFindings(RestoreOptions.defaults().with(Flag.ALLOW_MIRROR));

    @Test
    void lossesComeFirstAndOnlyErrorsAreOmissions() {
        findings.add(WarningCode.SETTINGS_DIFFER.of("t", "differs"));
        findings.doubt(Flag.ALLOW_MIRROR, WarningCode.BACKUP_OF_MIRROR.of("accepted"));
        findings.add(WarningCode.END_APPROXIMATE.of("t-0", "approximate"));
        findings.caveat(WarningCode.RECORDS_DISCARDED.of("t", "discarded"));

        assertThat(plan().findings())
                .map(PlanWarning::getMessage)
                .containsExactly("discarded", "approximate", "differs", "accepted");
        assertThat(plan().warnings()).containsExactly("approximate", "differs", "accepted");
        assertThat(plan().omissions()).containsExactly("approximate");
    }

    @Test
    void anErrorThatIsNotShownKeepsItsCodeAndSubject() {
        IntStream.range(0, 60).forEach(i -> findings.add(WarningCode.END_APPROXIMATE.of("t-" + i, "approximate")));
        findings.add(WarningCode.LOST_IN_ROLLBACK.of("u-0", "lost"));

        assertThat(plan().omissions()).hasSize(52);
        assertThat(plan().findings()).flatMap(PlanWarning::getSubjectsList).hasSize(61);
        assertThat(plan().findings()).last().matches(WarningCode.LOST_IN_ROLLBACK::isCodeOf);
    }

    @Test
    void aRefusalKeepsItsCodeAndSubjectEvenIfItIsNotShown() {
        IntStream.range(0, 60).forEach(i -> findings.refuse(WarningCode.TOPIC_EXISTS.of("t" + i, "exists")));
        findings.loss(WarningCode.OFFSETS_LOST.of("u-0", "lost"), "Recover it");

        assertThat(plan().problems()).hasSize(52).startsWith("exists");
        assertThat(plan().refusals()).flatMap(PlanWarning::getSubjectsList).hasSize(61);
        assertThat(plan().refusals()).last().matches(WarningCode.OFFSETS_LOST::isCodeOf);
        assertThat(plan().findings()).isEmpty();
    }

    private RestorePlan plan() {
        return new RestorePlan(
                0,
                List.of(),
                new TreeMap<>(),
                findings.refusals(),
                findings.warnings(),
                new TreeMap<>(),
                new TreeMap<>());
    }
}
