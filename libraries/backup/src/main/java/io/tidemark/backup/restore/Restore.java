// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import com.google.protobuf.ByteString;
import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.catalog.ErasedSpans;
import io.tidemark.backup.catalog.Timeline;
import io.tidemark.backup.catalog.TopicHistory;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.plan.BackupContents;
import io.tidemark.backup.restore.plan.Destination;
import io.tidemark.backup.restore.plan.LogRange;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestoreOptions.Flag;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.backup.restore.plan.RestorePlanner;
import io.tidemark.backup.restore.plan.TargetState;
import io.tidemark.backup.restore.plan.TopicPlan;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.ListGroupConfigsResponse;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicOrigin;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import io.tidemark.warning.WarningCode;
import io.tidemark.warning.Warnings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Restores topics at their original offsets, with their groups' offsets.
 *
 * <pre>{@code
 * try (RestoreTarget target = RestoreTarget.connect(config)) {
 *     RestoreResult result = Restore.prepare(repository, target, RestoreOptions.defaults()).run();
 * }
 * }</pre>
 *
 * <p>Clients cannot use the new topics, and no existing topic changes, until everything is verified. After a failure,
 * prepare and run again with the same options to resume. Failures are {@link BackupException}, {@code StoreException} or
 * {@code TidemarkException}. Not thread-safe; interrupt the thread to stop it.
 */
public final class Restore {
    /** A replacement takes two of a request's 1,000 alterations. */
    private static final int TOPICS_PER_REQUEST = 500;
    /** A request may have 512 KiB. */
    private static final int REQUEST_BYTES = 500 << 10;

    /** With the longest metadata, a commit stays below the default batch limit. */
    private static final int OFFSETS_PER_COMMIT = 64;

    private final String sourceClusterId;
    private final BackupContents backup;
    private final RestoreTarget target;
    private final RestoreOptions options;
    private final RestorePlan plan;
    private final GroupRestore groups;
    private final List<PlanWarning> nextSteps;
    private final TierTakeover tier;
    private final MissingOffsets missing;
    private final RestoredGaps gaps;
    private final RestoredRetractions retractions;
    private final Map<UUID, ByteString> targetIds = new HashMap<>();
    private boolean started;

    private Restore(Repository repository, RestoreTarget target, RestoreOptions options) {
        this.sourceClusterId = repository.clusterId();
        RepositoryContents contents = new RepositoryContents(repository, options.timeMs());
        this.target = target;
        this.options = options;
        TargetState state = target.describe(!options.has(Flag.SKIP_GROUPS));
        this.groups = new GroupRestore(target);
        this.gaps = new RestoredGaps(state);
        RestorePlan planned = withGroupConfigs(repository, state, RestorePlanner.plan(contents, state, options));
        this.tier = new TierTakeover(target, state, planned, options.has(Flag.OLD_CLUSTER_STOPPED));
        if (options.has(Flag.FROM_TIER) && planned.problems().isEmpty()) {
            tier.plan(
                    planned,
                    contents.lastSelected(),
                    () -> target instanceof ClusterTarget cluster
                            ? OldCluster.whyItMayRun(
                                    repository, cluster.describeCluster(), options.has(Flag.OLD_CLUSTER_STOPPED))
                            : Optional.empty());
        }
        this.retractions = new RestoredRetractions(repository, contents, target, planned.timeMs(), tier::retractions);
        planned = retractions.complete(tier.complete(planned), state);
        List<PlanWarning> refusals = planned.refusals();
        if (refusals.isEmpty() && options.scratchPrefix().isEmpty() && target instanceof ClusterTarget cluster) {
            refusals = FencedNames.refusals(planned.pending(), cluster);
        }
        if (refusals.isEmpty() && !options.has(Flag.AGAIN)) {
            refusals = RepeatedRestore.refusals(planned.pending(), state, target);
        }
        this.backup = contents.lastSelected();
        this.missing = new MissingOffsets(planned, options, state.activeGroups());
        if (refusals.isEmpty()) {
            missing.find(backup, target);
        }
        List<String> deleted = options.scratchPrefix().isEmpty()
                ? DeletedOriginals.find(planned, contents.catalog(), state, isBackedUpCluster())
                : List.of();
        this.nextSteps = refusals.isEmpty() ? Standbys.steps(planned.pending(), deleted, state, target) : List.of();
        this.plan = new RestorePlan(
                planned.timeMs(),
                planned.topics(),
                missing.offsets(),
                refusals,
                Stream.of(
                                planned.findings(),
                                DeletedOriginals.warnings(deleted, planned.timeMs()),
                                missing.warnings(),
                                nextSteps)
                        .flatMap(List::stream)
                        .toList(),
                planned.shareStates(),
                planned.groupConfigs());
    }

