// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.restore.plan.SourceSelection.Source;
import io.tidemark.record.CommitTimes;
import io.tidemark.text.Times;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Warns where a restore can keep one part of a transaction without another. */
record TransactionEdges(Catalog catalog, RestoreOptions options, PlanFindings findings) {
    private static final String TORN = "Transactions may be restored in part: ";

    /** A running mirror commits each offset again twice in this time. */
    private static final long MIRRORING_MS = 60_000;

    /** Takes the timelines of the group offsets if a transaction has committed one that is restored, and otherwise none. */
    void check(List<Source> sources, List<Timeline> offsetLogs, long timeMs) {
        // A mirror of Kafka has no commit times, so this comes first.
        if (sources.stream().anyMatch(source -> source.settings().mirror() != null)) {
            findings.caveat("The backed-up cluster was a mirror at that time. Records that its link had not copied, as"
                    + " during a pause or an outage, are missing, so transactions may be restored in part.");
        }
        List<Timeline> timelines = Stream.concat(
                        sources.stream().flatMap(source -> source.timelines().stream()), offsetLogs.stream())
                .filter(Timeline::hasTransactions)
                .toList();
        if (timelines.isEmpty()) {
            return;
        }
        checkOtherTopics(sources, timeMs);
        if (timelines.stream()
                .anyMatch(timeline ->
                        Objects.requireNonNull(timeline.resume().transactions()).filtered())) {
            findings.caveat(TORN
                    + "the backup's topic filter or permissions left out topics to which they may also have written.");
        }
        timelines.forEach(timeline -> checkCommitTimes(timeline, timeMs));
        timelines.forEach(timeline -> checkFork(timeline, timeMs));
        if (options.byRecordTime() || !options.endOffsets().isEmpty()) {
            findings.caveat(TORN + (options.byRecordTime() ? "--by record-time" : "--to-offset")
                    + " selects single records. Use only --to-time to keep them whole.");
        }
        if (!findings.omissions().isEmpty()) {
            findings.caveat(TORN + "this restore leaves something out.");
        }
        // Group offsets always arrive after their commit.
        timelines.stream()
                .filter(timeline -> !offsetLogs.contains(timeline))
                .filter(timeline ->
                        timeMs + timeline.latenessMs() > timeline.completeUntilMs() + CommitTimes.CLOCK_ERROR_MS
                                && timeline.latenessMs() > CommitTimes.CLOCK_ERROR_MS)
                .findFirst()
                .ifPresent(
                        timeline -> findings.caveat(
                                TORN + "records of " + catalog.nameOf(timeline) + " have arrived up to "
                                        + timeline.latenessMs()
                                        + " ms after their commit, as when the brokers' clocks differ. Choose a time that much earlier."));
    }

    /** A mirror keeps the commit times of records, but commits their group offsets later. Its last commit is {@code ageMs} old. */
    void checkMirroredOffsets(List<Source> sources, long ageMs) {
        if (ageMs < MIRRORING_MS
                && sources.stream()
                        .flatMap(source -> source.timelines().stream())
                        .anyMatch(Timeline::hasTransactions)) {
            findings.caveat(
                    "Applications can repeat the input of their last transactions: the backed-up cluster was a"
                            + " mirror, whose group offsets lag behind its records. A backup of its source restores them exactly.");
        }
    }

    private void checkCommitTimes(Timeline timeline, long timeMs) {
        for (Window window :
                Objects.requireNonNull(timeline.resume().transactions()).misdated()) {
            if (window.contains(timeMs)) {
                findings.omission("Partition " + catalog.nameOf(timeline)
                        + " has transactions that committed while a clock was ahead, at up to "
                        + Times.format(window.lastMs() + 1)
                        + ". To include them, pass that --to-time, with --allow-gaps if it is still to come.");
            }
        }
    }

    private void checkFork(Timeline timeline, long timeMs) {
        Timeline.Transactions seen = Objects.requireNonNull(timeline.resume().transactions());
        if (seen.forked() && timeMs > seen.sharedUntilMs()) {
            findings.omission("Partition " + catalog.nameOf(timeline)
                    + " has records that the cluster may have lost later, and the backup may lack the rest of their transactions."
                    + (seen.sharedUntilMs() > 0
                            ? " The last time without this risk is " + Times.format(seen.sharedUntilMs()) + "."
                            : ""));
        }
    }

    /** A snapshot has only each group's last offset, so one that committed after the restore's time cannot be undone. */
    void checkSnapshot(long lastCommitMs, long timeMs) {
        if (lastCommitMs > timeMs) {
            findings.omission("A group's offset belongs to a transaction that committed while a clock was ahead, so its"
                    + " application would skip input. To include the transaction, pass --to-time "
                    + Times.format(lastCommitMs) + ".");
        }
    }

    private void checkOtherTopics(List<Source> sources, long timeMs) {
        Set<UUID> restored = sources.stream().map(Source::id).collect(Collectors.toSet());
        List<String> others = new ArrayList<>();
        catalog.topicsAt(timeMs).forEach((name, topic) -> {
            boolean isLeftOut = name.equals(TopicSettings.GROUP_OFFSETS)
                    ? options.has(RestoreOptions.Flag.SKIP_GROUPS)
                    : !restored.contains(topic.id());
            if (isLeftOut && catalog.timelines(topic).stream().anyMatch(Timeline::hasTransactions)) {
                others.add(name);
            }
        });
        if (!others.isEmpty()) {
            findings.caveat(TORN + "transactions also write to " + others.get(0)
                    + (others.size() > 1 ? " and " + (others.size() - 1) + " more topics" : "")
                    + ", which this restore leaves out.");
        }
    }
}
