// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.v1.SwitchMirrorRequest;
import io.tidemark.v1.TopicStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A client repeats a resync whose response was lost, as when the controller steps down. */
class RepeatedResyncTest {
    private final MetadataSite east = new MetadataSite("east");
    private final MetadataSite west = new MetadataSite("west");

    @Test
    void itSucceedsAndChangesNothingWhileTheNewCopyHasNotBegun() {
        east.create("t", TopicStatus.getDefaultInstance());
        west.linkTo(east, "x.");
        west.follow(east);
        west.apply(resync("x.t", List.of("x.t")).change().toBuilder());

        SwitchDecision repeated = resync("x.t", List.of());

        assertThat(repeated.change().getTopicsList()).isEmpty();
        assertThat(repeated.plan().getStepsList()).singleElement().asString().contains("x.t", "has begun");
        assertThatThrownBy(() -> resync("x.u", List.of())).hasMessageContaining("does not belong");
    }

    private SwitchDecision resync(String topic, List<String> copies) {
        return new SwitchDecision(
                west.image,
                MirrorDescription.newBuilder()
                        .setLink(west.link())
                        .addAllTopics(copies)
                        .build(),
                SwitchMirrorRequest.newBuilder()
                        .setKind(MirrorSwitch.MIRROR_SWITCH_RESYNC)
                        .addTopics(topic)
                        .build());
    }
}
