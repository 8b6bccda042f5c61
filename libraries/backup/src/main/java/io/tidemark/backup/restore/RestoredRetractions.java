// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import com.google.protobuf.ByteString;
import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.StoredRetractions;
import io.tidemark.backup.catalog.Successors;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.format.Author;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.plan.BackupContents;
import io.tidemark.backup.restore.plan.Destination;
import io.tidemark.backup.restore.plan.LogRange;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.backup.restore.plan.TargetState;
import io.tidemark.backup.restore.plan.TopicPlan;
import io.tidemark.text.Times;
import io.tidemark.v1.ListRetractionsResponse;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicDescription;
import io.tidemark.warning.Names;
import io.tidemark.warning.WarningCode;
import io.tidemark.wire.RetractedSpans;
import io.tidemark.wire.RetractionParts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Gives restored topics the newest retractions of their originals, whatever the restored time. They come from the backup, from the tier
 * in a takeover, and from the target if that has the original or one of its {@link Successors}. Their spans end with the restored logs.
 */
final class RestoredRetractions {
    private static final String CLEANUP_POLICY = "cleanup.policy";

    /** A backup that can read a topic renews its completeness twice in this time. */
    private static final long STALLED_MS = 5_000;

    /** Whether a tool below format version 4 made the last backup. It stores no retractions. */
    private final boolean isOfOldTool;

    private final Repository repository;
    private final Catalog catalog;
    private final SharedRecords shared;
    private final RestoreTarget target;
    private final long timeMs;
    private final Function<UUID, List<Retraction>> inTier;
    private final Set<Retraction> installed = new HashSet<>();
    private boolean compactsSafely;
    private Map<UUID, List<Retraction>> live = Map.of();
    private Map<UUID, TopicDescription> described = Map.of();
    private Successors successors = new Successors(List.of(), id -> Optional.empty());

    RestoredRetractions(
            Repository repository,
            BackupContents backup,
            RestoreTarget target,
            long timeMs,
            Function<UUID, List<Retraction>> inTier) {
        this.repository = repository;
        this.isOfOldTool = repository
                .state()
                .author(Author.Role.BACKUP)
                .map(Author::cluster)
                .isEmpty();
        this.catalog = backup.catalog();
        this.shared = new SharedRecords(backup);
        this.target = target;
        this.timeMs = timeMs;
        this.inTier = inTier;
    }

    private void refresh() {
        ListRetractionsResponse listed = target.retractions();
        live = listed.getRetractionsList().stream()
                .collect(Collectors.groupingBy(row -> TopicIds.of(row.getTopicId())));
        compactsSafely = listed.getFormat() >= RetractedSpans.FORMAT;
        successors = new Successors(listed.getRetractionsList(), id -> Optional.ofNullable(described.get(id)));
    }

    /** The plan with a finding for each retraction that hides restored records. */
    RestorePlan complete(RestorePlan plan, TargetState state) {
        described = state.topics().stream()
                .collect(Collectors.toMap(topic -> TopicIds.of(topic.getTopicId()), topic -> topic));
        refresh();
        List<TopicPlan> topics = new ArrayList<>();
        List<PlanWarning> findings = new ArrayList<>(plan.findings());
        for (TopicPlan topic : plan.topics()) {
            List<Retraction> hiding =
                    topic.destination().action() == Destination.Action.DONE ? List.of() : hiding(of(topic));
            RetractionParts.joined(hiding).forEach(row -> findings.add(describe(topic, row)));
            topics.add(hiding.isEmpty() || compactsSafely ? topic : uncompacted(topic, state, findings));
        }
        findings.addAll(unknown(plan.pending()));
        return new RestorePlan(
                plan.timeMs(),
                List.copyOf(topics),
                plan.groups(),
                plan.refusals(),
                findings,
                plan.shareStates(),
                plan.groupConfigs());
    }

    /**
     * What the backup cannot know of the originals that the target lacks. A cluster refuses an old tool the topics with a retraction,
     * so those had none while it read them, and their backup has stalled since.
     */
    private List<PlanWarning> unknown(List<TopicPlan> topics) {
        List<String> stalled = new ArrayList<>();
        List<String> unchecked = new ArrayList<>();
        long knownMs = catalog.listedMs();
        for (TopicPlan topic : topics) {
            TopicHistory history = catalog.topic(topic.sourceId()).orElseThrow();
            long readMs = isOfOldTool ? readUntilMs(history) : catalog.listedMs();
            if (described.containsKey(topic.sourceId())) {
                continue;
            }
            if (history.isActive() && readMs < catalog.listedMs() - STALLED_MS) {
                stalled.add(topic.destination().name());
            } else {
                unchecked.add(topic.destination().name());
                knownMs = Math.min(knownMs, readMs);
            }
        }
        List<PlanWarning> findings = new ArrayList<>();
        if (!stalled.isEmpty()) {
            findings.add(
                    WarningCode.RETRACTIONS_UNKNOWN.of(
                            stalled,
                            "A tool of release 0.4.0 or earlier made the last backup, and had stopped copying "
                                    + Names.brief(stalled)
                                    + ". A retraction has that effect, and the backup does not have it, so the restore may show"
                                    + " retracted records. Repeat any retraction that this plan does not list, before clients start."));
        }
        if (!unchecked.isEmpty()) {
            findings.add(WarningCode.RETRACTIONS_AS_OF.of(
                    unchecked,
                    "The backup knows the retractions of " + Names.brief(unchecked) + " as of " + Times.format(knownMs)
                            + ". Repeat any later ones that this plan does not list, before clients start."));
        }
        return findings;
    }

