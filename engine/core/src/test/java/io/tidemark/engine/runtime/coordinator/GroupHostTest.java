// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.group.ClassicSettings;
import io.tidemark.engine.group.GroupSettings;
import io.tidemark.engine.runtime.RecordingMetadata;
import io.tidemark.engine.runtime.TestCluster;
import org.junit.jupiter.api.Test;

class GroupHostTest {
    @Test
    @SuppressWarnings("NullAway") // A host that is never started needs no partitions, thread or clock.
    void createsTheOffsetsTopicOnlyOnceItKnowsTheBrokers() {
        RecordingMetadata metadata = new RecordingMetadata();
        GroupSettings groups = new GroupSettings(3_000, 500, 1_000_000, 100, 1 << 20, ClassicSettings.DEFAULTS);
        GroupHost host = new GroupHost(
                new GroupHost.Settings(groups, 1, 3, OffsetsTopic.MIN_INSYNC_REPLICAS), 1, metadata, null, null, null);

        host.createTopic();
        assertThat(metadata.commands).isEmpty();

        metadata.image = TestCluster.image(1);
        host.createTopic();
        assertThat(metadata.commands).singleElement().hasFieldOrPropertyWithValue("replicationFactor", 3);
    }
}