    private boolean isBackedUpCluster() {
        return target instanceof ClusterTarget cluster
                && cluster.describeCluster().getClusterId().equals(sourceClusterId);
    }

    private RestorePlan withGroupConfigs(Repository repository, TargetState state, RestorePlan planned) {
        // A drill deletes its groups, and their configs would outlive them.
        boolean skipsConfigs =
                options.has(Flag.SKIP_GROUPS) || !options.scratchPrefix().isEmpty();
        boolean takesAllTopics = repository.catalog().topics().stream()
                .map(TopicHistory::name)
                .allMatch(name -> name.equals(TopicSettings.GROUP_OFFSETS) || options.selects(name));
        return groups.complete(
                planned,
                state,
                skipsConfigs || planned.pending().isEmpty()
                        ? ListGroupConfigsResponse.getDefaultInstance()
                        : repository.groupConfigsAt(options.timeMs().orElse(Long.MAX_VALUE)),
                takesAllTopics);
    }

    /** Plans a restore without changing anything. */
    public static Restore prepare(Repository repository, RestoreTarget target, RestoreOptions options) {
        return new Restore(repository, target, options);
    }

    /** What {@link #run()} will do, or the problems for which it will refuse. */
    public RestorePlan plan() {
        return plan;
    }

    /** The plan's warnings about what has to be done on other clusters after the restore. */
    public List<String> nextSteps() {
        return Warnings.messages(nextSteps);
    }

    /** By group id, the restored partitions that the group reads and in which it gets no offset. The plan's warnings name the first. */
    public SortedMap<String, SortedSet<TopicPartition>> groupsWithoutOffsets() {
        return missing.byGroup();
    }

    /** The approximate size of the records that {@link #run()} took over from tiered storage. Its result does not count them. */
    public long adoptedBytes() {
        return tier.bytes();
    }

    /** Carries out the plan. It can be called once. */
    public RestoreResult run() {
        return run(RestoreProgress.NONE);
    }

    /** Like {@link #run()}, and reports progress. */
    public RestoreResult run(RestoreProgress progress) {
        RestoreResult result = stage(progress);
        gaps.readReplacedEnds(plan.pending(), target);
        slices(plan.pending(), TOPICS_PER_REQUEST).forEach(this::publish);
        List<PlanWarning> errors = gaps.check(plan, target);
        return errors.isEmpty() ? result : new RestoreResult(planWith(errors), result.topics());
    }

    private RestorePlan planWith(List<PlanWarning> findings) {
        return new RestorePlan(
                plan.timeMs(),
                plan.topics(),
                plan.groups(),
                plan.refusals(),
                Stream.concat(plan.findings().stream(), findings.stream()).toList(),
                plan.shareStates(),
                plan.groupConfigs());
    }

    /** The offset gaps of many partitions may need several requests. */
    private void publish(List<TopicPlan> topics) {
        List<TopicAlteration> alterations =
                topics.stream().flatMap(this::publication).toList();
        if (topics.size() > 1
                && alterations.stream()
                                .mapToLong(TopicAlteration::getSerializedSize)
                                .sum()
                        > REQUEST_BYTES) {
            slices(topics, (topics.size() + 1) / 2).forEach(this::publish);
        } else {
            target.alterTopics(alterations);
        }
    }

    /** Does everything except opening the topics to clients. */
    RestoreResult stage(RestoreProgress progress) {
        if (!plan.problems().isEmpty()) {
            throw new BackupException(BackupException.Kind.REFUSED, plan.refusals(), null);
        }
        if (started) {
            throw new IllegalStateException("this restore has already run; prepare a new one to resume");
        }
        started = true;
        gaps.onStart(plan.pending(), target);
        List<PartitionCopy> copies = new ArrayList<>();
        plan.pending().forEach(topic -> copies.addAll(open(topic)));
        // The cluster accepts copied dead-letter configs only for a topic that is being restored.
        groups.configure(plan);
        LogTransfer transfer = new LogTransfer(target, copies, progress);
        transfer.importAll(backup);
        Map<Integer, RestoreResult.Partition> verified = transfer.verifyAll();

        SortedMap<String, List<RestoreResult.Partition>> topics = new TreeMap<>();
        Map<String, String> workingNames = new HashMap<>();
        for (TopicPlan topic : plan.pending()) {
            workingNames.put(topic.destination().name(), topic.destination().workingName());
            topics.put(
                    topic.destination().name(),
                    topic.partitions().stream()
                            .map(range -> Objects.requireNonNull(verified.get(range.timelineId())))
                            .toList());
        }
        for (Map.Entry<String, SortedMap<TopicPartition, OffsetAndMetadata>> group :
                plan.groups().entrySet()) {
            boolean isRestored = plan.shareStates().containsKey(group.getKey())
                    ? groups.commit(plan, group.getKey(), workingNames)
                    : commit(group.getKey(), group.getValue(), workingNames);
            if (!isRestored) {
                throw new BackupException(
                        BackupException.Kind.FENCED,
                        List.of(
                                WarningCode.GROUP_CHANGED.of(
                                        group.getKey(),
                                        "The offsets of group " + group.getKey()
                                                + " differ from those just restored. Stop whatever changes this group, then resume the restore.")),
                        null);
            }
        }
        retractions.installLatest(plan.pending(), targetIds);
        return new RestoreResult(plan, Collections.unmodifiableSortedMap(topics));
    }

