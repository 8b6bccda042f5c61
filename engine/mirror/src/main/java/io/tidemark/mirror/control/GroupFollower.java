// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_MIRRORING;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_LOCAL_GROUP;

import com.google.protobuf.ByteString;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.transfer.follow.CommitChunks;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.SourceOffset;
import io.tidemark.mirror.sync.GroupSync;
import io.tidemark.mirror.sync.GroupTypes;
import io.tidemark.mirror.sync.LinkFilter;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.TopicSync;
import io.tidemark.v1.CommitOffsetsResponse;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorProblemKind;
import io.tidemark.v1.MirrorReport;
import io.tidemark.v1.OffsetToCommit;
import io.tidemark.v1.PartitionCommit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies the committed offsets and the configs of a link's groups. One thread at a time synchronizes, and another may refresh. */
final class GroupFollower {
    private static final Logger LOG = LoggerFactory.getLogger(GroupFollower.class);

    /** A group is refreshed for this long after it moved, which spans the usual intervals of automatic commits. */
    private static final long ACTIVE_MS = 12_000;
    /** Half of the shortest {@code offsets.retention.minutes}. */
    private static final long REFRESH_MS = 30_000;

    private final TargetCluster target;
    private final MirrorSource source;
    private final CutFollower cut;
    private final GroupConfigFollower configs;
    private final ExecutorService pool;
    private final ExecutorService refreshPool;
    private final Set<String> followed = new ConcurrentSkipListSet<>();
    private final Map<String, Long> movedAtMs = new ConcurrentHashMap<>();

    /** Held from comparing offsets until they are committed. Reading the source is slow, and must not hold it. */
    private final Lock copying;

    /** Numbers the reads, so that older offsets never overwrite newer ones. */
    private final AtomicLong rounds = new AtomicLong();

    private final Map<String, Long> copiedRounds = new ConcurrentHashMap<>();

    private volatile @Nullable Scope latest;
    private volatile boolean awaitsCut;

    /** What a synchronization applies to. Copying fails once the link has changed. */
    private record Scope(
            MirrorLink link, List<TopicSync.Pair> topics, Supplier<List<MirrorPartitionStatus>> partitions) {}

    /** The offsets to commit for a group, or why it was skipped. A failure does not hold up the other groups. */
    private record Work(
            String groupId, List<OffsetToCommit> offsets, boolean concerned, boolean usedLocally, String failure) {}

    private record Read(String groupId, List<SourceOffset> offsets, long round, String failure) {}

    /** A refresh has its own pool, so that it does not wait for the reads of idle groups. */
    GroupFollower(
            TargetCluster target,
            MirrorSource source,
            CutFollower cut,
            ExecutorService pool,
            ExecutorService refreshPool) {
        this.cut = cut;
        this.configs = new GroupConfigFollower(target, source);
        this.copying = cut.copying();
        this.refreshPool = refreshPool;
        this.target = target;
        this.source = source;
        this.pool = pool;
    }

    /** The groups that the last {@link #sync} found to read mirrored topics and not to be in local use. */
    Set<String> followed() {
        return followed;
    }

    /** Whether {@link #followed} may lack groups, because the offsets at the cut were not known yet. */
    boolean awaitsCut() {
        return awaitsCut;
    }

    /** Returns whether every group that is not in local use is up to date. */
    boolean sync(
            MirrorLink link,
            List<TopicSync.Pair> topics,
            Supplier<List<MirrorPartitionStatus>> partitions,
            MirrorReport.Builder report) {
        followed.clear();
        awaitsCut = false;
        if (link.getSpec().getSkipGroups() || topics.isEmpty()) {
            latest = null;
            return true;
        }
        Scope scope = new Scope(link, topics, partitions);
        latest = link.getPhase() == MIRROR_PHASE_MIRRORING ? scope : null;
        LinkFilter filter = new LinkFilter(link);
        boolean complete = true;
        boolean atCut = cut.suppliesOffsets(link);
        long listedRound = rounds.incrementAndGet();
        List<String> groupIds = (atCut ? cut.groups() : source.groups())
                .stream().filter(filter::selectsGroup).toList();
        // A drain asks for every group's offsets, because they are final.
        Map<String, Read> listed = atCut || link.getPhase() != MIRROR_PHASE_MIRRORING ? Map.of() : listed(listedRound);
        awaitsCut = cut.suppliesOffsets(link) && groupIds.isEmpty() && !cut.isLoaded();
        copiedRounds.keySet().retainAll(Set.copyOf(groupIds));
        for (List<String> chunk : Tasks.chunks(groupIds, TopicFollower.CHUNK)) {
            for (Work work : copy(scope, chunk, listed, pool)) {
                if (!work.failure().isEmpty()) {
                    complete = false;
                    report.addProblems(
                            Links.obstacle(work.groupId(), "the group's offsets are not copied: " + work.failure())
                                    .toBuilder()
                                    .setKind(MirrorProblemKind.MIRROR_PROBLEM_KIND_GROUP_OFFSETS)
                                    .build());
                } else if (work.usedLocally()) {
                    report.addProblems(
                            Links.problem(
                                    MIRROR_PROBLEM_KIND_LOCAL_GROUP,
                                    work.groupId(),
                                    "the group is used in this cluster, so its offsets are not overwritten; delete it here to follow the source again"));
                } else if (work.concerned()) {
                    followed.add(work.groupId());
                }
            }
        }
        return configs.sync(link, followed, report) && complete;
    }

