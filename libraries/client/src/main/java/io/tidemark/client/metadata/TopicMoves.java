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

    /** How often to ask during a switch, and for how long. A standby's readers and clients that stay behind then ask less often. */
    private static final int SWITCH_POLL_MS = 500;

    private static final int SWITCH_MS = 30_000;
    private static final int SETTLED_POLL_MS = 10_000;

    private final Map<String, Report> reports = new HashMap<>();
    private long trustedFromMs = Long.MIN_VALUE;
    private long switchEndMs = Long.MIN_VALUE;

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
        Report known = reports.get(topic.getName());
        if (known == null || known.index() <= index) {
            reports.put(topic.getName(), next);
            switchEndMs = topic.hasMove() && (known == null || known.move() == null) ? nowMs + SWITCH_MS : switchEndMs;
        }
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

    /** When to ask again at the latest. The next step of a switch may come without any failed request. */
    long nextPollMs(long nowMs) {
        return reports.values().stream().anyMatch(report -> report.move() != null)
                ? nowMs + (nowMs < switchEndMs ? SWITCH_POLL_MS : SETTLED_POLL_MS)
                : Long.MAX_VALUE;
    }

    List<LogFork> forks(String topic) {
        Report report = reports.get(topic);
        return report == null ? List.of() : report.forks();
    }
}
