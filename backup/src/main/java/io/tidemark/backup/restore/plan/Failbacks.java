// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.catalog.Window;
import io.tidemark.client.transfer.BatchMark;
import io.tidemark.text.Times;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds what a later failback means for a restore to a point in time. */
record Failbacks(Catalog catalog, long timeMs) {
    private static final Pattern DIVERGED = Pattern.compile(".*\\.diverged\\.\\d+");

    /** Why the restored topic may not be what its applications had written by then. */
    Optional<String> omission(TopicHistory topic, String name) {
        return unread(topic, name).or(() -> outage(topic, name));
    }

    private Optional<String> unread(TopicHistory topic, String name) {
        for (TopicHistory.Version version : topic.versions()) {
            Window unread = version.truncatedUnread();
            if (unread != null && unread.contains(timeMs)) {
                return Optional.of("Topic " + name + " may lack records that it held at " + Times.format(timeMs)
                        + ": a failback truncated it at " + Times.format(unread.lastMs())
                        + ", before the backup had reached that time. The failback kept them in " + name
                        + ".diverged.N.");
            }
        }
        return Optional.empty();
    }

    /** The repository lacks the time of the failover. Only a later record shows that this site still took the writes. */
    private Optional<String> outage(TopicHistory topic, String name) {
        List<Timeline> abandoned = abandoned(topic);
        if (abandoned.isEmpty() || abandoned.stream().anyMatch(this::hasLaterRecord)) {
            return Optional.empty();
        }
        return Optional.of("Topic " + name + " may have been written at another site at " + Times.format(timeMs)
                + ": it got no further record here before a failback. This restore has the records that the failover"
                + " lost, and none of the other site's. Choose another time, or restore that site's backup.");
    }

    /** The timelines of that time that the next failback has truncated or renamed. */
    private List<Timeline> abandoned(TopicHistory topic) {
        TopicHistory.Version then = topic.versionAt(timeMs);
        List<Timeline> timelines = catalog.timelinesAt(topic, timeMs);
        TopicSettings before = then.settings();
        for (TopicHistory.Version version : topic.versions()
                .subList(topic.versions().indexOf(then) + 1, topic.versions().size())) {
            TopicSettings after = version.settings();
            if (before.mirror() != null) {
                break;
            }
            if (isDiverged(after) && !isDiverged(before)) {
                return timelines;
            }
            if (!Objects.equals(after.truncatedMs(), before.truncatedMs())) {
                List<Timeline> latest = catalog.timelinesAt(topic, Long.MAX_VALUE);
                return timelines.stream()
                        .filter(timeline -> !latest.contains(timeline))
                        .toList();
            }
            before = after;
        }
        return List.of();
    }

    private static boolean isDiverged(TopicSettings settings) {
        return DIVERGED.matcher(settings.name()).matches();
    }

    private boolean hasLaterRecord(Timeline timeline) {
        BatchMark last = timeline.resume().lastBatch();
        return last != null && last.arrivalMs() > timeMs;
    }
}
