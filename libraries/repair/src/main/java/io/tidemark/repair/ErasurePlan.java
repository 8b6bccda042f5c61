// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import com.google.protobuf.ByteString;
import io.tidemark.backup.repository.Prune;
import io.tidemark.backup.repository.Repository;
import io.tidemark.client.admin.ErasureProof;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.v1.ErasureSearch;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import io.tidemark.v1.SearchedPartition;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicState;
import io.tidemark.wire.RelatedTopics;
import io.tidemark.wire.RetractedSpans;
import io.tidemark.wire.RetractionParts;
import io.tidemark.wire.TopicStates;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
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
    private static final int ID_CHARS = 12;
    private static final String DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name";
    private static final RetractionChange RETRACT = RetractionChange.RETRACTION_CHANGE_RETRACT;

    private final String id = UUID.randomUUID().toString().replace("-", "").substring(0, ID_CHARS);
    /** The id that the listing shows: this plan's own, or that of the erasure which it repeats. */
    private final String erasureId;

    private final @Nullable ErasureId repeated;
    /** The topics that have that erasure already. */
    private final Set<ByteString> erasedIn;

    private final RepairTarget target;
    private final String reason;
    private final @Nullable Repository repository;
    private final List<TopicDescription> topics;
    /** The deleted and the purged ones. */
    private final List<TopicDescription> formerTopics;
    /** Empty for all. */
    private final Set<Integer> partitionNumbers;

    private final Scope scope;
    private final TopicNames names;
    private final Set<String> groupTopics;
    private final Findings findings;
    private final List<Retraction> rows;
    private final long backupRecords;
    private final List<String> unsearched = new ArrayList<>();
    private final List<Retraction> letters;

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
     * @param repeat the {@link #repetition} of an earlier erasure with the same selection, or null
     * @param formerNames for names in dead letters, whether these topics had them
     * @throws RepairException if the erasure would change nothing, exceed a limit, or miss records
     */
    public ErasurePlan(
            RepairTarget target,
            Scope named,
            String reason,
            @Nullable Repository repository,
            @Nullable String repeat,
            Map<String, Boolean> formerNames) {
        this.repeated = repeat == null ? null : ErasureId.parse(repeat);
        this.erasureId = repeated == null ? id : repeated.id();
        boolean isUnchecked = repeated != null && repeated.isUnchecked();
        this.target = target;
        this.reason = isUnchecked ? "(unchecked selection) " + reason : reason;
        this.repository = repository;
        this.topics = target.topics();
        this.formerTopics = Stream.concat(
                        RelatedTopics.describe(target.admin.listDeletedTopics()).stream(),
                        LaggingCopies.recorded(target.admin).getPurgedCopiesList().stream()
                                .map(RelatedTopics::describe))
                .toList();
        requireDiscreet(named.selection().content(), reason);
        if (repository != null) {
            repository.requireCluster(target.admin.describeCluster().getClusterId());
        }
        boolean isOnePartition =
                named.partitions().size() == 1 && chosen(named).get(0).getPartitionsCount() > 1;
        this.partitionNumbers =
                isOnePartition ? Set.of(named.partitions().get(0).partition()) : Set.of();
        List<Retraction> earlier = repeated == null ? List.of() : repeated.rows(target.admin);
        this.erasedIn = earlier.stream().map(Retraction::getTopicId).collect(Collectors.toSet());
        EarlierSearches searches = new EarlierSearches(
                erasureId, earlier, earlier.isEmpty() ? List.of() : target.retractions.list(erasedIn));
        this.scope = withRelated(named, searches.cutoff(topics));
        // The search can take long, so a refusal of the topics or the user comes first.
        requireAllowed(earlier);
        this.names = new TopicNames(topics, target.admin.listTopicLifetimes(0).getTopicsList(), formerNames);
        this.groupTopics = groupTopics();
        this.findings = search(scope);
        requireReverted();
        List<Retraction> found = rows(scope, findings, id);
        DeadLetterSearch letterSearch = letterSearch(found);
        letterSearch.requireSearchable(target.admin.listDeletedTopics());
        this.backupRecords = repository == null ? 0 : Prune.countErased(repository, selector(List.of(), letterSearch));
        List<Retraction> foundLetters = deadLetters(letterSearch, id + ErasureProof.LETTERS);
        letterSearch.requireKnownOrigins();
        // A row makes every copy confirm again, which the search of one more repository must not.
        boolean needsRows = !findings.counts.isEmpty()
                || isUnchecked
                || (repeated == null
                        ? backupRecords > 0 || !findings.unseen.isEmpty()
                        : repository == null
                                || !erasedIn.containsAll(scope.topicIds())
                                || searches.sawLessThan(findings, chosen(scope)));
        boolean hasLetters = count(foundLetters) > 0;
        if (!needsRows && !hasLetters && erasures().isEmpty()) {
            throw scope.nothingMatches(findings);
        } else if (findings.counts.isEmpty() && backupRecords == 0 && repeated == null) {
            findings.warnings.add(
                    "found no records " + scope.selection().describe()
                            + ", so check the selection; the erasure removes only dead letters, and the bytes of deleted records");
        }
        this.rows = needsRows || hasLetters ? withSearches(found, scope.topicIds(), findings, id) : List.of();
        this.letters = rows.isEmpty() ? List.of() : foundLetters;
        noteOtherCopies();
    }

    private void requireAllowed(List<Retraction> earlier) {
        if (repeated == null) {
            target.retractions.validate(
                    RETRACT,
                    scope.topicIds().stream().map(topicId -> empty(topicId, id)).toList());
        } else {
            repeated.requireTopics(earlier, topics, chosen(scope), repository != null);
            repeated.requireSelection(scope.selection(), partitionNumbers);
        }
    }

    /** What a search of another copy must be given. It has a digest of the selection, so it must not be stored in a cluster. */
    public String repetition() {
        return (repeated == null ? ErasureId.of(id, scope.selection(), partitionNumbers) : repeated).toString();
    }

    static boolean namesOffsets(Selection selection) {
        return selection.content().listed() != null
                || (!selection.isByTime() && selection.endOffset() != Long.MAX_VALUE);
    }

    private static void requireDiscreet(Content content, String reason) {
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

    private Scope withRelated(Scope named, Cutoff cutoff) {
        List<TransferPartition> partitions = new ArrayList<>(named.partitions());
        RelatedTopics related = new RelatedTopics(topics);
        List<ByteString> links = chosen(named).stream()
                .flatMap(topic -> related.linksOf(topic, formerTopics).stream())
                .toList();
        for (TopicDescription topic : related.of(named.topicIds(), links)) {
            if (!namesOffsets(named.selection())
                    && !TopicStates.isCopy(topic.getStatus().getState())) {
                LogScanner.partitionsOf(topic).stream()
                        .filter(each -> partitionNumbers.isEmpty() || partitionNumbers.contains(each.partition()))
                        .forEach(partitions::add);
            } else if (!erasedIn.contains(topic.getTopicId())) {
                unsearched.add("topic " + topic.getName() + " " + ErasureProof.unsearched(topic, erasureId));
            }
        }
        return new Scope(partitions, named.selection().until(cutoff), true);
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
            String remedy = visible.contains(topic.getName()) ? remedy(topic) : null;
            if (remedy != null) {
                throw new RepairException("topic " + topic.getName() + " is compacted, or was, so nothing was changed;"
                        + " erase whole keys with --key alone, or first " + remedy
                        + "run 'tidemark topic retract' on it with"
                        + " this selection, which gives each key its last good value");
            }
        }
    }

    /** What must precede the retraction; null if no copy can have an older value that nothing replaces. */
    private @Nullable String remedy(TopicDescription topic) {
        List<SearchedPartition> logs = findings.unseen.getOrDefault(topic.getTopicId(), List.of());
        if (!isCompacted(topic)) {
            return logs.stream().anyMatch(SearchedPartition::getWasCleaned) ? "set cleanup.policy=compact and " : null;
        } else if (topic.getStatus().getState() == TopicState.TOPIC_STATE_UNSPECIFIED) {
            return "";
        }
        return logs.stream().anyMatch(log -> log.getCompactedEndOffset() > 0) ? "make it writable and " : null;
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
        RelatedTopics related = new RelatedTopics(topics);
        for (TopicDescription topic : topics) {
            ByteString topicId = topic.getTopicId();
            if (topicIds.contains(topicId) || byTopic.containsKey(topicId)) {
                List<Retraction> own = byTopic.getOrDefault(topicId, List.of(empty(topicId, rowId)));
                Retraction first = own.get(0);
                all.add(first.toBuilder()
                        // This search replaces the one that it repeats, whose keys a lagging replica may still need.
                        .setWholeKeys(first.getWholeKeys() || (!erasureId.equals(id) && selectsWholeKeys()))
                        .setSearch(ErasureSearch.newBuilder()
                                .addAllPartitions(searched.logsOf(topicId, topic.getName()))
                                .addAllOriginIds(Stream.concat(
                                                RelatedTopics.lineage(topic).stream(),
                                                related.linksOf(topic, formerTopics).stream())
                                        .filter(other -> !other.equals(topicId))
                                        .distinct()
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

    private BackupSelector selector(List<Retraction> known, DeadLetterSearch letterSearch) {
        Set<ByteString> lineage = Stream.concat(
                        chosen(scope).stream().flatMap(topic -> RelatedTopics.lineage(topic).stream()),
                        RelatedTopics.deleted(formerTopics, chosen(scope)).stream()
                                .map(TopicDescription::getTopicId))
                .collect(Collectors.toSet());
        return new BackupSelector(scope, chosen(scope), known, lineage, partitionNumbers, letterSearch);
    }

    private DeadLetterSearch letterSearch(List<Retraction> planned) {
        return new DeadLetterSearch(
                Stream.concat(erasures().stream(), planned.stream()).toList(), scope, names, groupTopics);
    }

    private void noteOtherCopies() {
        for (TopicDescription deleted :
                RelatedTopics.deleted(RelatedTopics.describe(target.admin.listDeletedTopics()), chosen(scope))) {
            unsearched.add("the deleted topic " + deleted.getName() + " " + ErasureProof.DELETED);
        }
        Set<ByteString> ids = scope.topicIds();
        if (repository == null
                && !namesOffsets(scope.selection())
                && LaggingCopies.recorded(target.admin).getStatusesList().stream()
                        .anyMatch(status -> ids.contains(status.getTopicId()) && status.getRestorableUntilMs() > 0)) {
            unsearched.add("a backup may have matching records that the cluster has deleted; repeat the command with"
                    + " --repo for each repository, and with --repeat");
        }
    }

    /** What it erases, which for a repetition ends at the first erasure. */
    public Selection selection() {
        return scope.selection();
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
        Stream.of(rows, letters)
                .flatMap(each -> RetractionParts.batches(each).stream())
                .forEach(change -> target.retractions.validate(RETRACT, change));
    }

    /** Erases the records, then their dead letters, and then rewrites the repository. */
    public Applied apply() {
        validate();
        List<Integer> fenced = store(rows);
        store(letters);
        // No new letter gets a copy of an erased record, but some may have been written since the plan.
        List<Retraction> late = findings.counts.isEmpty()
                ? List.of()
                : deadLetters(letterSearch(List.of()), id + ErasureProof.LETTERS + "-late");
        store(count(late) == 0 ? List.of() : late);
        long lettersErased = count(letters) + count(late);
        String stored = rows.isEmpty() && erasureId.equals(id) ? null : erasureId;
        if (repository == null) {
            return new Applied(stored, lettersErased, 0, fenced, List.of());
        }
        List<Retraction> all = target.retractions.list(List.of()).stream()
                .filter(Retraction::getErased)
                .toList();
        Prune.Outcome outcome = Prune.run(
                repository,
                0,
                Duration.ZERO,
                false,
                selector(all, letterSearch(List.of())).of(stored == null ? "" : stored));
        return new Applied(
                stored,
                lettersErased,
                outcome.records(),
                fenced,
                obstacles(ErasureReports.confirm(target.admin, repository, outcome)));
    }

    private static List<String> obstacles(Prune.Outcome outcome) {
        Prune.Result result = outcome.result();
        List<String> reasons = Stream.concat(
                        outcome.erased().values().stream().map(Prune.Erased::reason), Stream.of(outcome.obstacle()))
                .filter(text -> !text.isEmpty())
                .distinct()
                .toList();
        return reasons.isEmpty() && result.refusedObjects() + result.versionedBytes() > 0
                ? List.of("the store keeps some of the replaced objects")
                : reasons;
    }

    private List<Integer> store(List<Retraction> erased) {
        List<Integer> fenced = List.of();
        List<List<Retraction>> changes = RetractionParts.batches(erased);
        for (List<Retraction> change : changes) {
            fenced = Changes.apply(target.retractions, RETRACT, change, changes.size() == 1);
        }
        return fenced;
    }

    private Set<String> groupTopics() {
        Set<String> named = new TreeSet<>();
        try (var groups = target.groups.get()) {
            groups.listGroupConfigs()
                    .getGroupsList()
                    .forEach(group -> named.add(group.getConfigsOrDefault(DEAD_LETTER_TOPIC, "")));
        }
        named.remove("");
        return named;
    }

    private List<Retraction> deadLetters(DeadLetterSearch letterSearch, String rowId) {
        List<TransferPartition> partitions = topics.stream()
                .filter(topic -> letterSearch.searches(topic.getTopicId(), topic.getName()))
                .flatMap(topic -> LogScanner.partitionsOf(topic).stream())
                .toList();
        Findings searched = new Findings();
        ListedRecords found = letterSearch.run(target.scanner, partitions, searched::addUnseen);
        Scope wanted =
                new Scope(partitions, Selection.ofAll(Set.of()).with(new Content(Set.of(), Map.of(), found)), true);
        Findings selected = found.count() == 0 ? new Findings() : search(wanted);
        searched.committedEnds.putAll(selected.committedEnds);
        List<Retraction> matching = rows(wanted, selected, rowId);
        Set<ByteString> affected = new HashSet<>(searched.unseen.keySet());
        matching.forEach(row -> affected.add(row.getTopicId()));
        // The proof requires the erasure in each of their copies.
        new RelatedTopics(topics).of(affected).forEach(copy -> affected.add(copy.getTopicId()));
        Set<ByteString> marked = chosen(wanted).stream()
                .filter(topic -> !TopicStates.isCopy(topic.getStatus().getState()))
                .map(TopicDescription::getTopicId)
                .filter(affected::contains)
                .collect(Collectors.toSet());
        return withSearches(matching, marked, searched, rowId);
    }
}