    /** Copies the offsets of the groups that moved recently. The next {@link #sync} reports any failure. */
    void refresh() {
        Scope scope = latest;
        long sinceMs = target.broker().clock().monotonicMs() - ACTIVE_MS;
        movedAtMs.values().removeIf(movedMs -> movedMs < sinceMs);
        try {
            if (scope != null) {
                Tasks.chunks(List.copyOf(movedAtMs.keySet()), TopicFollower.CHUNK)
                        .forEach(chunk -> copy(scope, chunk, Map.of(), refreshPool));
            }
        } catch (RuntimeException failure) {
            LOG.debug("Failed to refresh group offsets", failure);
        }
    }

    /** The groups that need no request, because the listing shows that their offsets are unchanged. */
    private Map<String, Read> listed(long round) {
        return source.listedOffsets().entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, group -> new Read(group.getKey(), group.getValue(), round, "")));
    }

    private List<Work> copy(Scope scope, List<String> groupIds, Map<String, Read> listed, ExecutorService calls) {
        long round = rounds.incrementAndGet();
        List<Read> polled = cut.suppliesOffsets(scope.link())
                ? List.of()
                : Tasks.map(calls, groupIds, groupId -> read(scope.link(), groupId, listed.get(groupId), round));
        copying.lock();
        try {
            boolean atCut = cut.suppliesOffsets(scope.link());
            List<Read> reads = atCut ? readAtCut(scope, groupIds) : polled;
            // The partitions are described afterwards. One that is still copying then has the history that the offsets
            // refer to.
            List<MirrorPartitionStatus> partitions = scope.partitions().get();
            if (atCut ? !cut.isLoaded() : cut.isAboutToSupplyOffsets(scope.link(), partitions)) {
                awaitsCut = true;
                return List.of();
            }
            GroupSync sync = new GroupSync(
                    scope.topics(),
                    partitions,
                    target.broker().clock().wallMs() - REFRESH_MS,
                    scope.link().getAfterCut());
            List<Work> pending = Tasks.map(calls, reads, read -> compare(sync, read));
            if (pending.stream()
                    .anyMatch(
                            work -> !work.offsets().isEmpty() || !work.failure().isEmpty())) {
                NamedReads.requireUnchanged(source, scope.topics());
                cut.supersede(
                        scope.link(),
                        pending.stream()
                                .collect(Collectors.toMap(
                                        Work::groupId, work -> sync.fromSource(work.offsets()), (same, last) -> last)));
            }
            return Tasks.map(calls, pending, this::commit);
        } finally {
            copying.unlock();
        }
    }

    private List<Read> readAtCut(Scope scope, List<String> groupIds) {
        target.requireUnchanged(scope.link());
        Map<ByteString, String> names = scope.topics().stream()
                .collect(Collectors.toMap(pair -> Uuids.toBytes(pair.source().topicId()), pair -> pair.source()
                        .name()));
        long round = rounds.incrementAndGet();
        return groupIds.stream()
                .map(groupId -> new Read(groupId, cut.offsets(groupId, names), round, ""))
                .toList();
    }

    private Read read(MirrorLink link, String groupId, @Nullable Read listed, long round) {
        target.requireUnchanged(link);
        try {
            return listed != null ? listed : new Read(groupId, source.groupOffsets(groupId), round, "");
        } catch (SourceException failure) {
            // Ends the synchronization if the whole source is gone, instead of timing out once per group.
            Links.requireSource(link, source.clusterId());
            return new Read(groupId, List.of(), round, String.valueOf(failure.getMessage()));
        }
    }

    private Work compare(GroupSync sync, Read read) {
        String groupId = read.groupId();
        if (!sync.concerns(read.offsets())) {
            return new Work(groupId, List.of(), false, false, read.failure());
        }
        try {
            DescribeGroupResponse local = target.describeGroup(groupId);
            String obstacle = GroupTypes.obstacle(read.offsets(), local);
            if (!obstacle.isEmpty()) {
                return failed(groupId, obstacle);
            }
            GroupSync.Commits commits = sync.decide(read.offsets(), local);
            if (copiedRounds.merge(groupId, read.round(), Math::max) > read.round()) {
                return new Work(groupId, List.of(), true, commits.usedLocally(), "");
            }
            if (commits.moves(local)) {
                movedAtMs.put(groupId, target.broker().clock().monotonicMs());
            }
            return new Work(groupId, commits.offsets(), true, commits.usedLocally(), "");
        } catch (TidemarkException failure) {
            return failed(groupId, String.valueOf(failure.getMessage()));
        }
    }

    private Work commit(Work work) {
        try {
            for (List<OffsetToCommit> chunk : CommitChunks.of(work.offsets())) {
                CommitOffsetsResponse response = target.commit(work.groupId(), chunk);
                if (response.getError() != ERROR_CODE_UNSPECIFIED) {
                    return failed(work.groupId(), response.getErrorMessage());
                }
                for (PartitionCommit partition : response.getPartitionsList()) {
                    if (partition.getError() != ERROR_CODE_UNSPECIFIED) {
                        return failed(work.groupId(), partition.getErrorMessage());
                    }
                }
            }
            return work;
        } catch (TidemarkException failure) {
            return failed(work.groupId(), String.valueOf(failure.getMessage()));
        }
    }

    private static Work failed(String groupId, String cause) {
        return new Work(groupId, List.of(), false, false, cause);
    }
}
