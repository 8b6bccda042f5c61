// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILED_OVER;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILBACK;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILOVER;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_SWITCHOVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.v1.SwitchMirrorRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A switch that drops records warns that Kafka Streams keeps them in its local stores. */
class StreamsWarningTest {
    private static final String CHANGELOG = "bank-totals-changelog";

    private final MetadataSite west = new MetadataSite("west");

    StreamsWarningTest() {
        west.linkTo(new MetadataSite("east"), "");
    }

    @Test
    void aFailoverAndItsFailbackNameTheChangelog() {
        assertThat(warnings(MIRROR_SWITCH_FAILOVER, "payments", CHANGELOG))
                .satisfiesExactly(
                        unknown -> assertThat(unknown).contains("since the last contact"),
                        known -> assertThat(known).contains(CHANGELOG));
        west.enter(MIRROR_PHASE_FAILED_OVER);
        assertThat(warnings(MIRROR_SWITCH_FAILBACK, CHANGELOG)).hasSize(1);
    }

    @Test
    void otherTopicsAndASwitchoverNeedNoWarning() {
        assertThat(warnings(MIRROR_SWITCH_FAILOVER, "payments", "bank-totals-repartition"))
                .isEmpty();
        assertThat(warnings(MIRROR_SWITCH_SWITCHOVER, CHANGELOG)).isEmpty();
    }

    private List<String> warnings(MirrorSwitch kind, String... topics) {
        MirrorDescription mirror = MirrorDescription.newBuilder()
                .setLink(west.link())
                .addAllTopics(List.of(topics))
                .build();
        SwitchMirrorRequest request =
                SwitchMirrorRequest.newBuilder().setKind(kind).build();
        return new SwitchDecision(west.image, mirror, request)
                .plan().getWarningsList().stream()
                        .filter(warning -> warning.contains("state.dir"))
                        .toList();
    }
}
