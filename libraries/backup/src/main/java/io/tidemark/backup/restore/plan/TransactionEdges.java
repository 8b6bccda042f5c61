// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.restore.plan.RestoreOptions.Flag;
import io.tidemark.backup.restore.plan.SourceSelection.Source;
import io.tidemark.record.CommitTimes;
import io.tidemark.text.Times;
import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.Names;
import io.tidemark.warning.WarningCode;
import io.tidemark.warning.Warnings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports where a restore can keep one part of a transaction without another, or lacks the group offsets. */
record TransactionEdges(Catalog catalog, RestoreOptions options, PlanFindings findings) {
    private static final String TORN = "Transactions may be restored in part: ";

    /** A running mirror commits each offset again twice in this time. */
    private static final long MIRRORING_MS = 60_000;

    /** After this long without a late record, a partition is no more likely to get one than any other. */
    private static final long LATENESS_EXPIRY_MS = 15 * 60_000;

    /**
     * Checks the restored topics.
     *
     * @param offsetLogs the timelines of the group offsets if a transaction has committed one that is restored
     * @param otherInputs the topics that are not restored, and in which transactions have committed group offsets
     */
    void check(List<Source> sources, List<Timeline> offsetLogs, Set<UUID> otherInputs, long timeMs) {
        // A mirror of Kafka has no commit times, so this comes first.
        if (any(sources, TopicSettings::mirror)) {
            findings.doubt(
                    Flag.ALLOW_MIRROR,
                    WarningCode.BACKUP_OF_MIRROR.of(
                            "The backed-up cluster was a mirror at that time. Records that its link had not copied, as"
                                    + " during a pause or an outage, are missing, so transactions may be restored in part."));
        }
        List<Timeline> timelines = Stream.concat(
                        sources.stream().flatMap(source -> source.timelines().stream()), offsetLogs.stream())
                .filter(Timeline::hasTransactions)
                .toList();
        checkBackupsReach(sources, timelines, timeMs);
        if (timelines.isEmpty()) {
            return;
        }
        checkOtherTopics(sources, otherInputs, timeMs);
        new UnlistedTopics(catalog, options, timeMs)
                .unwanted().stream()
                        .findFirst()
                        .ifPresent(name -> reportSelection(
                                sources,
                                WarningCode.PARTIAL_TOPICS_LEFT_OUT.of(
                                        name,
                                        TORN + "they may also have written to " + name
                                                + ", which no backup has read.")));
        timelines.forEach(timeline -> checkCommitTimes(timeline, timeMs));
        timelines.forEach(timeline -> checkFork(timeline, timeMs));
        if (options.byRecordTime() || !options.endOffsets().isEmpty()) {
            reportSelection(
                    sources,
                    WarningCode.PARTIAL_RECORDS_SELECTED.of(
                            TORN + (options.byRecordTime() ? "--by record-time" : "--to-offset")
                                    + " selects single records, whereas --to-time alone keeps transactions whole."));
        }
        if (findings.omitsParts()) {
            findings.caveat(WarningCode.PARTIAL_RECORDS_MISSING.of(TORN + "this restore leaves something out."));
        }
        // Group offsets always arrive after their commit.
        timelines.stream()
                .filter(timeline -> !offsetLogs.contains(timeline))
                .filter(TransactionEdges::hasLateRecords)
                .min(Comparator.comparingLong(TransactionEdges::wholeUntilMs))
                .filter(timeline -> timeMs > wholeUntilMs(timeline))
                .ifPresent(timeline -> reportTorn(WarningCode.PARTIAL_CLOCKS_DIFFER.of(
                        catalog.nameOf(timeline).toString(),
                        TORN + "records of " + catalog.nameOf(timeline) + " have arrived up to "
                                + timeline.latenessMs()
                                + " ms after their commit, as when the brokers' clocks differ, so only"
                                + " --to-time " + Times.format(wholeUntilMs(timeline))
                                + " or earlier avoids this risk.")));
    }

