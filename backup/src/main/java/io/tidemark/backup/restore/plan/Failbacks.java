// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.restore.plan.RestoreOptions.Flag;
import io.tidemark.backup.restore.plan.SourceSelection.Source;
import io.tidemark.client.transfer.BatchMark;
import io.tidemark.text.Times;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;

/** Reports what a later failback means for a restore to a point in time. */
record Failbacks(Catalog catalog, PlanFindings findings, long timeMs) {
    private static final Pattern DIVERGED = Pattern.compile(".*\\.diverged\\.\\d+");

    /** The failback may have truncated records before the backup read them. */
    void reportUnread(TopicHistory topic, String name) {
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

    /** The repository lacks the time of the failover. Only a later record shows that this site still took the writes. */
    void reportOutage(Collection<Source> sources) {
        List<String> names = sources.stream()
                .filter(source -> mayHaveMoved(catalog.topic(source.id()).orElseThrow()))
                .map(source -> source.settings().name())
                .toList();
        if (!names.isEmpty()) {
            findings.doubt(
                    "The backup has no record of " + names.get(0)
                            + (names.size() > 1 ? " and " + (names.size() - 1) + " more topics" : "")
                            + " between that time and a failback. If you had already failed over, this restore lacks"
                            + " what the other site accepted, and has what the failover lost: use that site's backup.",
                    Flag.ALLOW_MIRROR);
        }
    }

    private boolean mayHaveMoved(TopicHistory topic) {
        List<Timeline> abandoned = abandoned(topic);
        return !abandoned.isEmpty() && abandoned.stream().allMatch(timeline -> lastArrivalMs(timeline) <= timeMs);
    }

    /** The timelines that the next failback has truncated or renamed. */
    private List<Timeline> abandoned(TopicHistory topic) {
        List<TopicHistory.Version> versions = topic.versions();
        for (int i = versions.indexOf(topic.versionAt(timeMs)); i + 1 < versions.size(); i++) {
            TopicSettings before = versions.get(i).settings();
            TopicHistory.Version after = versions.get(i + 1);
            Long truncatedMs = after.settings().truncatedMs();
            if (before.mirror() != null) {
                break;
            }
            if (isDiverged(after.settings()) && !isDiverged(before)) {
                return catalog.timelinesAt(topic, after.seenMs());
            }
            if (truncatedMs != null && !truncatedMs.equals(before.truncatedMs())) {
                List<Timeline> latest = catalog.timelinesAt(topic, Long.MAX_VALUE);
                return catalog.timelinesAt(topic, truncatedMs).stream()
                        .filter(timeline -> !latest.contains(timeline) && lastArrivalMs(timeline) <= truncatedMs)
                        .toList();
            }
        }
        return List.of();
    }

    private static boolean isDiverged(TopicSettings settings) {
        return DIVERGED.matcher(settings.name()).matches();
    }

    private static long lastArrivalMs(Timeline timeline) {
        BatchMark last = timeline.resume().lastBatch();
        return last == null ? -1 : last.arrivalMs();
    }
}