    private long readUntilMs(TopicHistory topic) {
        return catalog.lastRestorableMs(topic).orElse(0);
    }

    List<Retraction> of(TopicPlan topic) {
        TopicHistory history = catalog.topic(topic.sourceId()).orElseThrow();
        StoredRetractions known = new StoredRetractions(history);
        known.add(live.getOrDefault(topic.sourceId(), List.of()), Long.MAX_VALUE);
        known.add(inTier.apply(topic.sourceId()), Long.MAX_VALUE);
        known.inherit(successors.rows(history), Long.MAX_VALUE);
        return known.at(timeMs).stream()
                .map(row -> restoredPart(topic, row, known.firstSeenMs(row.getId())))
                .filter(row -> row.getSpansCount() > 0 || row.getSearch().getPartitionsCount() > 0)
                .toList();
    }

    private Retraction restoredPart(TopicPlan topic, Retraction row, long seenMs) {
        Retraction.Builder part = row.toBuilder().clearSpans();
        if (row.hasSearch() && repository.wasSearched(topic.sourceId(), RetractedSpans.idOf(row))) {
            part.clearSearch();
        } else if (row.hasSearch()) {
            // No backup reads an erased record, so the restored log may be unable to learn the keys, however far it
            // reaches.
            part.getSearchBuilder().getPartitionsBuilderList().stream()
                    .filter(log -> log.getCompactedEndOffset() > 0
                            && log.getPartition() < topic.partitions().size())
                    .filter(log -> row.getWholeKeys()
                            || topic.partitions().get(log.getPartition()).endOffset() < log.getCompactedEndOffset())
                    .forEach(log -> log.setLacksReplacements(true));
        }
        for (RetractedSpan span : row.getSpansList()) {
            if (span.getPartition() < topic.partitions().size()) {
                LogRange range = topic.partitions().get(span.getPartition());
                long endOffset = row.getReinstated() ? range.endOffset() : shared.endOffset(range, span, seenMs);
                long startOffset = Math.max(span.getStartOffset(), shared.startOffset(range, span));
                if (startOffset < Math.min(span.getEndOffset(), endOffset)) {
                    part.addSpans(span.toBuilder()
                            .clearLeaderEpoch()
                            .setStartOffset(startOffset)
                            .setEndOffset(Math.min(span.getEndOffset(), endOffset)));
                }
            }
        }
        return part.build();
    }

    private static List<Retraction> hiding(List<Retraction> rows) {
        return rows.stream().filter(row -> !row.getReinstated()).toList();
    }

    private static PlanWarning describe(TopicPlan topic, Retraction row) {
        String name = topic.destination().name();
        return WarningCode.RETRACTION_RESTORED.of(
                name,
                "Retraction " + row.getId() + " of " + Times.format(row.getTimeMs())
                        + (row.getReason().isEmpty() ? "" : " (" + row.getReason() + ")")
                        + (row.getErased()
                                ? " is an erasure, so " + name + " does not get its records."
                                : " also hides its records in " + name + ". 'tidemark topic reinstate " + row.getId()
                                        + " --topic " + name + "' shows them again."));
    }

    /** Below feature level 13, compaction would let a hidden record replace the visible value of its key. */
    private static TopicPlan uncompacted(TopicPlan topic, TargetState state, List<PlanWarning> findings) {
        String policy =
                topic.configs().getOrDefault(CLEANUP_POLICY, state.defaults().getOrDefault(CLEANUP_POLICY, ""));
        if (!policy.contains("compact") || topic.destination().action() != Destination.Action.CREATE) {
            return topic;
        }
        String name = topic.destination().name();
        findings.add(WarningCode.RETRACTION_ENDS_COMPACTION.of(
                name,
                "Topic " + name + " gets cleanup.policy=delete instead of " + policy
                        + ", because it has retracted records. Check its retention before you release its hold."));
        Map<String, String> configs = new TreeMap<>(topic.configs());
        configs.put(CLEANUP_POLICY, "delete");
        return new TopicPlan(
                topic.sourceId(),
                topic.sourceName(),
                topic.destination(),
                topic.replicationFactor(),
                Collections.unmodifiableMap(configs),
                topic.partitions(),
                topic.readOnly(),
                topic.offsetGaps(),
                topic.gapSize());
    }

    /** Installs what has changed since the plan, which may be hours old. {@code targetIds} are by source id. */
    void installLatest(List<TopicPlan> topics, Map<UUID, ByteString> targetIds) {
        refresh();
        install(topics, targetIds);
    }

    /** Reinstated ones count too, because an earlier attempt may have installed them while they were in force. */
    void install(List<TopicPlan> topics, Map<UUID, ByteString> targetIds) {
        List<Retraction> missing = new ArrayList<>();
        for (TopicPlan topic : topics) {
            ByteString id = Objects.requireNonNull(targetIds.get(topic.sourceId()));
            of(topic).forEach(row -> missing.add(row.toBuilder().setTopicId(id).build()));
        }
        missing.removeIf(installed::contains);
        RetractionParts.batches(missing).forEach(target::copyRetractions);
        installed.addAll(missing);
    }
}
