// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class TopicCreationsTest {
    private static final UUID ID = new UUID(1, 1);

    private final TopicCreations creations = new TopicCreations();

    @Test
    void aCopyOfACreationIsDroppedOnlyAfterItsTopicWasPurged() {
        ClusterCommand create = creation();
        assertThat(creations.revivesPurgedTopic(create, Set.of())).isFalse();

        creations.onDecided(create, ID);

        assertThat(creations.revivesPurgedTopic(create, Set.of(ID))).isFalse();
        assertThat(creations.revivesPurgedTopic(create, Set.of())).isTrue();
    }

    @Test
    void aSecondSubmissionOfTheSameIdReachesTheController() {
        creations.onDecided(creation(), ID);

        assertThat(creations.revivesPurgedTopic(creation(), Set.of())).isFalse();
    }

    private static ClusterCommand creation() {
        return new ClusterCommand.CreateTopic("orders", ID, 1, 3, new TreeMap<>(), List.of());
    }
}
