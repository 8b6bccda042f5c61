// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.Gap;
import io.tidemark.backup.catalog.GapText;
import io.tidemark.backup.catalog.PossibleLoss;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.restore.plan.RestoreOptions.Flag;
import io.tidemark.client.transfer.BatchMark;
import io.tidemark.text.Times;
import io.tidemark.warning.Names;
import io.tidemark.warning.WarningCode;
import io.tidemark.warning.Warnings;
import io.tidemark.wire.ReservedNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Chooses the topics and timelines of a point in time, and checks that the backup covers it. */
final class SourceSelection {
    private static final int WINDOWS_SHOWN = 3;
    /** Topics of a healthy backup differ by one interval. */
    private static final long LAG_WARNING_MS = 60_000;

    private final Catalog catalog;
    private final NameHolders holders;
    private final RestoreOptions options;
    private final PlanFindings findings;

    /** A topic of the backup, of which the records that arrived by {@code untilMs} are read. */
    record Source(UUID id, TopicSettings settings, List<Timeline> timelines, long untilMs) {}

    SourceSelection(BackupContents backup, RestoreOptions options, PlanFindings findings) {
        this.catalog = backup.catalog();
        this.holders = new NameHolders(backup, options, findings);
        this.options = options;
        this.findings = findings;
    }

    /** The last time at which the selected topics and the group offsets are all restorable. */
    long latestPointMs() {
        long lastSeenMs = wanted().stream()
                .mapToLong(topic -> topic.latest().deleted() ? topic.latest().seenMs() - 1 : catalog.listedMs())
                .max()
                .orElse(0);
        return options.has(Flag.ALLOW_GAPS)
                ? lastSeenMs
                : lastPointOutside(List.of()).orElse(lastSeenMs);
    }

    private List<TopicHistory> wanted() {
        return candidates().stream()
                .filter(topic -> options.topics().isPresent() || topic.selected())
                .toList();
    }

    private OptionalLong lastPointOutside(List<Window> excluded) {
        List<TopicHistory> wanted = new ArrayList<>(wanted());
        List<Window> records = Window.subtract(windows(wanted, options::selects), excluded);
        if (!options.has(Flag.SKIP_GROUPS)) {
            catalog.topics().stream()
                    .filter(topic -> topic.name().equals(TopicSettings.GROUP_OFFSETS))
                    .forEach(wanted::add);
        }
        List<Window> withGroups =
                windows(wanted, name -> options.selects(name) || name.equals(TopicSettings.GROUP_OFFSETS));
        OptionalLong common = IntStream.rangeClosed(1, records.size())
                .mapToObj(fromEnd -> records.get(records.size() - fromEnd))
                .flatMapToLong(
                        window -> lastUpTo(withGroups, window.lastMs()).stream().filter(window::contains))
                .findFirst();
        return common.isPresent() ? common : lastUpTo(records, Long.MAX_VALUE);
    }

    /** A topic that is asked for by name is also needed at the times at which it was excluded. */
    private List<Window> windows(List<TopicHistory> wanted, Predicate<String> names) {
        return options.topics().isEmpty() ? catalog.windowsOfIncluded(wanted, names) : catalog.windows(wanted, names);
    }

    /**
     * The topics to restore, by name.
     *
     * @param horizonMs how far a filter by record time looks for records that arrived after {@code timeMs}
     */
    List<Source> topics(long timeMs, long horizonMs) {
        SortedMap<String, Source> sources = new TreeMap<>();
        Set<UUID> taken = new TreeSet<>();
        for (long atMs : options.byRecordTime() ? List.of(timeMs, horizonMs) : List.of(timeMs)) {
            holders.at(atMs).forEach((name, holder) -> {
                TopicHistory topic = holder.topic();
                if (isTransactionState(topic)) {
                    findings.doubt(
                            Flag.ALLOW_PARTIAL_TRANSACTIONS,
                            WarningCode.PARTIAL_OLD_BACKUP.of(
                                    name,
                                    "Topic " + name + " is left out, because a cluster creates its own."
                                            + " Release 0.2.0 has backed it up and does not track commits, so transactions may be restored in part."));
                } else if (options.selects(name)
                        && !isAbandoned(topic, atMs)
                        && !sources.containsKey(name)
                        && taken.add(topic.id())) {
                    sources.put(name, source(topic, holder.settings(), timeMs, horizonMs));
                }
            });
        }
        UnlistedTopics unlisted = new UnlistedTopics(catalog, options, timeMs);
        for (TopicHistory topic : unlisted.empty()) {
            TopicSettings settings = topic.versionAt(timeMs).settings();
            if (options.selects(settings.name()) && !sources.containsKey(settings.name()) && taken.add(topic.id())) {
                List<Timeline> timelines = catalog.timelinesAt(topic, timeMs);
                reportPossibleLosses(topic, settings.name(), timelines, timeMs);
                sources.put(settings.name(), new Source(topic.id(), settings, timelines, timeMs));
            }
        }
        unlisted.report(sources.keySet(), taken, findings);
        reportOmitted(sources.keySet(), taken, timeMs);
        Failovers failovers = new Failovers(findings, timeMs);
        sources.forEach(
                (name, source) -> failovers.add(catalog.topic(source.id()).orElseThrow(), name));
        failovers.report();
        List<Source> writtenHere = sources.entrySet().stream()
                .filter(source -> !failovers.hasMoved(source.getKey()))
                .map(Map.Entry::getValue)
                .toList();
        Stops.report(catalog, writtenHere, timeMs, this::lastPointOutside, findings);
        return List.copyOf(sources.values());
    }

