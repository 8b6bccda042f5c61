// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_UPDATE_VERSION;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_DRAINING;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_CONFIG;
import static io.tidemark.v1.TopicState.TOPIC_STATE_MIRROR;

import com.google.protobuf.ByteString;
import io.tidemark.engine.request.admin.AdminBackend;
import io.tidemark.engine.request.admin.TopicStateRequests;
import io.tidemark.metadata.command.AddWithinShare;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.control.PartitionShares;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.mirror.source.InspectedSource;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.mirror.sync.ConfigSync;
import io.tidemark.mirror.sync.HoldSync;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.mirror.sync.LinkFilter;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.Omissions;
import io.tidemark.mirror.sync.Predecessors;
import io.tidemark.mirror.sync.RetractionSync;
import io.tidemark.mirror.sync.TieredCopies;
import io.tidemark.mirror.sync.TopicSync;
import io.tidemark.security.FairShare;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.MirrorProblemKind;
import io.tidemark.v1.MirrorReport;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicStatus;
import io.tidemark.wire.TopicAncestors;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Creates a link's mirror topics and updates their partition counts and configs. One thread at a time. */
final class TopicFollower {
    /** Configs take one request per topic, so a synchronization reads only this many, in rotation. */
    static final int CHUNK = 100;

    private final TargetCluster target;
    private final MirrorSource source;
    private final ExecutorService pool;
    private final RetractionFollower retractions;
    private final Map<String, List<MirrorProblem>> configProblems = new TreeMap<>();
    private final Map<String, List<String>> omittedConfigs = new TreeMap<>();
    private Set<MirrorProblem> confirmedLosses = Set.of();
    private int rotation;

    private record ReadConfigs(TopicSync.Pair pair, Map<String, String> effective, ConfigSync sync) {}

    TopicFollower(TargetCluster target, MirrorSource source, ExecutorService pool) {
        this.target = target;
        this.source = source;
        this.pool = pool;
        this.retractions = new RetractionFollower(target, source);
    }

    /** Applies the differences in topics, partitions and retractions, and returns the comparison afterwards. */
    TopicSync syncTopics(MirrorLink link, MirrorReport.Builder report) {
        // A topic may have been created while the filters were changed.
        List<TopicAlteration> dropped = new LinkFilter(link).dropped(target.image());
        if (!dropped.isEmpty()) {
            target.submit(Links.change(link).addAllTopics(dropped));
        }
        List<SourceTopic> topics = SourceListing.known(source, link);
        TopicSync sync = TopicSync.of(target.image(), link, topics);
        if (!confirmedLosses.containsAll(losses(sync))) {
            // A node that lags must not make a topic look deleted or recreated.
            topics = SourceListing.latest(source, link);
            sync = TopicSync.of(target.image(), link, topics);
        }
        List<TopicAlteration> discarded = sync.discardedCopies(target.image());
        if (!discarded.isEmpty()) {
            target.submit(Links.change(link).addAllTopics(discarded));
            sync = TopicSync.of(target.image(), link, topics);
        }
        confirmedLosses = losses(sync);
        KeptNames.changes(target.image(), link, topics).forEach(target::submit);
        // Problems beyond the limit are not stored, so the source would be asked about them every time.
        for (MirrorProblem problem : sync.problems()) {
            report.addProblems(
                    report.getProblemsCount() < LinkCoordinator.PROBLEMS_MAX ? dated(link, problem) : problem);
        }
        HoldSync.change(link, sync).ifPresent(change -> {
            target.submit(change);
            throw new LinkException(ERROR_CODE_INVALID_UPDATE_VERSION, "the mirror's holds have changed");
        });
        for (List<TopicAlteration> chunk :
                Tasks.chunks(sync.newlyChained(link, target.image().clusterId()), CHUNK)) {
            ClusterCommand command = new TopicStateCommands.ChangeLink(
                    Links.change(link).addAllTopics(chunk).build());
            apply(link, link.getSpec().getName(), command).ifPresent(report::addProblems);
        }
        List<Retraction> listed = retractions.list();
        addMissing(link, sync, retractions.retracted(listed), report);
        sync = sync.isComplete() ? sync : TopicSync.of(target.image(), link, topics);
        adoptForks(link, sync);
        adoptAncestors(link, sync);
        List<TopicImage> followed =
                sync.followed().stream().map(TopicSync.Pair::local).toList();
        List<MirrorProblem> differences = new ArrayList<>(retractions.follow(link, followed, listed));
        differences.addAll(retractions.followRetired(
                link,
                losses(sync).stream()
                        .flatMap(loss -> Stream.ofNullable(target.image().topic(loss.getSubject())))
                        .toList()));
        report.addAllProblems(differences);
        return new TopicSync(
                sync.missing(),
                sync.resumable(),
                sync.followed(),
                Stream.concat(sync.problems().stream(), differences.stream()).toList());
    }