    private List<PartitionCopy> open(TopicPlan topic) {
        Destination destination = topic.destination();
        UUID existing = destination.topicId();
        ByteString id = existing == null ? create(topic) : TopicIds.bytes(existing);
        targetIds.put(topic.sourceId(), id);
        List<PartitionCopy> copies = new ArrayList<>();
        List<Retraction> hidden = retractions.of(topic);
        for (LogRange range : topic.partitions()) {
            Timeline timeline = backup.catalog().timeline(range.timelineId()).orElseThrow();
            TransferPartition partition =
                    new TransferPartition(destination.workingName(), id, timeline.partition(), destination.owner());
            copies.add(new PartitionCopy(
                    partition, range, timeline.approximateEndOffset(), new ErasedSpans(timeline, hidden)));
        }
        // A resumed restore does not ask the tier again about what it has adopted.
        retractions.install(List.of(topic), targetIds);
        tier.adopt(topic, id, copies);
        gaps.onOpened(topic, copies);
        return copies;
    }

    private ByteString create(TopicPlan topic) {
        return target.createTopic(
                CreateTopicRequest.newBuilder()
                        .setName(topic.destination().workingName())
                        .setPartitionCount(topic.partitions().size())
                        .setReplicationFactor(topic.replicationFactor())
                        .putAllConfigs(topic.configs())
                        .build(),
                TopicStatus.newBuilder()
                        .setState(TopicState.TOPIC_STATE_RESTORING)
                        .setOwner(topic.destination().owner())
                        .setCleanupHeld(true)
                        .addOrigins(TopicOrigin.newBuilder()
                                .setClusterId(sourceClusterId)
                                .setTopicId(TopicIds.bytes(topic.sourceId()))
                                .setTopic(topic.sourceName()))
                        .build());
    }

    /** Offsets belong to the topic id, so they follow the topic to its final name. Returns whether they read back equal. */
    private boolean commit(
            String group, Map<TopicPartition, OffsetAndMetadata> planned, Map<String, String> workingNames) {
        List<Map.Entry<TopicPartition, OffsetAndMetadata>> offsets = new ArrayList<>();
        planned.forEach((partition, offset) -> offsets.add(Map.entry(
                new TopicPartition(Objects.requireNonNull(workingNames.get(partition.topic())), partition.partition()),
                offset)));
        for (List<Map.Entry<TopicPartition, OffsetAndMetadata>> slice : slices(offsets, OFFSETS_PER_COMMIT)) {
            target.commit(group, slice.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
        }
        return target.committed(group).entrySet().containsAll(offsets);
    }

    private Stream<TopicAlteration> publication(TopicPlan topic) {
        Destination destination = topic.destination();
        TopicAlteration opened = TopicAlteration.newBuilder()
                .setTopicId(Objects.requireNonNull(targetIds.get(topic.sourceId())))
                .setExpectedOwner(destination.owner())
                .setNewName(destination.name())
                .setState(topic.readOnly() ? TopicState.TOPIC_STATE_READ_ONLY : TopicState.TOPIC_STATE_WRITABLE)
                .setCleanupHeld(!options.has(Flag.RELEASE_HOLD))
                .addAllGaps(gaps.of(topic))
                .build();
        Destination.Replaced old = destination.replaced();
        if (old == null) {
            return Stream.of(opened);
        }
        TopicAlteration aside = TopicAlteration.newBuilder()
                .setTopicId(TopicIds.bytes(old.topicId()))
                .setExpectedOwner(old.owner())
                .setNewName(old.newName())
                .setState(TopicState.TOPIC_STATE_READ_ONLY)
                .setCleanupHeld(true)
                .build();
        return Stream.of(aside, opened);
    }

    static <T> List<List<T>> slices(List<T> all, int size) {
        return IntStream.iterate(0, from -> from < all.size(), from -> from + size)
                .mapToObj(from -> all.subList(from, Math.min(all.size(), from + size)))
                .toList();
    }
}