    /** The log of group offsets; empty if no group had committed yet, or groups are skipped. */
    Optional<Source> groupOffsets(long timeMs) {
        TopicHistory topic = catalog.topicsAt(timeMs).get(TopicSettings.GROUP_OFFSETS);
        if (topic == null || options.has(Flag.SKIP_GROUPS)) {
            return Optional.empty();
        }
        if (!isExact(topic, timeMs)) {
            findings.loss(
                    WarningCode.BACKUP_INCOMPLETE.of(
                            TopicSettings.GROUP_OFFSETS,
                            "The group offsets are incomplete at " + Times.format(timeMs) + "; "
                                    + coverage(topic, timeMs)),
                    "Choose another time, pass --skip-groups");
        }
        reportPossibleLosses(topic, TopicSettings.GROUP_OFFSETS, catalog.timelinesAt(topic, timeMs), timeMs);
        return Optional.of(
                new Source(topic.id(), topic.versionAt(timeMs).settings(), catalog.timelinesAt(topic, timeMs), timeMs));
    }

    private Source source(TopicHistory topic, TopicSettings settings, long timeMs, long horizonMs) {
        long untilMs = timeMs;
        if (options.byRecordTime()) {
            untilMs =
                    Math.max(timeMs, lastUpTo(catalog.windows(topic), horizonMs).orElse(horizonMs));
            if (topic.versions().stream().anyMatch(version -> version.settings().isCompacted())
                    && !options.has(Flag.FILTER_COMPACTED)) {
                findings.refuse(
                        WarningCode.COMPACTED_BY_RECORD_TIME.of(
                                settings.name(),
                                "Topic " + settings.name()
                                        + " is compacted, so a filter by record time can lose keys or revive deleted ones. Restore by arrival time, or pass --force."));
            }
        }
        if (options.timeMs().isEmpty()) {
            reportLaterRecords(topic, settings.name(), timeMs);
        }
        long checkedMs = timeMs < topic.prunedBeforeMs() ? timeMs : untilMs;
        if (!isExact(topic, checkedMs)) {
            findings.loss(
                    WarningCode.BACKUP_INCOMPLETE.of(
                            settings.name(),
                            "Topic " + settings.name() + " is incomplete at " + Times.format(checkedMs) + ": "
                                    + cause(topic, checkedMs) + "; " + coverage(topic, checkedMs)),
                    "Choose another time");
        }
        List<Timeline> timelines = catalog.timelinesAt(topic, untilMs);
        reportPossibleLosses(topic, settings.name(), timelines, timeMs);
        return new Source(topic.id(), settings, timelines, untilMs);
    }

    /** A partition that is not restored may only seem to have been added later, because it lost its first records. */
    private void reportPossibleLosses(TopicHistory topic, String name, List<Timeline> restored, long timeMs) {
        List<Timeline> timelines = Stream.concat(
                        restored.stream(),
                        catalog.timelines(topic).stream().filter(timeline -> timeline.partition() >= restored.size()))
                .toList();
        Map<PossibleLoss.Cause, Set<String>> partitions = new EnumMap<>(PossibleLoss.Cause.class);
        for (Timeline timeline : timelines) {
            PossibleLoss.of(timeline).stream()
                    .filter(loss -> loss.times().contains(timeMs))
                    .findFirst()
                    .ifPresent(loss -> partitions
                            .computeIfAbsent(loss.cause(), unused -> new LinkedHashSet<>())
                            .add(name + "-" + timeline.partition()));
        }
        partitions.forEach(
                (cause, names) -> findings.add(
                        codeOf(cause)
                                .of(
                                        names,
                                        (names.size() == 1 ? "Partition " : "Partitions ")
                                                + Names.brief(names) + " may lack "
                                                + (name.equals(TopicSettings.GROUP_OFFSETS)
                                                        ? "group offsets"
                                                        : "records")
                                                + " that the cluster had at " + Times.format(timeMs) + " and lost in "
                                                + cause.text()
                                                + ", before the backup had read them. 'tidemark backup list' shows the times that are exact.")));
    }