    /** Creates and resumes copies, and adds partitions. The copy of a topic with retractions waits for those. */
    private void addMissing(MirrorLink link, TopicSync sync, Predicate<UUID> retracted, MirrorReport.Builder report) {

        for (TopicImage topic : sync.resumable()) {
            target.submit(Links.change(link)
                    .addTopics(TopicAlteration.newBuilder()
                            .setTopicId(Uuids.toBytes(topic.topicId()))
                            .setExpectedOwner(topic.status().getOwner())
                            .setState(TOPIC_STATE_MIRROR)
                            .setAwaitsRetractions(retracted.test(Uuids.of(RetractionSync.sourceId(topic))))
                            .addAllSourceForkEpochs(topic.status().getSourceForkEpochsList())
                            .addAllForkOffsets(topic.status().getForkOffsetsList())));
        }
        NamedReads reads = new NamedReads(source);
        sync.missing().forEach((name, topic) -> reads.configs(topic)
                .flatMap(effective -> add(
                        link,
                        name,
                        creation(link, name, topic, effective, retracted.test(topic.topicId())),
                        link.getSpec().getReplicationFactor() == 0
                                && predecessor(name, topic).isEmpty()))
                .map(refusal -> withPredecessor(refusal, topic))
                .ifPresent(report::addProblems));
        for (TopicSync.Pair pair : sync.followed()) {
            if (pair.lacksPartitions()) {
                add(
                                link,
                                pair.local().name(),
                                new ClusterCommand.AddPartitions(
                                        pair.local().topicId(), pair.source().partitions(), List.of()),
                                false)
                        .ifPresent(report::addProblems);
            }
        }
    }

    /** A copy that is promoted in its turn must know the source's promotions, to begin above their leader epochs. */
    private void adoptForks(MirrorLink link, TopicSync sync) {
        for (List<TopicAlteration> chunk : ForkSync.changes(sync.followed(), this::historyOf)) {
            ChangeMirror change = Links.change(link).addAllTopics(chunk).build();
            // Forks that the controller would refuse must not keep the link from copying.
            if (target.tryOut(new TopicStateCommands.ChangeLink(change)).isOk()) {
                target.submit(change.toBuilder());
            }
        }
    }

    /** An erasure in this cluster must find the copies of a topic that the source had restored under another name. */
    private void adoptAncestors(MirrorLink link, TopicSync sync) {
        List<TopicAlteration> changes = new ArrayList<>();
        for (TopicSync.Pair pair : sync.followed()) {
            ByteString topicId = Uuids.toBytes(pair.local().topicId());
            List<ByteString> missing = TopicAncestors.missing(
                    topicId, pair.local().status(), ancestorsOf(pair.source().topicId()));
            if (!missing.isEmpty()) {
                changes.add(TopicAlteration.newBuilder()
                        .setTopicId(topicId)
                        .addAllAncestorIds(missing)
                        .build());
            }
        }
        Tasks.chunks(changes, CHUNK)
                .forEach(chunk -> target.submit(Links.change(link).addAllTopics(chunk)));
    }

    private List<ByteString> ancestorsOf(UUID sourceTopicId) {
        return source instanceof InspectedSource inspected
                        && target.image().featureLevel() >= FeatureLevel.TOPIC_ANCESTORS
                ? TopicAncestors.of(inspected.history(sourceTopicId))
                : List.of();
    }

    private TopicStatus historyOf(UUID sourceTopicId) {
        return source instanceof InspectedSource inspected
                ? ForkSync.storable(
                        inspected.history(sourceTopicId), target.image().featureLevel())
                : TopicStatus.getDefaultInstance();
    }

