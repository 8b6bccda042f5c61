// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.restore.plan.RestoreOptions.Flag;
import io.tidemark.text.Times;
import io.tidemark.warning.Names;
import io.tidemark.warning.WarningCode;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;

/** Reports what the failovers and failbacks of the backed-up cluster mean for a restore to a point in time. */
final class Failovers {
    private final PlanFindings findings;
    private final long timeMs;

    /** By topic name, since when another cluster had been taking the writes. */
    private final Map<String, Long> movedMs = new HashMap<>();

    Failovers(PlanFindings findings, long timeMs) {
        this.findings = findings;
        this.timeMs = timeMs;
    }

    /** Takes a restored topic. */
    void add(TopicHistory topic, String name) {
        reportUnread(topic, name);
        failoverInForce(topic).ifPresent(sinceMs -> movedMs.put(name, sinceMs));
    }

    /** Whether another cluster was taking the writes of a topic that was added. */
    boolean hasMoved(String name) {
        return movedMs.containsKey(name);
    }

    /** Follows the last {@link #add}. */
    void report() {
        if (!movedMs.isEmpty()) {
            findings.doubt(
                    Flag.ALLOW_MIRROR,
                    WarningCode.WRITES_HAD_MOVED.of(
                            new TreeSet<>(movedMs.keySet()),
                            "Another cluster took over the writes of " + Names.brief(movedMs.keySet())
                                    + " in a failover at "
                                    + Times.format(Collections.min(movedMs.values()))
                                    + ". Unless they had moved back, this restore lacks what that cluster accepted, and has what the failover lost."
                                    + " Restore that cluster's backup, or choose an earlier time."));
        }
    }

    /** A failback may have truncated records before the backup read them. */
    private void reportUnread(TopicHistory topic, String name) {
        for (TopicHistory.Version version : topic.versions()) {
            Window unread = version.truncatedUnread();
            if (unread != null && unread.contains(timeMs)) {
                findings.add(WarningCode.TRUNCATED_BY_FAILBACK.of(
                        name,
                        "Topic " + name + " may lack records that it had at " + Times.format(timeMs)
                                + ": a failback truncated it at " + Times.format(unread.lastMs())
                                + ", before the backup had reached that time. The failback kept them in " + name
                                + ".diverged.N."));
                return;
            }
        }
    }

    /** A failover counts from its own time until a listing shows its end. The backup may learn of it much later. */
    private Optional<Long> failoverInForce(TopicHistory topic) {
        TopicHistory.Version then = topic.versionAt(timeMs);
        Long fencedMs = then.settings().fencedSinceMs();
        if (fencedMs != null) {
            // The other cluster's clock may be ahead.
            return Optional.of(fencedMs).filter(sinceMs -> Math.min(sinceMs, then.seenMs()) <= timeMs);
        }
        long endedMs = timesOf(then).stream().max(Long::compare).orElse(0L);
        return topic.versions().stream()
                .filter(version -> version.seenMs() > then.seenMs())
                .flatMap(version -> timesOf(version).stream())
                .filter(sinceMs -> endedMs < sinceMs && sinceMs <= timeMs)
                .min(Long::compare);
    }

    /** The failovers that a listing showed. */
    static List<Long> timesOf(TopicHistory.Version version) {
        return Objects.requireNonNullElse(version.settings().failoversMs(), List.of());
    }
}
