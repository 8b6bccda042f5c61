// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import com.google.protobuf.ByteString;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.v1.DescribeBackupsResponse;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicState;
import io.tidemark.warning.Names;
import io.tidemark.wire.RetractedSpans;
import io.tidemark.wire.RetractionParts;
import io.tidemark.wire.TopicStates;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A repair whose records have been found. It hides them, and then appends the earlier values of their keys in compacted topics.
 * Nothing changes before {@link #apply}.
 */
public final class RetractionPlan implements AutoCloseable {
    private static final int ID_CHARS = 12;
    private static final int ROW_OVERHEAD_BYTES = 8;

    /** What the cluster adds to a row, such as its author. */
    private static final int STORED_ROW_BYTES = 330;

    private static final RetractionChange RETRACT = RetractionChange.RETRACTION_CHANGE_RETRACT;

    private String id = UUID.randomUUID().toString().replace("-", "").substring(0, ID_CHARS);
    private final RepairTarget target;
    private final Scope scope;
    private final RevertPlan revert;
    private final Map<ByteString, String> names;
    private Findings findings = new Findings();
    private List<Retraction> rows = List.of();
    private DescribeBackupsResponse copies = DescribeBackupsResponse.getDefaultInstance();
    private boolean hasCompacted;

    /** The command that asks for the repair. */
    public enum Kind {
        RETRACT,
        /** Takes only compacted topics, may find nothing left to do, and below feature level 13 only appends. */
        REVERT
    }

    /** What a repair has done, with warnings about the brokers and backups that do not know the retraction yet. */
    public record Applied(List<PlanWarning> lagging, RevertPlan.Written written) {}

    private RetractionPlan(RepairTarget target, Scope scope, RevertPlan.Options options) {
        this.target = target;
        this.scope = scope;
        this.revert = new RevertPlan(target, scope, options);
        this.names = scope.partitions().stream()
                .collect(
                        Collectors.toMap(TransferPartition::topicId, TransferPartition::topic, (first, same) -> first));
    }

    /**
     * Reads the selected records, and in compacted topics the earlier values of their keys. The caller closes the plan.
     *
     * @throws RepairException if the repair would change nothing, or exceed a limit
     */
    public static RetractionPlan of(
            RepairTarget target, Scope scope, Kind kind, String reason, RevertPlan.Options options) {
        RetractionPlan plan = new RetractionPlan(target, scope, options);
        try {
            plan.search(kind, reason);
            return plan;
        } catch (RuntimeException e) {
            plan.close();
            throw e;
        }
    }

    private void search(Kind kind, String reason) {
        // The search can take long, so a refusal of the topics or the user comes first.
        List<TopicDescription> compacted = compactedTopics(kind);
        hasCompacted = !compacted.isEmpty();
        boolean isLatest = target.retractions.storesLatestFormat();
        boolean hides = isLatest || kind == Kind.RETRACT;
        if (hides) {
            target.retractions.validate(
                    RETRACT,
                    names.keySet().stream().map(topic -> trial(id, topic)).toList());
        }
        List<Retraction> listed = target.retractions.list(List.of());
        Function<TransferPartition, List<Retraction>> existing = HiddenRecords.byPartition(listed);
        revert.search(compacted, existing);
        findings = target.survey(
                new Scope(
                        scope.partitions(),
                        scope.selection().without(revert.skipped(), revert.searchedEnds()),
                        scope.allowsPartial()),
                existing,
                compacted.stream().map(TopicDescription::getTopicId).collect(Collectors.toSet()));
        revert.warnOfSuspects(findings);
        findings.spans.addAll(revert.repetitions());
        boolean isHidden = findings.alreadyHidden() == findings.records() + findings.aborted()
                && revert.repetitions().isEmpty();
        if (revert.isEmpty() && (findings.counts.isEmpty() || (isHidden && kind == Kind.RETRACT))) {
            throw unchanged(scope, findings);
        }
        warnOfUnfound();
        if (!hides) {
            findings.warnings.add("the selected records stay visible until compaction; to hide them, run 'tidemark"
                    + " features upgrade', and then this command again");
        } else if (!isHidden) {
            requireFit(findings, isLatest);
            chooseRows(listed, reason, isLatest);
            copies = LaggingCopies.recorded(target.admin);
            findings.others.addAll(LaggingCopies.mirrors(copies, names));
        }
    }

    private List<TopicDescription> compactedTopics(Kind kind) {
        List<TopicDescription> chosen = target.topics().stream()
                .filter(topic -> names.containsKey(topic.getTopicId()))
                .sorted(Comparator.comparing(TopicDescription::getName))
                .toList();
        if (chosen.size() < names.size()) {
            throw new RepairException("a topic was deleted while the command ran, so nothing was changed; repeat it");
        }
        List<TopicDescription> compacted = new ArrayList<>();
        for (TopicDescription topic : chosen) {
            TopicState state = topic.getStatus().getState();
            if (target.admin.describeConfigs(topic.getName()).stream()
                    .anyMatch(entry -> entry.getName().equals("cleanup.policy")
                            && entry.getValue().contains("compact"))) {
                if (state != TopicState.TOPIC_STATE_UNSPECIFIED) {
                    throw new RepairException("the state of topic " + topic.getName() + " is "
                            + TopicStates.label(state) + "; revert it where it is writable");
                }
                compacted.add(topic);
            } else if (kind == Kind.REVERT) {
                throw new RepairException(
                        "topic " + topic.getName() + " is not compacted; use 'tidemark topic retract'");
            }
        }
        return compacted;
    }

    private void warnOfUnfound() {
        ListedRecords listed = scope.selection().content().listed();
        long unfound = listed == null
                ? 0
                : listed.count()
                        - findings.records()
                        - findings.aborted()
                        - revert.skipped().count();
        if (unfound > 0) {
            findings.warnings.add(
                    unfound + " of the file's records are not selected: they are deleted, outside the other"
                            + " options, or of another cluster");
        }
    }

    private static Retraction trial(String id, ByteString topicId) {
        return Retraction.newBuilder()
                .setId(id)
                .setTopicId(topicId)
                .addSpans(RetractedSpan.newBuilder().setEndOffset(1))
                .build();
    }

    static RepairException unchanged(Scope scope, Findings findings) {
        return findings.counts.isEmpty()
                ? scope.nothingMatches(findings)
                : new RepairException("retraction " + Names.brief(findings.hiddenBy)
                        + " already hides every record that was found, so nothing was changed; "
                        + (findings.blocked.isEmpty()
                                ? "see 'tidemark topic retractions'"
                                : findings.doubts.get(0).getMessage()));
    }

    static void requireFit(Findings findings, boolean storesBitmaps) {
        if (!findings.spans.fit(storesBitmaps)) {
            throw new RepairException("the selection needs more than " + RetractedSpans.SPANS_MAX + " spans"
                    + (storesBitmaps ? " or " + (SpanBuilder.BITMAP_BYTES_MAX >> 20) + " MiB" : "")
                    + ", the limit of one retraction, so nothing was changed; select fewer topics or a shorter period at a time"
                    + (storesBitmaps ? "" : ", or run 'tidemark features upgrade'"));
        }
    }

    private void chooseRows(List<Retraction> listed, String reason, boolean storesBitmaps) {
        rows = findings.rows(scope.partitions(), id, reason, storesBitmaps);
        String trialId = id;
        List<Retraction> begun = changes().size() > 1 ? Changes.begun(listed, rows) : List.of();
        if (!begun.isEmpty()) {
            id = RetractedSpans.idOf(begun.get(0));
            rows = findings.rows(scope.partitions(), id, reason, storesBitmaps);
        }
        List<Retraction> others = new ArrayList<>(listed);
        others.removeAll(begun);
        if (!hasRoom(others) && rows.stream().allMatch(row -> row.getFormat() == 0)) {
            // These bitmaps only count the records.
            id = trialId;
            others = listed;
            rows = findings.rows(scope.partitions(), id, reason, false);
        }
        if (!hasRoom(others)) {
            throw new RepairException("nothing was changed, because " + RetractedSpans.NO_ROOM);
        } else if (storesBitmaps
                && rows.stream()
                        .flatMap(row -> row.getSpansList().stream())
                        .anyMatch(span ->
                                span.hasProducerId() && span.getOffsets().isEmpty())) {
            findings.warnings.add("there is no room for the offsets of these records, so lag will still count them");
        }
    }

    /** The cluster checks each change only by itself. */
    private boolean hasRoom(List<Retraction> others) {
        return bytes(others) + bytes(rows) + (long) STORED_ROW_BYTES * rows.size() <= RetractedSpans.CLUSTER_MAX_BYTES
                && spans(others) + spans(rows) <= RetractedSpans.CLUSTER_SPANS_MAX;
    }

    private static long spans(List<Retraction> rows) {
        return rows.stream().mapToLong(Retraction::getSpansCount).sum();
    }

    private static long bytes(List<Retraction> rows) {
        return rows.stream().mapToLong(Retraction::getSerializedSize).sum();
    }

    /** One, which is atomic, unless the rows exceed a request. */
    private List<List<Retraction>> changes() {
        boolean fit = rows.size() <= RetractedSpans.TOPICS_MAX
                && bytes(rows) + (long) ROW_OVERHEAD_BYTES * rows.size() < RetractedSpans.REQUEST_MAX_BYTES;
        return fit && !rows.isEmpty() ? List.of(rows) : RetractionParts.batches(rows);
    }

    /** The id that the retraction gets; empty if there is nothing more to hide. */
    public Optional<String> id() {
        return rows.isEmpty() ? Optional.empty() : Optional.of(id);
    }

    /** Whether one of the topics is compacted. */
    public boolean hasCompacted() {
        return hasCompacted;
    }

    /** The keys of the compacted topics. */
    public RevertPlan revert() {
        return revert;
    }

    /** What the selection matches. */
    public Findings findings() {
        return findings;
    }

    /** Why the plan cannot be applied without further consent. */
    public Optional<String> refusal() {
        return scope.splitTransactions(findings).or(revert::refusal);
    }

    /** Throws if the plan is refused, here or by the cluster. */
    public void validate() {
        refusal().ifPresent(refusal -> {
            throw new RepairException(refusal);
        });
        changes().forEach(change -> target.retractions.validate(RETRACT, change));
    }

    /**
     * Hides the records, which also keeps them from replacing the earlier values in a compaction, and then appends those.
     *
     * @param producers creates an idempotent producer
     */
    public Applied apply(Supplier<Producer> producers) {
        validate();
        List<Integer> fenced = List.of();
        List<List<Retraction>> changes = changes();
        for (List<Retraction> change : changes) {
            fenced = Changes.apply(target.retractions, RETRACT, change, changes.size() == 1 && revert.isEmpty());
        }
        List<PlanWarning> lagging = new ArrayList<>(LaggingCopies.brokers(fenced));
        lagging.addAll(LaggingCopies.nextBackups(
                copies,
                rows.stream()
                        .collect(Collectors.toMap(
                                Retraction::getTopicId,
                                row -> names.getOrDefault(row.getTopicId(), ""),
                                (first, same) -> first))));
        return new Applied(lagging, revert.apply(producers));
    }

    @Override
    public void close() {
        revert.close();
    }
}