    /** Adds the time at which the source first confirmed a deletion. Later cuts need nothing of that topic. */
    private MirrorProblem dated(MirrorLink link, MirrorProblem problem) {
        TopicImage copy = target.image().topic(problem.getSubject());
        if (problem.getKind() != MirrorProblemKind.MIRROR_PROBLEM_KIND_SOURCE_DELETED || copy == null) {
            return problem;
        }
        long deletedMs = target
                .image()
                .rows(MirrorLinks.REPORTS)
                .getOrDefault(link.getSpec().getName(), MirrorReport.getDefaultInstance())
                .getProblemsList()
                .stream()
                .filter(stored -> stored.getSubject().equals(problem.getSubject()))
                .mapToLong(MirrorProblem::getDeletedMs)
                .max()
                .orElse(0);
        if (deletedMs == 0
                && source instanceof InspectedSource inspected
                && inspected.lacksTopic(copy.status().getOrigins(0).getTopic())) {
            deletedMs = target.broker().clock().wallMs();
        }
        return problem.toBuilder().setDeletedMs(deletedMs).build();
    }

    private static Set<MirrorProblem> losses(TopicSync sync) {
        return sync.problems().stream()
                .filter(problem -> problem.getKind() == MirrorProblemKind.MIRROR_PROBLEM_KIND_SOURCE_DELETED
                        || problem.getKind() == MirrorProblemKind.MIRROR_PROBLEM_KIND_SOURCE_RECREATED)
                .collect(Collectors.toSet());
    }

    private ClusterCommand creation(
            MirrorLink link, String name, SourceTopic topic, Map<String, String> effective, boolean hasRetractions) {
        CreateTopicRequest.Builder request = CreateTopicRequest.newBuilder()
                .setName(name)
                .setPartitionCount(topic.partitions())
                .setReplicationFactor(link.getSpec().getReplicationFactor())
                .putAllConfigs(
                        TieredCopies.configs(effective, configsOf(effective).accepted(), target.image()));
        predecessor(name, topic).ifPresent(predecessor -> Predecessors.inherit(target.image(), predecessor, request));
        return new TopicStateCommands.Create(
                new TopicStateRequests(target.broker().admin()).withDefaults(request.build(), UUID.randomUUID()),
                TopicSync.statusOf(link, topic).toBuilder()
                        .mergeFrom(historyOf(topic.topicId()))
                        .addAllAncestorIds(ancestorsOf(topic.topicId()))
                        .setAwaitsRetractions(hasRetractions)
                        .build(),
                link.getVersion());
    }

    private Optional<TopicImage> predecessor(String name, SourceTopic topic) {
        TopicStatus status = source instanceof InspectedSource inspected
                ? inspected.history(topic.topicId())
                : TopicStatus.getDefaultInstance();
        return Predecessors.of(target.image(), name, status);
    }

    /** The link does not weaken the settings of a topic that it replaces, even if this cluster can no longer meet them. */
    private MirrorProblem withPredecessor(MirrorProblem refusal, SourceTopic topic) {
        return predecessor(refusal.getSubject(), topic)
                .map(predecessor -> refusal.toBuilder()
                        .setMessage(refusal.getMessage() + "; the copy takes its replication factor, minimum ISR, racks"
                                + " and tiering from " + predecessor.name() + ", so change them there if necessary")
                        .build())
                .orElse(refusal);
    }

    private ConfigSync configsOf(Map<String, String> effective, TopicImage copy) {
        ConfigSync copied = configsOf(effective);
        return new ConfigSync(
                TieredCopies.configs(effective, copied.accepted(), target.image(), copy), copied.rejected());
    }

    private ConfigSync configsOf(Map<String, String> effective) {
        return ConfigSync.of(effective, target.image().featureLevel());
    }

