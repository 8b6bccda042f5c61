// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_NOT_AUTHORIZED;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILING_BACK;

import io.tidemark.client.TidemarkException;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.mirror.sync.CommonPrefix;
import io.tidemark.mirror.sync.Reversal;
import io.tidemark.text.internal.MirrorWarnings;
import io.tidemark.text.internal.WarningCode;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPartitionRecord;
import io.tidemark.v1.ReverseMirrorRequest;
import io.tidemark.v1.TopicDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.stream.IntStream;

/**
 * Decides what a failback does with each topic of the old source: rename it and copy it again, or, if the failback is
 * incremental and that is verified to be safe, truncate it at the fork.
 * Nothing is removed before the reversal, so every step can be repeated. Calls block.
 */
final class Failback implements AutoCloseable {
    private static final int PARALLEL_CALLS = 4;

    /** Each partition takes a round trip, and a client waits 20 seconds for the whole plan. */
    private static final long PREVIEW_MS = 5_000;

    private final TargetCluster target;
    private final SourceControl control;
    private final MirrorLink link;
    private final SwitchedTopics topics;
    private final Map<String, List<Long>> ends;
    private final ExecutorService pool = Tasks.pool("mirror-failback", PARALLEL_CALLS, 2 * TopicFollower.CHUNK);
    private final TailCopies tails;
    private final long deadlineMs;
    private volatile boolean late;

    private Failback(
            TargetCluster target,
            SourceControl control,
            MirrorLink link,
            SwitchedTopics topics,
            Map<String, List<Long>> ends,
            boolean preview) {
        this.deadlineMs = preview ? target.broker().clock().monotonicMs() + PREVIEW_MS : Long.MAX_VALUE;
        this.target = target;
        this.control = control;
        this.link = link;
        this.topics = topics;
        this.ends = ends;
        this.tails = new TailCopies(target, control, link, pool);
    }

    /**
     * The request for the old source. That of a switchover needs no decisions.
     *
     * @param ends the log ends of the affected topics, which were read after {@code topics}
     * @param preview false to copy the tails first, as a request that will be sent requires
     */
    static ReverseMirrorRequest reversal(
            TargetCluster target,
            SourceControl control,
            MirrorLink link,
            SwitchedTopics topics,
            Map<String, List<Long>> ends,
            boolean preview) {
        if (link.getPhase() != MIRROR_PHASE_FAILING_BACK) {
            return topics.reversal(target.image(), link, ends);
        }
        try (Failback failback = new Failback(target, control, link, topics, ends, preview)) {
            ReverseMirrorRequest.Builder request = (link.getOptions().getIncremental()
                            ? failback.reversal(preview)
                            : topics.reversal(target.image(), link, ends, failback::rename))
                    .toBuilder();
            new Survivors(target, control, failback.pool, failback::isLate).mark(request, topics.copied());
            if (failback.late) {
                MirrorWarnings.addOfReversal(
                        request.getLinkBuilder(),
                        WarningCode.UNMIRRORED_LIST_INEXACT.of(
                                "This plan had no time to compare every partition. The failback compares them"
                                        + " all, and may list more records or copy more topics in full."));
            }
            return request.build();
        }
    }

    /** Whether a preview must assume that the remaining partitions agree below the fork. Thread-safe. */
    private boolean isLate() {
        if (target.broker().clock().monotonicMs() >= deadlineMs) {
            late = true;
        }
        return late;
    }

    private ReverseMirrorRequest reversal(boolean preview) {
        String refusal = refusal();
        Map<String, String> groups = refusal.isEmpty() ? control.activeGroups() : Map.of();
        boolean hidden = refusal.isEmpty() && control.hidesActiveGroups();
        return topics.reversal(target.image(), link, ends, (reversal, match) -> {
            String group = groups.get(match.source().getName());
            String obstacle = refusal;
            if (group != null && hasTail(match)) {
                obstacle = "group " + group + " has members on the old source, which may have read unmirrored records";
            } else if (hidden && hasTail(match)) {
                obstacle = "the link's user may not describe a group that has members on the old source, which may have"
                        + " read unmirrored records; grant it Describe on all groups";
            } else if (obstacle.isEmpty() && hasTail(match) && isCompacted(match)) {
                obstacle = "it is compacted, so unmirrored records may have replaced earlier ones on the old source";
            } else if (obstacle.isEmpty()) {
                obstacle = reversal.keepsName(match.local()) ? difference(match) : "it was renamed after the failover";
            }
            add(reversal, match, obstacle, preview);
        });
    }

    private String refusal() {
        if (control.featureLevel() < FeatureLevel.FENCES_AND_TRUNCATIONS) {
            return "the old source needs feature level " + FeatureLevel.FENCES_AND_TRUNCATIONS + " to truncate it";
        }
        return control.truncationDenial(
                topics.copied().stream().map(SwitchedTopics.Match::source).toList());
    }

