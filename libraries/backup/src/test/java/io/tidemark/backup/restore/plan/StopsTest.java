// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.MissedTopic;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.restore.plan.SourceSelection.Source;
import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.WarningCode;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class StopsTest {
    private final Catalog catalog = new Catalog(
            300,
            List.of(),
            List.of(),
            List.of(new MissedTopic(MissedTopic.Cause.STOPPED, null, List.of(), new Window(100, 200))));

    /** It may have taken writes then, and have become a mirror before the next backup. */
    @Test
    void aTopicThatTheBackupKnowsAsAMirrorIsInDoubtToo() {
        assertThat(warningsForAMirrorAt(150)).singleElement().matches(WarningCode.CLUSTER_NOT_RUNNING::isCodeOf);
        assertThat(warningsForAMirrorAt(99)).isEmpty();
        assertThat(warningsForAMirrorAt(201)).isEmpty();
    }

    private List<PlanWarning> warningsForAMirrorAt(long timeMs) {
        TopicSettings mirror =
                new TopicSettings("orders", 1, 1, Map.of(), Map.of(), null, true, null, null, null, null, null, null);
        PlanFindings findings = new PlanFindings(RestoreOptions.defaults().with(RestoreOptions.Flag.ALLOW_MIRROR));
        Stops.report(
                catalog,
                List.of(new Source(new UUID(0, 1), mirror, List.of(), timeMs)),
                timeMs,
                excluded -> OptionalLong.empty(),
                findings);
        return findings.warnings();
    }
}
