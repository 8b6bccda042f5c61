// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_COPYING;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_STOPPED;
import static io.tidemark.v1.TopicState.TOPIC_STATE_WRITABLE;

import io.tidemark.client.TidemarkException;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.OwnedNames;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.mirror.source.UnlistedStates;
import io.tidemark.mirror.sync.LinkFilter;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.SwitchoverCheck;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.MirrorProblemKind;
import io.tidemark.warning.Names;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * What a reversed link does not copy yet.
 *
 * @param causes by topic name on the old source
 * @param lasting whether waiting would change none of them
 */
record ReversalCheck(SortedMap<String, String> causes, boolean lasting) {
    /** Longer than the reversed link needs to report an unreachable source. */
    private static final long PATIENCE_MS = 15_000;

    private static final long POLL_MS = 50;

    /** A longer description is asked for less often, since it takes CPU time from the copying. */
    private static final int PARTITIONS_PER_MS = 20;

    private static final int LINES_MAX = 20;
    private static final int LINE_MAX_CHARS = 600;

    /** Waits while the reversed link makes progress, and returns what it still does not copy, for people. */
    static List<String> await(TargetCluster target, SourceControl control, MirrorLink link, MirrorLink reversed) {
        MirrorDescription seen =
                MirrorDescription.newBuilder().setLink(reversed).build();
        int fewest = Integer.MAX_VALUE;
        long mostCopying = 0;
        long deadlineMs = 0;
        while (true) {
            try {
                MirrorDescription described =
                        control.admin().mirrors().describe(link.getSpec().getName());
                // A node that lags still has the link from before the reversal.
                seen = described.getLink().getVersion() >= reversed.getVersion() ? described : seen;
            } catch (TidemarkException failure) {
                MirrorDescription.Builder unknown = seen.toBuilder();
                unknown.getReportBuilder().setError(String.valueOf(failure.getMessage()));
                seen = unknown.build();
            }
            target.requireUnchanged(link);
            Links.require(!Thread.currentThread().isInterrupted(), "the broker is shutting down");
            ReversalCheck check = of(target.image(), link, seen);
            long nowMs = target.broker().clock().monotonicMs();
            // The partitions of large topics start side by side, so those topics all finish late.
            long copying = seen.getPartitionsList().stream()
                    .filter(partition -> partition.getState() == MIRROR_PARTITION_STATE_COPYING)
                    .count();
            if (check.causes.size() < fewest || copying > mostCopying) {
                fewest = Math.min(fewest, check.causes.size());
                mostCopying = Math.max(mostCopying, copying);
                deadlineMs = nowMs + PATIENCE_MS;
            }
            if (check.lasting || nowMs >= deadlineMs) {
                return check.lines();
            }
            LockSupport.parkNanos(
                    TimeUnit.MILLISECONDS.toNanos(POLL_MS + seen.getPartitionsCount() / PARTITIONS_PER_MS));
        }
    }

    /** Compares the topics of this cluster, which has {@code link}, with the old source's description of the reversed link. */
    static ReversalCheck of(ClusterImage image, MirrorLink link, MirrorDescription reversed) {
        SortedMap<String, String> causes = new TreeMap<>();
        if (!MirrorLinks.isFollowing(reversed.getLink())) {
            return new ReversalCheck(causes, true);
        }
        String error = reversed.getReport().getError();
        Set<String> copies = new HashSet<>(reversed.getTopicsList());
        Set<String> lasting = new HashSet<>();
        Set<String> expected = expected(image, link, new LinkFilter(reversed.getLink()));
        expected.stream()
                .filter(name -> !copies.contains(name))
                .forEach(name -> causes.put(name, error.isEmpty() ? "it has no copy yet" : error));
        for (MirrorPartitionStatus partition : reversed.getPartitionsList()) {
            if (partition.getState() != MIRROR_PARTITION_STATE_COPYING && expected.contains(partition.getTopic())) {
                String cause = partition.getMessage().isEmpty() ? error : partition.getMessage();
                causes.put(
                        partition.getTopic(),
                        "partition " + partition.getPartition() + " is not copying"
                                + (cause.isEmpty() ? "" : ": " + cause));
                if (partition.getState() == MIRROR_PARTITION_STATE_STOPPED) {
                    lasting.add(partition.getTopic());
                }
            }
        }
        for (MirrorProblem problem : reversed.getReport().getProblemsList()) {
            if (expected.contains(problem.getSubject())
                    && problem.getKind() != MirrorProblemKind.MIRROR_PROBLEM_KIND_CONFIG
                    && !SwitchoverCheck.ofProblems(List.of(problem)).isEmpty()) {
                causes.put(problem.getSubject(), problem.getMessage());
                lasting.add(problem.getSubject());
            }
        }
        return new ReversalCheck(causes, lasting.containsAll(causes.keySet()));
    }

    /** The names on the old source of the promoted topics, and of the other originals that the reversed link selects. */
    private static Set<String> expected(ClusterImage image, MirrorLink link, LinkFilter filter) {
        String owner = MirrorLinks.owner(link.getSpec().getName());
        Set<String> names = new HashSet<>();
        for (TopicImage topic : image.topics().values()) {
            if (!topic.isDeleted()
                    && (topic.state() == TOPIC_STATE_WRITABLE
                            || (topic.status().getOwner().equals(owner)
                                    && topic.status().getForkEpochsCount() > 0))
                    && !OwnedNames.isExempt(topic.name())
                    && !UnlistedStates.contain(topic)
                    && filter.selectsTopic(topic.name())) {
                names.add(filter.localName(topic.name()));
            }
        }
        return names;
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        for (Map.Entry<String, String> cause : causes.entrySet()) {
            if (lines.size() == LINES_MAX - 1 && causes.size() > LINES_MAX) {
                lines.add(Names.andMore(causes.size() - lines.size()).strip() + " topics");
                break;
            }
            String line = cause.getKey() + ": " + cause.getValue();
            lines.add(line.substring(0, Math.min(line.length(), LINE_MAX_CHARS)));
        }
        return lines;
    }
}