    private static boolean hasLateRecords(Timeline timeline) {
        Long lastLateMs =
                Objects.requireNonNull(timeline.resume().transactions()).lastLateMs();
        return timeline.latenessMs() > CommitTimes.CLOCK_ERROR_MS
                && (lastLateMs == null || timeline.completeUntilMs() - lastLateMs < LATENESS_EXPIRY_MS);
    }

    /** The last time for which the backup has read every record that may have committed by then. */
    private static long wholeUntilMs(Timeline timeline) {
        return timeline.completeUntilMs() + CommitTimes.CLOCK_ERROR_MS - timeline.latenessMs();
    }

    /** Takes the timelines with transactions. */
    private void checkBackupsReach(List<Source> sources, List<Timeline> timelines, long timeMs) {
        boolean filtered = timelines.stream().anyMatch(timeline -> wasFiltered(timeline, timeMs));
        if (any(sources, TopicSettings::groupsHidden) && !options.has(Flag.SKIP_GROUPS)) {
            findings.caveat(WarningCode.NO_GROUP_OFFSETS.of(
                    "The repository has no group offsets for that time, because the backup's"
                            + " permissions did not include Read on " + TopicSettings.GROUP_OFFSETS
                            + ". Consumers lose their positions"
                            + (timelines.isEmpty() ? "" : ", and transactions may be restored in part")
                            + ". Pass --skip-groups to accept that."));
        } else if (filtered) {
            reportTorn(WarningCode.PARTIAL_BACKUP_FILTERED.of(TORN
                    + "the backup's topic filter or permissions left out topics to which they may also have written."));
        } else if (!timelines.isEmpty() && any(sources, TopicSettings::topicsHidden)) {
            reportTorn(WarningCode.PARTIAL_BACKUP_FILTERED.of(TORN
                    + "the backup's permissions did not include Describe on all topics, so they may also have written"
                    + " to topics that it could not see."));
        }
    }

    private static boolean wasFiltered(Timeline timeline, long timeMs) {
        Timeline.Transactions seen = Objects.requireNonNull(timeline.resume().transactions());
        List<Window> times = seen.filteredTimes();
        return seen.filtered() && (times == null || times.stream().anyMatch(window -> window.contains(timeMs)));
    }

    /** A mirror keeps the commit times of records, but commits their group offsets later. Its last commit was at {@code mirroredMs}. */
    void checkMirroredOffsets(List<Source> sources, long mirroredMs, long timeMs) {
        if (timeMs - mirroredMs >= MIRRORING_MS
                || sources.stream()
                        .flatMap(source -> source.timelines().stream())
                        .noneMatch(Timeline::hasTransactions)) {
            return;
        }
        String text =
                "Applications can repeat the input of their last transactions: the backed-up cluster was a mirror";
        // A promotion commits the exact offsets.
        boolean seenPromoted = sources.stream()
                .map(source -> catalog.topic(source.id()).orElseThrow().versionAt(timeMs))
                .allMatch(version ->
                        version.seenMs() <= timeMs && version.settings().mirror() == null);
        if (seenPromoted) {
            findings.caveat(Warnings.accepted(WarningCode.BACKUP_OF_MIRROR.of(
                    text + " until shortly before that time, and a mirror's group offsets lag behind its records.")));
        } else {
            findings.doubt(
                    Flag.ALLOW_MIRROR,
                    WarningCode.BACKUP_OF_MIRROR.of(
                            text
                                    + ", whose group offsets lag behind its records. A backup of its source restores them exactly."));
        }
    }

    private void checkCommitTimes(Timeline timeline, long timeMs) {
        for (Window window :
                Objects.requireNonNull(timeline.resume().transactions()).misdated()) {
            if (window.contains(timeMs)) {
                findings.add(WarningCode.CLOCK_WAS_AHEAD.of(
                        catalog.nameOf(timeline).toString(),
                        "Partition " + catalog.nameOf(timeline)
                                + " has transactions that committed while a clock was ahead, at up to "
                                + Times.format(window.lastMs() + 1)
                                + ". To include them, pass that --to-time, with --allow-gaps if it is still to come."));
            }
        }
    }