    private static WarningCode codeOf(PossibleLoss.Cause cause) {
        return cause == PossibleLoss.Cause.ROLLBACK ? WarningCode.LOST_IN_ROLLBACK : WarningCode.LOST_IN_ELECTION;
    }

    /** Another topic, a gap or one stalled partition can hold the default time far behind the newest records. */
    private void reportLaterRecords(TopicHistory topic, String name, long timeMs) {
        long restorableMs = catalog.lastRestorableMs(topic).orElse(-1);
        long storedMs = catalog.timelines(topic).stream()
                .filter(timeline -> timeline.startOffset() < timeline.endOffset())
                .mapToLong(timeline -> Optional.ofNullable(timeline.resume().lastBatch())
                        .map(BatchMark::arrivalMs)
                        .orElse(timeline.completeUntilMs()))
                .map(arrivalMs -> Math.min(arrivalMs, catalog.listedMs()))
                .max()
                .orElse(-1);
        if (restorableMs - timeMs > LAG_WARNING_MS) {
            findings.add(
                    WarningCode.LATER_RECORDS_LEFT_OUT.of(
                            name,
                            "Topic " + name + " is backed up until " + Times.format(restorableMs)
                                    + ", but this restore ends earlier. To get the later records, restore it alone with --topic and --to-time."));
        } else if (storedMs - timeMs > LAG_WARNING_MS) {
            findings.add(
                    WarningCode.LATER_RECORDS_LEFT_OUT.of(
                            name,
                            "The backup has records of topic " + name + " until " + Times.format(storedMs)
                                    + ", but this restore ends earlier, at its last complete point. To get them, pass --allow-gaps."));
        }
    }

    /** A topic that the backup did not include at the time does not block a restore of everything else. */
    private boolean isAbandoned(TopicHistory topic, long timeMs) {
        boolean wasExcluded = topic.excludedTimes().stream().anyMatch(window -> window.contains(timeMs))
                || (!topic.selected() && catalog.lastRestorableMs(topic).orElse(-1) < timeMs);
        return options.topics().isEmpty() && wasExcluded && !isExact(topic, timeMs);
    }

    private void reportOmitted(Set<String> names, Set<UUID> ids, long timeMs) {
        List<TopicHistory> candidates = candidates();
        if (candidates.isEmpty()) {
            findings.refuse(WarningCode.PATTERN_MATCHES_NOTHING.of("The backup has no topic"
                    + options.topics()
                            .map(pattern -> " whose whole name matches " + pattern)
                            .orElse("") + ". Run 'tidemark backup list' to see its contents."));
        }
        for (Pattern filter : candidates.isEmpty() ? List.<Pattern>of() : options.filters()) {
            if (candidates.stream().flatMap(topic -> topic.versions().stream()).noneMatch(version -> filter.matcher(
                            version.settings().name())
                    .matches())) {
                findings.add(WarningCode.PATTERN_MATCHES_NOTHING.of(
                        "The backup has no topic whose whole name matches " + filter + "."));
            }
        }
        for (TopicHistory topic : candidates) {
            String name = topic.versionAt(timeMs).settings().name();
            if (!ids.contains(topic.id()) && names.contains(topic.name())) {
                reportEarlierTopic(topic);
            }
            if (ids.contains(topic.id())
                    || names.contains(topic.name())
                    || (names.contains(name) && catalog.mayHaveExisted(topic, timeMs))
                    || (!options.selects(name) && hasSuccessor(topic, names, timeMs))) {
                continue;
            }
            String text = options.selects(name) || !catalog.mayHaveExisted(topic, timeMs)
                    ? "Topic " + name + " is not in the backup at " + Times.format(timeMs) + "; "
                            + coverage(topic, timeMs) + "."
                    : "A matching topic was named " + name + " at " + Times.format(timeMs) + " and is not selected.";
            if (ids.isEmpty()) {
                findings.refuse(WarningCode.TOPIC_NOT_IN_BACKUP.of(name, text + " Choose another time."));
            } else if (options.selects(name) && (catalog.mayHaveExisted(topic, timeMs) || isOnlyMatch(name, names))) {
                findings.add(WarningCode.TOPIC_NOT_IN_BACKUP.of(name, text));
            } else {
                findings.add(Warnings.accepted(WarningCode.TOPIC_NOT_IN_BACKUP.of(name, text)));
            }
        }
    }