    /** Updates the configs of the next chunk of topics, or of all before a switchover. Returns whether this cluster has accepted all. */
    boolean syncConfigs(MirrorLink link, List<TopicSync.Pair> followed, MirrorReport.Builder report) {
        List<List<TopicSync.Pair>> chunks = Tasks.chunks(followed, CHUNK);
        boolean all = chunks.isEmpty() || link.getPhase() == MIRROR_PHASE_DRAINING;
        for (List<TopicSync.Pair> chunk :
                all ? chunks : List.of(chunks.get(Math.floorMod(rotation++, chunks.size())))) {
            syncChunk(link, chunk);
        }
        configProblems
                .keySet()
                .retainAll(followed.stream().map(pair -> pair.local().name()).collect(Collectors.toSet()));
        configProblems.values().forEach(report::addAllProblems);
        omittedConfigs.keySet().retainAll(configProblems.keySet());
        return configProblems.values().stream().flatMap(List::stream).noneMatch(MirrorProblem::getBlocksSwitchover);
    }

    private void syncChunk(MirrorLink link, List<TopicSync.Pair> chunk) {
        NamedReads reads = new NamedReads(source);
        List<ReadConfigs> read = Tasks.map(pool, chunk, pair -> reads.configs(pair.source())
                        .map(effective -> new ReadConfigs(pair, effective, configsOf(effective, pair.local()))))
                .stream()
                .flatMap(Optional::stream)
                .toList();
        if (read.size() < chunk.size() && link.getPhase() == MIRROR_PHASE_DRAINING) {
            // No synchronization follows the last one of a switchover.
            throw NamedReads.changed();
        }
        if (read.stream()
                .anyMatch(each -> !each.sync().changesOf(each.pair().local()).isEmpty())) {
            NamedReads.requireUnchanged(
                    source, read.stream().map(ReadConfigs::pair).toList());
        }
        for (ReadConfigs each : read) {
            TopicImage local = each.pair().local();
            update(link, local, each.effective(), each.sync());
            omittedConfigs.put(local.name(), Omissions.configs(each.effective(), target.image(), local.topicId()));
        }
    }

    /** The names of the configs that the copies do not get, as far as {@link #syncConfigs} has read them. */
    Set<String> omittedConfigs() {
        return omittedConfigs.values().stream().flatMap(List::stream).collect(Collectors.toSet());
    }

    private void update(MirrorLink link, TopicImage topic, Map<String, String> effective, ConfigSync configs) {
        List<MirrorProblem> problems = new ArrayList<>();
        TieredCopies.problem(effective, topic, link.getSpec().getName())
                .ifPresent(text -> problems.add(refusedConfig(topic.name(), text)));
        configs.rejected().forEach(line -> problems.add(refusedConfig(topic.name(), line)));
        List<ClusterCommand.ConfigChange> changes = configs.changesOf(topic);
        if (!changes.isEmpty()) {
            apply(link, topic.name(), new ClusterCommand.AlterConfigs(changes)).ifPresent(problems::add);
        }
        configProblems.put(topic.name(), problems);
    }

    /** After a switchover, the old source would take this cluster's value, so that neither had the intended one. */
    private static MirrorProblem refusedConfig(String topic, String cause) {
        return Links.problem(MIRROR_PROBLEM_KIND_CONFIG, topic, "a config is not copied: " + cause).toBuilder()
                .setBlocksSwitchover(true)
                .build();
    }

    /** Tries the command on the local image first, so that a lasting refusal does not fill the metadata log. */
    private Optional<MirrorProblem> apply(MirrorLink link, String topic, ClusterCommand command) {
        target.requireUnchanged(link);
        CommandAnswer trial = target.tryOut(command);
        if (!trial.isOk()) {
            return Optional.of(
                    command instanceof ClusterCommand.AlterConfigs
                            ? refusedConfig(topic, trial.message())
                            : Links.obstacle(topic, trial.message()));
        }
        target.submit(command);
        return Optional.empty();
    }

    /** Adds partitions within this cluster's limit. A topic that {@code grows} gets more replicas as brokers join. */
    private Optional<MirrorProblem> add(MirrorLink link, String topic, ClusterCommand addition, boolean grows) {
        AdminBackend admin = target.broker().admin();
        AddWithinShare command = admin.limited(FairShare.EXEMPT, addition, grows);
        CommandAnswer trial = target.tryOut(command);
        return PartitionShares.isRefusal(trial)
                ? Optional.of(Links.obstacle(topic, trial.message()))
                : apply(link, topic, admin.supported(command));
    }
}