    private void add(Reversal reversal, SwitchedTopics.Match match, String found, boolean preview) {
        TopicDescription source = match.source();
        TopicDescription copy = tails.find(topics.all(), source).orElse(null);
        String obstacle = found;
        String keptAs = "";
        if (obstacle.isEmpty() && hasTail(match)) {
            keptAs = copy == null ? reversal.reserveName(source.getName()) : copy.getName();
            try {
                if (!preview) {
                    copy = copy == null ? tails.create(keptAs, source) : copy;
                    tails.fill(copy, match, endsOf(match));
                }
            } catch (TidemarkException failure) {
                if (failure.code() != ERROR_CODE_NOT_AUTHORIZED) {
                    throw failure;
                }
                obstacle = String.valueOf(failure.getMessage());
            }
        }
        if (copy != null) {
            reversal.addTailCopy(copy.getTopicId());
        }
        if (obstacle.isEmpty()) {
            reversal.addTruncated(match.local(), source, endsOf(match), keptAs);
        } else {
            rename(reversal, match);
            reversal.explainFullCopy(source.getName(), obstacle);
        }
    }

    private void rename(Reversal reversal, SwitchedTopics.Match match) {
        List<Long> starts = new ArrayList<>();
        for (List<Integer> chunk :
                Tasks.chunks(IntStream.range(0, endsOf(match).size()).boxed().toList(), TopicFollower.CHUNK)) {
            starts.addAll(Tasks.map(pool, chunk, number -> tailStart(match, number)));
        }
        reversal.addRenamed(match.local(), endsOf(match), starts);
    }

    private long tailStart(SwitchedTopics.Match match, int number) {
        long fork = match.local().forkOffset(number);
        if (fork <= 0) {
            return 0;
        } else if (isLate()) {
            return fork;
        }
        return CommonPrefix.tailStart(
                fork,
                endsOf(match).get(number),
                CommonPrefix.Side.of(
                        control.read(match.source(), number, fork - 1, 1).response()),
                CommonPrefix.Side.of(target.read(match.local(), number, fork - 1, 1)),
                copier(match, number));
    }

    private MirrorPartitionRecord copier(SwitchedTopics.Match match, int number) {
        return target.image()
                .rows(MirrorLinks.PARTITIONS)
                .getOrDefault(
                        new PartitionKey(match.local().topicId(), number), MirrorPartitionRecord.getDefaultInstance());
    }

    /** Why a partition's records below the fork may not be common to both clusters; empty if they all are. */
    private String difference(SwitchedTopics.Match match) {
        List<Integer> numbers = IntStream.range(0, endsOf(match).size()).boxed().toList();
        for (List<Integer> chunk : Tasks.chunks(numbers, TopicFollower.CHUNK)) {
            List<String> obstacles = Tasks.map(pool, chunk, number -> difference(match, number));
            for (int i = 0; i < chunk.size(); i++) {
                if (!obstacles.get(i).isEmpty()) {
                    return "in partition " + chunk.get(i) + ", " + obstacles.get(i);
                }
            }
        }
        return "";
    }

    private String difference(SwitchedTopics.Match match, int number) {
        TopicImage promoted = match.local();
        long fork = promoted.forkOffset(number);
        if (fork < 0) {
            return "nothing was mirrored, because the partition was added too late";
        } else if (endsOf(match).get(number) < fork) {
            return "the old source has lost records before the fork";
        } else if (isLate()) {
            return "";
        }
        long offset = Math.max(0, fork - 1);
        FetchedPartition old = control.read(match.source(), number, offset, 1).response();
        if (fork > 0 && old.getTransfer().getMayEndInTransaction()) {
            return "a transaction may span the fork on the old source, and a truncation would remove its outcome";
        }
        return CommonPrefix.obstacle(
                fork,
                CommonPrefix.Side.of(old),
                CommonPrefix.Side.of(target.read(promoted, number, offset, 1)),
                copier(match, number));
    }

    /** A leader's compacted end does not rule that out, because a replica that copied a compacted log reports none. */
    private boolean isCompacted(SwitchedTopics.Match match) {
        String policy = TopicConfigs.CLEANUP_POLICY.name();
        return match.local().configs().getOrDefault(policy, "").contains("compact")
                || (!isLate()
                        && control.admin().describeConfigs(match.source().getName()).stream()
                                .anyMatch(entry -> entry.getName().equals(policy)
                                        && entry.getValue().contains("compact")));
    }

    private boolean hasTail(SwitchedTopics.Match match) {
        List<Long> own = endsOf(match);
        return IntStream.range(0, own.size())
                .anyMatch(number -> own.get(number) > match.local().forkOffset(number));
    }

    private List<Long> endsOf(SwitchedTopics.Match match) {
        return Objects.requireNonNull(ends.get(match.source().getName()));
    }

    @Override
    public void close() {
        Tasks.stop(pool);
    }
}