    /** Whether the topic had been set aside by then, and the restore has the one that took its name. */
    private static boolean hasSuccessor(TopicHistory topic, Set<String> restored, long timeMs) {
        TopicSettings settings = topic.versionAt(timeMs).settings();
        return (TopicNames.isReplaced(settings.name(), topic.id())
                        || TopicNames.divergedFrom(settings).isPresent())
                && topic.versions().stream()
                        .anyMatch(
                                version -> restored.contains(version.settings().name()));
    }

    /** Whether a pattern selects this name and none of the restored ones. */
    private boolean isOnlyMatch(String name, Set<String> restored) {
        return options.filters().stream()
                .map(Pattern::asMatchPredicate)
                .anyMatch(matches -> matches.test(name) && restored.stream().noneMatch(matches));
    }

    /** After a topic was deleted by mistake and created again, the latest point has only the new one. */
    private void reportEarlierTopic(TopicHistory topic) {
        OptionalLong lastMs = catalog.lastRestorableMs(topic);
        if (options.timeMs().isEmpty() && topic.latest().deleted() && lastMs.isPresent()) {
            findings.add(WarningCode.EARLIER_TOPIC_LEFT_OUT.of(
                    topic.name(),
                    "An earlier topic named " + topic.name() + " was deleted, and this restore has only the later one."
                            + " To restore the earlier topic, pass --topic " + topic.name() + " --to-time "
                            + Times.format(lastMs.getAsLong()) + "."));
        }
    }

    private List<TopicHistory> candidates() {
        return catalog.topics().stream()
                .filter(topic -> !isTransactionState(topic))
                .filter(topic -> topic.versions().stream()
                        .anyMatch(version -> options.selects(version.settings().name())))
                .toList();
    }

    /** A tool of format version 1 backs up the coordinators' state like a user's topic of that name. Only the fixed settings tell them apart. */
    private boolean isTransactionState(TopicHistory topic) {
        TopicSettings settings = topic.latest().settings();
        return settings.name().equals(ReservedNames.TRANSACTION_TOPIC)
                && settings.isCompacted()
                && "false".equals(settings.configs().get("unclean.leader.election.enable"))
                && !options.renames().containsKey(ReservedNames.TRANSACTION_TOPIC);
    }

    private boolean isExact(TopicHistory topic, long timeMs) {
        return catalog.windows(topic).stream().anyMatch(window -> window.contains(timeMs));
    }

    private String cause(TopicHistory topic, long timeMs) {
        if (timeMs < topic.prunedBeforeMs()) {
            return "that time was pruned";
        }
        for (Timeline timeline : catalog.timelinesAt(topic, timeMs)) {
            if (timeMs < timeline.fromMs()) {
                return "the backup of partition " + timeline.partition() + " begins later";
            }
            for (Gap gap : timeline.gaps()) {
                if (gap.affected().contains(timeMs)) {
                    return offsets(gap, "partition " + timeline.partition()) + GapText.fate(gap, topic);
                }
            }
        }
        return "the backup ends earlier";
    }

    static String describe(Gap gap, String partition) {
        return offsets(gap, partition) + gap.fate();
    }

    private static String offsets(Gap gap, String partition) {
        return "offsets " + gap.startOffset() + " to " + (gap.endOffset() - 1) + " of " + partition + " were ";
    }

    /** The windows nearest to a time. */
    private String coverage(TopicHistory topic, long timeMs) {
        String windows = catalog.windows(topic).stream()
                .sorted(Comparator.comparingLong(
                        window -> Math.max(window.firstMs() - timeMs, timeMs - window.lastMs())))
                .limit(WINDOWS_SHOWN)
                .sorted(Comparator.comparingLong(Window::firstMs))
                .map(window -> Times.format(window.firstMs()) + " to " + Times.format(window.lastMs()))
                .collect(Collectors.joining(", "));
        return windows.isEmpty() ? "no time is restorable yet" : "restorable: " + windows;
    }

    private static OptionalLong lastUpTo(List<Window> windows, long limitMs) {
        return windows.stream()
                .filter(window -> window.firstMs() <= limitMs)
                .mapToLong(window -> Math.min(limitMs, window.lastMs()))
                .max();
    }
}
