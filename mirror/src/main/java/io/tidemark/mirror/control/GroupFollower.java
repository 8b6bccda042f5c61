// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_LOCAL_GROUP;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_UNSPECIFIED;

import io.tidemark.client.TidemarkException;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.SourceOffset;
import io.tidemark.mirror.sync.GroupSync;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.NameFilter;
import io.tidemark.mirror.sync.TopicSync;
import io.tidemark.v1.CommitOffsetsResponse;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorReport;
import io.tidemark.v1.OffsetToCommit;
import io.tidemark.v1.PartitionCommit;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;

/** Copies the committed offsets of a link's groups. One thread at a time. */
final class GroupFollower {
    /** Half of the shortest {@code offsets.retention.minutes}. */
    private static final long REFRESH_MS = 30_000;

    /** Keeps a commit with the longest metadata below the size of a batch. */
    private static final int OFFSETS_PER_COMMIT = 64;

    private final TargetCluster target;
    private final MirrorSource source;
    private final ExecutorService pool;
    private final Set<String> followed = new ConcurrentSkipListSet<>();

    /** The offsets to commit for a group, or why it was skipped. A failure does not hold up the other groups. */
    private record Work(String groupId, List<OffsetToCommit> offsets, boolean usedLocally, String failure) {}

    private record Read(String groupId, List<SourceOffset> offsets, String failure) {}

    GroupFollower(TargetCluster target, MirrorSource source, ExecutorService pool) {
        this.target = target;
        this.source = source;
        this.pool = pool;
    }

    /** The groups that the last {@link #sync} found to read mirrored topics and not to be in local use. */
    Set<String> followed() {
        return followed;
    }

    /** Returns whether every group that is not in local use is up to date. */
    boolean sync(
            MirrorLink link,
            List<TopicSync.Pair> topics,
            Supplier<List<MirrorPartitionStatus>> partitions,
            MirrorReport.Builder report) {
        followed.clear();
        if (link.getSpec().getSkipGroups() || topics.isEmpty()) {
            return true;
        }
        NameFilter filter = new NameFilter(link.getSpec().getGroupsList());
        boolean complete = true;
        for (List<String> chunk :
                Tasks.chunks(source.groups().stream().filter(filter::selects).toList(), TopicFollower.CHUNK)) {
            List<Read> reads = Tasks.map(pool, chunk, groupId -> read(link, groupId));
            // The partitions are described afterwards. One that is still copying then has the history that the offsets
            // refer to.
            GroupSync sync = new GroupSync(
                    topics, partitions.get(), target.broker().clock().wallMs() - REFRESH_MS);
            List<Work> pending = Tasks.map(pool, reads, read -> compare(sync, read));
            if (pending.stream()
                    .anyMatch(
                            work -> !work.offsets().isEmpty() || !work.failure().isEmpty())) {
                TopicFollower.requireUnchanged(source, topics);
            }
            for (Work work : Tasks.map(pool, pending, this::commit)) {
                if (!work.failure().isEmpty()) {
                    complete = false;
                    report.addProblems(Links.problem(
                            MIRROR_PROBLEM_KIND_UNSPECIFIED,
                            work.groupId(),
                            "the group's offsets are not copied: " + work.failure()));
                } else if (work.usedLocally()) {
                    report.addProblems(
                            Links.problem(
                                    MIRROR_PROBLEM_KIND_LOCAL_GROUP,
                                    work.groupId(),
                                    "the group is used in this cluster, so its offsets are not overwritten; delete it here to follow the source again"));
                }
            }
        }
        return complete;
    }

    private Read read(MirrorLink link, String groupId) {
        target.requireUnchanged(link);
        try {
            return new Read(groupId, source.groupOffsets(groupId), "");
        } catch (SourceException failure) {
            // Ends the synchronization if the whole source is gone, instead of timing out once per group.
            Links.requireSource(link, source.clusterId());
            return new Read(groupId, List.of(), String.valueOf(failure.getMessage()));
        }
    }

    private Work compare(GroupSync sync, Read read) {
        String groupId = read.groupId();
        if (!sync.concerns(read.offsets())) {
            return new Work(groupId, List.of(), false, read.failure());
        }
        try {
            GroupSync.Commits commits = sync.decide(read.offsets(), target.describeGroup(groupId));
            if (!commits.usedLocally()) {
                followed.add(groupId);
            }
            return new Work(groupId, commits.offsets(), commits.usedLocally(), "");
        } catch (TidemarkException failure) {
            return failed(groupId, String.valueOf(failure.getMessage()));
        }
    }

    private Work commit(Work work) {
        try {
            for (List<OffsetToCommit> chunk : Tasks.chunks(work.offsets(), OFFSETS_PER_COMMIT)) {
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
        return new Work(groupId, List.of(), false, cause);
    }
}