    private void checkFork(Timeline timeline, long timeMs) {
        Timeline.Transactions seen = Objects.requireNonNull(timeline.resume().transactions());
        if (seen.forked() && timeMs > seen.sharedUntilMs()) {
            findings.add(WarningCode.PARTIAL_AFTER_ROLLBACK.of(
                    catalog.nameOf(timeline).toString(),
                    "Partition " + catalog.nameOf(timeline)
                            + " has records that the cluster may have lost later, and the backup may lack the rest of their transactions."
                            + (seen.sharedUntilMs() > 0
                                    ? " The last time without this risk is " + Times.format(seen.sharedUntilMs()) + "."
                                    : "")));
        }
    }

    /** A snapshot has only each group's last offset, so one that committed after the restore's time cannot be undone. */
    void checkSnapshot(long lastCommitMs, long timeMs) {
        if (lastCommitMs > timeMs) {
            findings.add(WarningCode.CLOCK_WAS_AHEAD.of(
                    "A group's offset belongs to a transaction that committed while a clock was ahead, so its"
                            + " application would skip input. To include the transaction, pass --to-time "
                            + Times.format(lastCommitMs) + "."));
        }
    }

    private void checkOtherTopics(List<Source> sources, Set<UUID> otherInputs, long timeMs) {
        Set<UUID> restored = sources.stream().map(Source::id).collect(Collectors.toSet());
        List<String> others = new ArrayList<>();
        List<String> inputs = new ArrayList<>();
        catalog.topicsAt(timeMs).forEach((name, topic) -> {
            // No application uses a topic that an earlier restore has replaced.
            if (TopicNames.isReplaced(name, topic.id())
                    || isSuperseded(topic.versionAt(timeMs).settings(), sources)) {
                return;
            }
            boolean isLeftOut = name.equals(TopicSettings.GROUP_OFFSETS)
                    ? options.has(Flag.SKIP_GROUPS)
                    : !restored.contains(topic.id());
            if (isLeftOut && catalog.timelines(topic).stream().anyMatch(Timeline::hasTransactions)) {
                others.add(name);
            } else if (otherInputs.contains(topic.id())) {
                inputs.add(name);
            }
        });
        List<String> topics = Stream.concat(others.stream(), inputs.stream()).toList();
        inputs.forEach(name -> others.add("the group offsets of " + name));
        if (!others.isEmpty()) {
            reportSelection(
                    sources,
                    WarningCode.PARTIAL_TOPICS_LEFT_OUT.of(
                            topics,
                            TORN + "transactions also write to "
                                    + Names.first(others) + (others.size() > 1 ? " topics" : "")
                                    + ", which this restore leaves out."));
        }
    }

    /** The topic that took a diverged one's name has its part of every transaction, except those of other diverged topics. */
    private static boolean isSuperseded(TopicSettings topic, List<Source> sources) {
        return TopicNames.divergedFrom(topic)
                        .filter(name -> sources.stream()
                                .anyMatch(source -> source.settings().name().equals(name)))
                        .isPresent()
                && sources.stream().allMatch(source -> TopicNames.divergedFrom(source.settings())
                        .isEmpty());
    }

    /** A copy or a drill of a part has all that was asked for, and no application continues from it. */
    private void reportSelection(List<Source> sources, PlanWarning error) {
        boolean isCopy = !options.scratchPrefix().isEmpty()
                || (!options.has(Flag.REPLACE)
                        && sources.stream().allMatch(source -> options.renames()
                                .containsKey(source.settings().name())));
        if (isCopy) {
            findings.caveat(Warnings.accepted(error));
        } else {
            reportTorn(error);
        }
    }

    private void reportTorn(PlanWarning error) {
        findings.doubt(Flag.ALLOW_PARTIAL_TRANSACTIONS, error);
    }

    private static boolean any(List<Source> sources, Function<TopicSettings, @Nullable Boolean> flag) {
        return sources.stream().anyMatch(source -> flag.apply(source.settings()) != null);
    }
}
