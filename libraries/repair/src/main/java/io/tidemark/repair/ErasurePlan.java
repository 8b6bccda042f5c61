// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import com.google.protobuf.ByteString;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.repository.Prune;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.source.ClusterSource;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.ErasedCopy;
import io.tidemark.v1.ErasureSearch;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicListing;
import io.tidemark.v1.TopicState;
import io.tidemark.wire.ErasedCopies;
import io.tidemark.wire.ReservedNames;
import io.tidemark.wire.RetractedSpans;
import io.tidemark.wire.RetractionParts;
import io.tidemark.wire.TopicStates;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An erasure whose records have been found. Nothing changes before {@link #apply}. */
public final class ErasurePlan {
    /** Ends the id of the rows for an erasure's dead letters. */
    static final String LETTERS = "-letters";

    private static final int ID_CHARS = 12;
    private static final int REPORTS_MAX = 500;
    private static final String DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name";
    private static final RetractionChange RETRACT = RetractionChange.RETRACTION_CHANGE_RETRACT;

    private final String id = UUID.randomUUID().toString().replace("-", "").substring(0, ID_CHARS);
    /** The id that the listing shows: this plan's own, or that of the erasure which it repeats. */
    private final String erasureId;

    private final RepairTarget target;
    private final String reason;
    private final @Nullable Repository repository;
    private final List<TopicDescription> topics;
    /** Empty for all. */
    private final Set<Integer> partitionNumbers;

    private final Scope scope;
    private final Set<String> letterTopics;
    private final Findings findings;
    private final List<Retraction> rows;
    private final long backupRecords;
    private final List<String> unsearched = new ArrayList<>();
    /** Null unless the plan had to search them, which it does only if it erases no record. */
    private final @Nullable List<Retraction> knownLetters;

    /**
     * What an erasure has done.
     *
     * @param id null if the cluster had none of the records
     * @param fenced the brokers that may still deliver them
     * @param obstacles what keeps bytes in the repository
     */
    public record Applied(
            @Nullable String id, long deadLetters, long backupRecords, List<Integer> fenced, List<String> obstacles) {}

    /**
     * Reads the selected records, in the topics and their other copies in this cluster and in the repository.
     *
     * @param repeated the id of an earlier erasure with the same selection, or null
     * @throws RepairException if the erasure would change nothing, exceed a limit, or miss records
     */
    public ErasurePlan(
            RepairTarget target,
            Scope named,
            String reason,
            @Nullable Repository repository,
            @Nullable String repeated) {
        this.erasureId = repeated == null ? id : repeated;
        this.target = target;
        this.reason = reason;
        this.repository = repository;
        this.topics = target.topics();
        requireDiscreet(named.selection().content());
        if (repository != null) {
            repository.requireCluster(target.admin.describeCluster().getClusterId());
        }
        boolean isOnePartition =
                named.partitions().size() == 1 && chosen(named).get(0).getPartitionsCount() > 1;
        this.partitionNumbers =
                isOnePartition ? Set.of(named.partitions().get(0).partition()) : Set.of();
        this.scope = withRelated(named);
        if (repeated == null) {
            // The search can take long, so a refusal of the topics or the user comes first.
            target.retractions.validate(
                    RETRACT,
                    scope.topicIds().stream().map(topicId -> empty(topicId, id)).toList());
        } else if (erasures().stream().map(RetractedSpans::idOf).noneMatch(repeated::equals)) {
            throw new RepairException(
                    "these topics have no erasure " + repeated + "; 'tidemark topic erasures' lists them");
        }
        this.letterTopics = letterTopics();
        this.findings = search(scope);
        requireReverted();
        this.backupRecords = repository == null ? 0 : Prune.countErased(repository, selector(List.of()));
        // A row makes every copy confirm again, which the search of one more repository must not.
        boolean needsRows = !findings.counts.isEmpty()
                || (repeated == null ? backupRecords > 0 || !findings.unseen.isEmpty() : repository == null);
        this.knownLetters = needsRows ? null : deadLetters();
        boolean hasLetters = knownLetters != null && count(knownLetters) > 0;
        if (!needsRows && !hasLetters && erasures().isEmpty()) {
            throw scope.nothingMatches(findings);
        } else if (findings.counts.isEmpty() && backupRecords == 0 && repeated == null) {
            findings.warnings.add(
                    "found no records " + scope.selection().describe()
                            + ", so check the selection; the erasure removes only dead letters, and the bytes of deleted records");
        }
        this.rows = needsRows || hasLetters
                ? withSearches(rows(scope, findings, id), scope.topicIds(), findings, id)
                : List.of();
        noteOtherCopies();
    }

    static boolean namesOffsets(Selection selection) {
        return selection.content().listed() != null
                || (!selection.isByTime() && selection.endOffset() != Long.MAX_VALUE);
    }

    private void requireDiscreet(Content content) {
        Stream.concat(
                        content.keys().stream(),
                        content.headers().values().stream().flatMap(Set::stream))
                .map(ByteBuffer::duplicate)
                .map(bytes -> StandardCharsets.UTF_8.decode(bytes).toString())
                .filter(text -> !text.isEmpty() && reason.contains(text))
                .findAny()
                .ifPresent(text -> {
                    throw new RepairException("--reason has a key or value that selects the records, and would keep it"
                            + " in the metadata and the audit log; name a ticket instead");
                });
    }

    private List<TopicDescription> chosen(Scope of) {
        Set<ByteString> ids = of.topicIds();
        return topics.stream().filter(topic -> ids.contains(topic.getTopicId())).toList();
    }

    private Scope withRelated(Scope named) {
        List<TransferPartition> partitions = new ArrayList<>(named.partitions());
        for (TopicDescription topic : RelatedTopics.of(topics, named.topicIds())) {
            if (namesOffsets(named.selection())
                    || TopicStates.isCopy(topic.getStatus().getState())) {
                unsearched.add(
                        "topic " + topic.getName() + " is a copy that may have the records; erase them there too");
            } else {
                LogScanner.partitionsOf(topic).stream()
                        .filter(each -> partitionNumbers.isEmpty() || partitionNumbers.contains(each.partition()))
                        .forEach(partitions::add);
            }
        }
        return new Scope(partitions, named.selection(), true);
    }

    private Retraction empty(ByteString topicId, String rowId) {
        return Retraction.newBuilder()
                .setId(rowId)
                .setPartOf(rowId.equals(erasureId) ? "" : erasureId)
                .setTopicId(topicId)
                .setErased(true)
                .setFormat(RetractedSpans.FORMAT)
                .setReason(reason)
                .build();
    }

    private Findings search(Scope wanted) {
        target.scanner.readsAborted = wanted.selection().content().readsRecords();
        Findings found = target.survey(wanted, HiddenRecords.byPartition(target.retractions.list(List.of())), Set.of());
        target.scanner.readsAborted = false;
        if (!found.isComplete()) {
            throw new RepairException("the search may have missed records, so it has erased none of them: "
                    + Scope.sentences(Stream.concat(found.doubts.stream(), found.others.stream())
                            .filter(warning -> !warning.getCode().equals("SELECTION_LACKS_COMMIT_TIMES"))
                            .toList()));
        }
        RetractionPlan.requireFit(found, true);
        return found;
    }

    /** Whether it has every record with some keys or headers, whenever and wherever it was written. */
    static boolean isByContentAlone(Selection selection) {
        return selection.content().readsRecords()
                && selection.producerIds().isEmpty()
                && !selection.isByTime()
                && !namesOffsets(selection);
    }

    private boolean selectsWholeKeys() {
        return isByContentAlone(scope.selection())
                && scope.selection().content().headers().isEmpty();
    }

    /** Replicas compact independently, so they could disagree on the value that an erased one leaves to its key. */
    private void requireReverted() {
        if (selectsWholeKeys()) {
            return;
        }
        Set<String> visible = findings.counts.values().stream()
                .filter(counts -> counts.alreadyHidden() < counts.records())
                .map(PartitionTally.Counts::topic)
                .collect(Collectors.toCollection(TreeSet::new));
        for (TopicDescription topic : chosen(scope)) {
            if (visible.contains(topic.getName())
                    && topic.getStatus().getState() == TopicState.TOPIC_STATE_UNSPECIFIED
                    && isCompacted(topic)) {
                throw new RepairException(
                        "topic " + topic.getName() + " is compacted, so nothing was changed; erase whole"
                                + " keys with --key alone, or first run 'tidemark topic retract' with this selection, which gives"
                                + " each key its last good value");
            }
        }
    }

    private boolean isCompacted(TopicDescription topic) {
        return target.admin.describeConfigs(topic.getName()).stream()
                .anyMatch(entry -> entry.getName().equals("cleanup.policy")
                        && entry.getValue().contains("compact"));
    }

    private List<Retraction> rows(Scope of, Findings found, String rowId) {
        return found.counts.isEmpty()
                ? List.of()
                : found.rows(of.partitions(), rowId, reason, true).stream()
                        .map(row -> row.toBuilder()
                                .setErased(true)
                                .setWholeKeys(selectsWholeKeys())
                                .setFormat(RetractedSpans.FORMAT)
                                .setPartOf(row.getId().equals(erasureId) ? "" : erasureId)
                                .build())
                        .toList();
    }

    /**
     * Gives each topic's first row what the search has not seen. A topic without a match may still have the records on its disks below its
     * log start, or in another copy, so it gets a row without spans.
     */
    private List<Retraction> withSearches(
            List<Retraction> found, Set<ByteString> topicIds, Findings searched, String rowId) {
        Map<ByteString, List<Retraction>> byTopic =
                found.stream().collect(Collectors.groupingBy(Retraction::getTopicId));
        List<Retraction> all = new ArrayList<>();
        for (TopicDescription topic : topics) {
            ByteString topicId = topic.getTopicId();
            if (topicIds.contains(topicId) || byTopic.containsKey(topicId)) {
                List<Retraction> own = byTopic.getOrDefault(topicId, List.of(empty(topicId, rowId)));
                Retraction first = own.get(0);
                all.add(first.toBuilder()
                        // This search replaces the one that it repeats, whose keys a lagging replica may still need.
                        .setWholeKeys(first.getWholeKeys() || (!erasureId.equals(id) && selectsWholeKeys()))
                        .setSearch(ErasureSearch.newBuilder()
                                .addAllPartitions(searched.unseen.getOrDefault(topicId, List.of()))
                                .addAllOriginIds(RelatedTopics.lineage(topic).stream()
                                        .filter(other -> !other.equals(topicId))
                                        .toList()))
                        .build());
                all.addAll(own.subList(1, own.size()));
            }
        }
        return all;
    }

    private static long count(List<Retraction> rows) {
        return rows.stream().mapToLong(Retraction::getRecordCount).sum();
    }

    /** Those that the cluster has for the topics. A command that is repeated finishes what they have left. */
    private List<Retraction> erasures() {
        return target.retractions.list(scope.topicIds()).stream()
                .filter(Retraction::getErased)
                .toList();
    }

    private BackupSelector selector(List<Retraction> known) {
        Set<ByteString> lineage = chosen(scope).stream()
                .flatMap(topic -> RelatedTopics.lineage(topic).stream())
                .collect(Collectors.toSet());
        return new BackupSelector(
                scope, known, lineage, partitionNumbers, letterTopics, new DeadLetterSearch(erasures(), scope));
    }

    private void noteOtherCopies() {
        Set<String> names =
                scope.partitions().stream().map(TransferPartition::topic).collect(Collectors.toSet());
        for (TopicListing deleted : target.admin.listDeletedTopics()) {
            if (RelatedTopics.isFormer(deleted.getName(), names)) {
                unsearched.add("the deleted topic " + deleted.getName()
                        + " may have the records until its purge; purge it, or undelete it and erase them there");
            }
        }
        Set<ByteString> ids = scope.topicIds();
        if (repository == null
                && !namesOffsets(scope.selection())
                && LaggingCopies.recorded(target.admin).getStatusesList().stream()
                        .anyMatch(status -> ids.contains(status.getTopicId()) && status.getRestorableUntilMs() > 0)) {
            unsearched.add("a backup may have matching records that the cluster has deleted; repeat the command with"
                    + " --repo for each repository, and with --repeat and the erasure's id");
        }
    }

    private static String copyName(Repository repository) {
        return ErasedCopies.backup(ClusterSource.locationId(repository.location()));
    }

    /** What the selection matches in the cluster. */
    public Findings findings() {
        return findings;
    }

    /** What it matches in the repository, with the records of earlier erasures that are still there. */
    public long backupRecords() {
        return backupRecords;
    }

    /** The copies that may have matching records, but were not searched. */
    public List<String> unsearched() {
        return unsearched;
    }

    /** Throws if the cluster would refuse the plan. */
    public void validate() {
        RetractionParts.batches(rows).forEach(change -> target.retractions.validate(RETRACT, change));
    }

    /** Erases the records, then their dead letters, and then rewrites the repository. */
    public Applied apply() {
        validate();
        List<Integer> fenced = store(rows);
        List<Retraction> letters = knownLetters == null ? deadLetters() : knownLetters;
        letters = rows.isEmpty() && count(letters) == 0 ? List.of() : letters;
        store(letters);
        long lettersErased = count(letters);
        String stored = rows.isEmpty() && erasureId.equals(id) ? null : erasureId;
        if (repository == null) {
            return new Applied(stored, lettersErased, 0, fenced, List.of());
        }
        List<Retraction> all = target.retractions.list(List.of()).stream()
                .filter(Retraction::getErased)
                .toList();
        Prune.Outcome outcome =
                Prune.run(repository, 0, Duration.ZERO, false, selector(all).of(stored == null ? "" : stored));
        confirm(target.admin, repository, outcome);
        return new Applied(stored, lettersErased, outcome.records(), fenced, obstacles(outcome));
    }

    private static List<String> obstacles(Prune.Outcome outcome) {
        Prune.Result result = outcome.result();
        boolean keepsBytes = result.refusedObjects() + result.unreadablePacks() + result.versionedBytes() > 0;
        List<String> reasons = outcome.erased().values().stream()
                .map(Prune.Erased::reason)
                .filter(text -> !text.isEmpty())
                .distinct()
                .toList();
        return reasons.isEmpty() && keepsBytes ? List.of("the store keeps some of the replaced objects") : reasons;
    }

    private List<Integer> store(List<Retraction> erased) {
        List<Integer> fenced = List.of();
        List<List<Retraction>> changes = RetractionParts.batches(erased);
        for (List<Retraction> change : changes) {
            fenced = Changes.apply(target.retractions, RETRACT, change, changes.size() == 1);
        }
        return fenced;
    }

    /** The default ones of the topics, and all that groups name. */
    private Set<String> letterTopics() {
        Set<String> names = new TreeSet<>();
        try (var groups = target.groups.get()) {
            groups.listGroupConfigs()
                    .getGroupsList()
                    .forEach(group -> names.add(group.getConfigsOrDefault(DEAD_LETTER_TOPIC, "")));
        }
        chosen(scope).forEach(topic -> names.add(topic.getName() + ReservedNames.DEAD_LETTER_SUFFIX));
        return names;
    }

    /** No new letter gets a copy of an erased record, so the search follows the erasure. */
    private List<Retraction> deadLetters() {
        List<TransferPartition> partitions = topics.stream()
                .filter(topic -> letterTopics.contains(topic.getName()))
                .flatMap(topic -> LogScanner.partitionsOf(topic).stream())
                .toList();
        Findings searched = new Findings();
        ListedRecords letters =
                new DeadLetterSearch(erasures(), scope).run(target.scanner, partitions, searched::addUnseen);
        Scope wanted =
                new Scope(partitions, Selection.ofAll(Set.of()).with(new Content(Set.of(), Map.of(), letters)), true);
        Set<ByteString> trimmed = topics.stream()
                .filter(topic -> !TopicStates.isCopy(topic.getStatus().getState()))
                .map(TopicDescription::getTopicId)
                .filter(searched.unseen::containsKey)
                .collect(Collectors.toSet());
        return withSearches(
                letters.count() == 0 ? List.of() : rows(wanted, search(wanted), id + LETTERS),
                trimmed,
                searched,
                id + LETTERS);
    }

    /** Tells the cluster which erasures a prune has carried out. */
    public static void confirm(Admin admin, Repository repository, Prune.Outcome outcome) {
        String name = copyName(repository);
        List<BackupStatus> reports = outcome.erased().entrySet().stream()
                .map(topic -> BackupStatus.newBuilder()
                        .setTopicId(TopicIds.bytes(topic.getKey()))
                        .addCopies(ErasedCopy.newBuilder()
                                .setName(name)
                                .setErasedUntilMs(topic.getValue().untilMs())
                                .setReason(topic.getValue().reason()))
                        .build())
                .toList();
        record(admin, reports);
    }

    /** Records any number of reports. */
    public static void record(Admin admin, List<BackupStatus> reports) {
        for (int from = 0; from < reports.size(); from += REPORTS_MAX) {
            admin.recordBackups(reports.subList(from, Math.min(reports.size(), from + REPORTS_MAX)));
        }
    }
}
