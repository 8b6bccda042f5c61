// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.TopicStateCommands;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The simulated network duplicates commands in place of callers that retry. A production caller retries a creation with a new
 * topic id, so the copy that would bring back a purged id must be dropped. All other copies apply.
 */
final class TopicCreations {
    /** By identity, so that only copies of one submission match. */
    private final IdentityHashMap<ClusterCommand, UUID> topicIds = new IdentityHashMap<>();

    void onDecided(ClusterCommand command, @Nullable UUID topicId) {
        boolean creates = command instanceof ClusterCommand.CreateTopic || command instanceof TopicStateCommands.Create;
        if (creates && topicId != null) {
            topicIds.put(command, topicId);
        }
    }

    boolean revivesPurgedTopic(ClusterCommand command, Set<UUID> existingIds) {
        UUID created = topicIds.get(command);
        return created != null && !existingIds.contains(created);
    }
}
