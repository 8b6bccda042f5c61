// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicFence;
import io.tidemark.v1.TopicStatus;
import org.junit.jupiter.api.Test;

class TopicFencesTest {
    @Test
    void aFullListRefusesASwitchoverButNeverAFailover() {
        TopicStatus.Builder status = TopicStatus.newBuilder().setState(TOPIC_STATE_READ_ONLY);
        for (int i = 0; i < 16; i++) {
            status.addFencesBuilder().setHolder("other/" + i).setActive(true);
        }
        TopicFence fence =
                TopicFence.newBuilder().setHolder("west/dr").setActive(true).build();
        TopicAlteration switchover =
                TopicAlteration.newBuilder().setFence(fence).build();
        TopicAlteration failover = switchover.toBuilder().setCleanupHeld(true).build();

        assertThat(TopicFences.problem(status.build(), switchover)).contains("the limit");
        assertThat(TopicFences.problem(status.build(), failover)).isNull();

        TopicFences.record(status.build(), fence, status);
        assertThat(status.getFencesList()).hasSize(16).contains(fence);
    }
}
