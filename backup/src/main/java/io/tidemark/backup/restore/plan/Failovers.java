// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.restore.plan.RestoreOptions.Flag;
import io.tidemark.text.Times;
import io.tidemark.text.internal.Names;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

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

    /** Follows the last {@link #add}. */
    void report() {
        if (!movedMs.isEmpty()) {
            findings.doubt(
                    "Another cluster took over the writes of " + Names.brief(movedMs.keySet()) + " in a failover at "
                            + Times.format(Collections.min(movedMs.values()))
                            + ". This restore lacks what that cluster accepted, and has what the failover lost."
                            + " Restore that cluster's backup, or choose an earlier time.",
                    Flag.ALLOW_MIRROR);
        }
    }

    /** A failback may have truncated records before the backup read them. */
    private void reportUnread(TopicHistory topic, String name) {
        for (TopicHistory.Version version : topic.versions()) {
            Window unread = version.truncatedUnread();
            if (unread != null && unread.contains(timeMs)) {
                findings.omission("Topic " + name + " may lack records that it held at " + Times.format(timeMs)
                        + ": a failback truncated it at " + Times.format(unread.lastMs())
                        + ", before the backup had reached that time. The failback kept them in " + name
                        + ".diverged.N.");
                return;
            }
        }
    }

    /** A failover counts from its own time until a listing shows its end. The backup may learn of it much later. */
    private Optional<Long> failoverInForce(TopicHistory topic) {
        TopicHistory.Version then = topic.versionAt(timeMs);
        Long endedMs =
                then.settings().awaitsFailback() == null ? then.settings().failedOverMs() : null;
        return topic.versions().stream()
                .dropWhile(version -> !version.equals(then))
                .map(version -> version.settings().failedOverMs())
                .filter(Objects::nonNull)
                .filter(sinceMs -> sinceMs <= timeMs && !sinceMs.equals(endedMs))
                .findFirst();
    }
}
