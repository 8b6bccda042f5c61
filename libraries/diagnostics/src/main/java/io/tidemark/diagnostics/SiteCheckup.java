// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import com.google.protobuf.ByteString;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.DescribeBackupsResponse;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorProblemKind;
import io.tidemark.v1.MirrorReceipt;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicState;
import io.tidemark.wire.ReservedNames;
import io.tidemark.wire.StoredTimes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Checks which topics would survive the loss of the cluster that they are written to. A target knows from its links,
 * and a source from the receipts that its targets record.
 */
final class SiteCheckup {
    /** Several times the interval between receipts. */
    static final long BEHIND_MS = 300_000;

    private final DescribeBackupsResponse recorded;
    private final Map<ByteString, MirrorReceipt> receipts = new HashMap<>();
    private final Map<String, MirrorLink> links = new HashMap<>();
    private final Map<String, List<MirrorPartitionStatus>> partitions = new HashMap<>();
    private final Map<String, String> clashes = new HashMap<>();

    SiteCheckup(DescribeBackupsResponse recorded, List<MirrorDescription> mirrors) {
        this.recorded = recorded;
        recorded.getStatusesList().stream()
                .filter(status -> status.hasMirror())
                .forEach(status -> receipts.put(status.getTopicId(), status.getMirror()));
        for (MirrorDescription mirror : mirrors) {
            for (MirrorPartitionStatus status : mirror.getPartitionsList()) {
                links.put(status.getTopic(), mirror.getLink());
                partitions
                        .computeIfAbsent(status.getTopic(), topic -> new ArrayList<>())
                        .add(status);
            }
            mirror.getReport().getProblemsList().stream()
                    .filter(problem -> problem.getKind() == MirrorProblemKind.MIRROR_PROBLEM_KIND_NAME_CLASH)
                    .forEach(problem -> clashes.put(
                            problem.getSubject(), mirror.getLink().getSpec().getName()));
        }
    }

    /** Describes the links, unless the node has no metadata yet or the cluster has no quorum. */
    static SiteCheckup of(Admin admin, DescribeBackupsResponse recorded, boolean hasQuorum) {
        try {
            List<MirrorProgress> links =
                    recorded.getSupported() && hasQuorum ? MirrorProgress.ofAll(admin.mirrors()) : List.of();
            return new SiteCheckup(
                    recorded, links.stream().map(MirrorProgress::mirror).toList());
        } catch (TidemarkException e) {
            // The other findings matter most when the cluster is in trouble. Mirror topics are reported as unknown.
            return new SiteCheckup(recorded, List.of());
        }
    }

    /** Whether the cluster is or was the source or target of a link. */
    boolean hasMirrors() {
        return !receipts.isEmpty() || !links.isEmpty();
    }

    /** Whether a failback, resync or restore has set the topic aside, for its owner to review. */
    static boolean isSetAside(TopicDescription topic) {
        return isDiverged(topic) || isDiscarded(topic);
    }

    private static boolean isDiverged(TopicDescription topic) {
        return topic.getStatus().getOwner().equals(ReservedNames.DIVERGED_OWNER);
    }

    private static boolean isDiscarded(TopicDescription topic) {
        return topic.getStatus().getState() == TopicState.TOPIC_STATE_READ_ONLY
                && ReservedNames.isDiscarded(topic.getName(), topic.getTopicId(), topic.getStatus());
    }

    List<Finding> run(TopicDescription topic, BrokerSites sites) {
        if (!recorded.getSupported() || ReservedNames.isInternalTopic(topic.getName())) {
            return List.of();
        }
        Finding finding = topic.getStatus().getState() == TopicState.TOPIC_STATE_MIRROR
                ? asTarget(topic.getName(), topic.getStatus().getOriginsCount() > 1)
                : asSource(topic, sites.spansSites() ? "this cluster" : "this site");
        String blocked = clashes.get(topic.getName());
        return blocked == null
                ? List.of(finding)
                : List.of(
                        finding,
                        behind(
                                topic.getName(),
                                "keeps mirror " + blocked + " from copying the source topic of the same name",
                                "rename it, or give the mirror a prefix"));
    }

