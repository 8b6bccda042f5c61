// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import io.tidemark.v1.LogFork;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicMove;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What the client's cluster has reported about the switches of its topics. Pure; not thread-safe. */
final class TopicMoves {
    /** How long a node of the new cluster may not know of its promotion yet. */
    private static final int LAG_MAX_MS = 5_000;

    private final Map<String, Report> reports = new HashMap<>();
    private long trustedFromMs = Long.MIN_VALUE;

    private record Report(
            long index, boolean exists, @Nullable TopicMove move, List<LogFork> forks) {}

    /** Records a description, and returns whether to use it. */
    boolean accepts(TopicDescription topic, long index, long nowMs) {
        if (topic.hasMove() && nowMs < trustedFromMs && !reports.containsKey(topic.getName())) {
            return false;
        }
        Report next = new Report(
                index,
                !topic.getTopicId().isEmpty(),
                topic.hasMove() ? topic.getMove() : null,
                topic.getStatus().getForksList());
        reports.merge(topic.getName(), next, (known, same) -> known.index() > index ? known : next);
        return true;
    }

    /** The client has moved to another cluster. */
    void onArrival(boolean wasRedirected, long nowMs) {
        reports.clear();
        trustedFromMs = wasRedirected ? nowMs + LAG_MAX_MS : Long.MIN_VALUE;
    }

    /** The cluster to which all the topics have moved; null if there is none. A missing topic does not keep the client here. */
    @Nullable
    TopicMove destination(Collection<String> topics) {
        TopicMove common = null;
        for (String topic : topics) {
            Report report = reports.get(topic);
            TopicMove move = report == null ? null : report.move();
            if (report != null && !report.exists() && move == null) {
                continue;
            } else if (move == null
                    || move.getAddressesCount() == 0
                    || (common != null && !common.getClusterId().equals(move.getClusterId()))) {
                return null;
            }
            common = move;
        }
        return common;
    }

    /** Whether a switch has touched one of the topics, so that the next step may come without any failed request. */
    boolean isAnyMoving() {
        return reports.values().stream().anyMatch(report -> report.move() != null);
    }

    List<LogFork> forks(String topic) {
        Report report = reports.get(topic);
        return report == null ? List.of() : report.forks();
    }
}
