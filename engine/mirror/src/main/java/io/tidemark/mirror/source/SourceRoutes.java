// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.source;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The leaders of source partitions at one moment.
 *
 * @param topics by name; a name that was looked up and is missing here does not exist
 * @param lookedUp the names that were looked up
 * @param problem why the last lookup failed; empty if it succeeded
 */
public record SourceRoutes(Map<String, Topic> topics, Set<String> lookedUp, String problem) {
    /** Before the first lookup. */
    public static final SourceRoutes NONE = new SourceRoutes(Map.of(), Set.of(), "");

    /** A topic with the leaders of those partitions that have one. */
    public record Topic(UUID topicId, Map<Integer, Leader> leaders) {}

    /** A partition's leader. */
    public record Leader(int brokerId, int leaderEpoch, String host, int port) {}

    /** No routes, because the address leads to another cluster. */
    public static SourceRoutes wrongCluster(String expectedId, String actualId) {
        return NONE.withProblem("the source address leads to cluster " + actualId + " instead of " + expectedId
                + "; correct the address of the link");
    }

    /** These routes after a failed lookup. */
    public SourceRoutes withProblem(String message) {
        return new SourceRoutes(topics, lookedUp, message);
    }

    /** The partition's leader; null if it is unknown. */
    public @Nullable Leader leader(SourcePartition partition) {
        Topic topic = topics.get(partition.topic());
        return topic == null || !topic.topicId().equals(partition.topicId())
                ? null
                : topic.leaders().get(partition.partition());
    }

    /** The leader's broker id, or {@link BatchSource#NO_LEADER}. */
    public int leaderId(SourcePartition partition) {
        Leader leader = leader(partition);
        return leader == null ? BatchSource.NO_LEADER : leader.brokerId();
    }

    /** The leader of each position; empty unless the fetch's broker leads them all. */
    public List<Leader> leaders(SourceFetch fetch) {
        List<Leader> leaders = new ArrayList<>();
        for (SourceFetch.Position position : fetch.positions()) {
            Leader leader = leader(position.partition());
            if (leader == null || leader.brokerId() != fetch.leader()) {
                return List.of();
            }
            leaders.add(leader);
        }
        return leaders;
    }

    /** The results of a fetch that cannot be sent. */
    public List<SourceRead> explain(SourceFetch fetch) {
        return fetch.positions().stream()
                .map(position -> explain(position.partition()))
                .toList();
    }

    private SourceRead explain(SourcePartition partition) {
        Topic topic = topics.get(partition.topic());
        String subject = "source topic " + partition.topic();
        if (!problem.isEmpty()) {
            return new SourceRead.Failed(SourceRead.Cause.UNAVAILABLE, problem);
        } else if (!lookedUp.contains(partition.topic()) || leader(partition) != null) {
            return new SourceRead.Failed(SourceRead.Cause.RESOLVING, "");
        } else if (topic == null) {
            return new SourceRead.Failed(
                    SourceRead.Cause.DELETED,
                    subject + " no longer exists; the mirror keeps its records until you delete it");
        } else if (!topic.topicId().equals(partition.topicId())) {
            return new SourceRead.Failed(
                    SourceRead.Cause.RECREATED,
                    subject + " was recreated; the mirror keeps the old records. Resync it to copy the new topic");
        }
        return new SourceRead.Failed(SourceRead.Cause.UNAVAILABLE, "source partition " + partition + " has no leader");
    }
}