    private Finding asTarget(String topic, boolean isChained) {
        MirrorLink link = links.get(topic);
        if (link == null) {
            return behind(topic, "is a mirror topic whose link could not be described", "run 'tidemark mirror list'");
        }
        var progress = new MirrorProgress(MirrorDescription.newBuilder()
                .setLink(link)
                .addAllPartitions(partitions.getOrDefault(topic, List.of()))
                .build());
        long ageMs = progress.recoveryPointMs();
        String source = "source cluster " + link.getSourceClusterId()
                + (isChained ? " (which is or was itself a mirror, whose own delay is not counted)" : "");
        if (progress.isHealthy() && ageMs >= 0 && ageMs <= BEHIND_MS) {
            return survives(topic, source + ", except for the last " + seconds(ageMs) + " of writes");
        }
        String loss = ageMs < 0 ? "an unknown number of records" : "up to " + seconds(ageMs) + " of writes";
        return behind(
                topic,
                "would lose " + loss + " with " + source
                        + progress.problem()
                                .map(problem -> " (" + problem + ")")
                                .orElse(""),
                describe(link.getSpec().getName()));
    }

    private Finding asSource(TopicDescription topic, String here) {
        // Its last receipt predates the failover, and so the records that only this topic has.
        if (isDiverged(topic)) {
            return new Finding(
                    FindingCode.TOPIC_NOT_MIRRORED,
                    Resource.topic(topic.getName()),
                    "is a diverged topic of a failback or resync, and may have the only copy of its last records",
                    "copy the records that you need, then delete the topic");
        }
        if (isDiscarded(topic)) {
            return new Finding(
                    FindingCode.TOPIC_NOT_MIRRORED,
                    Resource.topic(topic.getName()),
                    "has discarded records, which no mirror copies",
                    "copy the records that you need, then delete the topic");
        }
        MirrorReceipt receipt = receipts.get(topic.getTopicId());
        MirrorReceipt replaced = topic.getStatus().getOriginsList().stream()
                .filter(origin -> origin.getTopic().equals(topic.getName()))
                .flatMap(origin -> Stream.ofNullable(receipts.get(origin.getTopicId())))
                .findFirst()
                .orElse(null);
        if (receipt == null && replaced != null) {
            return new Finding(
                    FindingCode.TOPIC_NOT_MIRRORED,
                    Resource.topic(topic.getName()),
                    "was restored, but cluster " + replaced.getClusterId() + " has only the topic that it replaced",
                    "run 'tidemark mirror resync " + replaced.getLink() + " --yes' on that cluster");
        }
        if (receipt == null) {
            return new Finding(
                    FindingCode.TOPIC_NOT_MIRRORED,
                    Resource.topic(topic.getName()),
                    "has no reported mirror, so it would not survive the loss of " + here + " without a backup",
                    "run 'tidemark mirror create' on a cluster at another site");
        }
        if (StoredTimes.isInFuture(receipt.getTimeMs(), recorded.getWallTimeMs())) {
            return behind(
                    topic.getName(),
                    "has a mirror whose last report is dated in the future, because a clock was ahead",
                    describe(receipt.getLink()) + " on cluster " + receipt.getClusterId());
        }
        long sinceMs = Math.max(0, recorded.getWallTimeMs() - receipt.getTimeMs());
        String report = "cluster " + receipt.getClusterId() + " reported a recovery point of "
                + seconds(receipt.getRecoveryPointMs()) + ", " + seconds(sinceMs) + " ago";
        return receipt.getRecoveryPointMs() <= BEHIND_MS - sinceMs
                ? survives(topic.getName(), "this cluster: " + report)
                : behind(
                        topic.getName(),
                        "would lose recent writes with " + here + ": " + report,
                        describe(receipt.getLink()) + " on that cluster");
    }

    private static Finding survives(String topic, String loss) {
        return new Finding(
                FindingCode.TOPIC_SURVIVES_SITE_LOSS, Resource.topic(topic), "survives the loss of " + loss, "");
    }

    private static Finding behind(String topic, String message, String remedy) {
        return new Finding(FindingCode.TOPIC_MIRROR_BEHIND, Resource.topic(topic), message, remedy);
    }

    private static String describe(String link) {
        return "run 'tidemark mirror describe " + link + "'";
    }

    private static String seconds(long millis) {
        return String.format(Locale.ROOT, "%.1f s", millis / 1000.0);
    }
}
