// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_DRAINING;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_MIRRORING;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_SOURCE_DELETED;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_SOURCE_RECREATED;

import io.tidemark.v1.MirrorChangePart;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPartitionRecord;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.MirrorReport;
import io.tidemark.v1.PartitionTruncation;
import io.tidemark.wire.ReservedNames;
import io.tidemark.wire.TopicStates;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The metadata tables of mirror links, and the relation between a link and its topics. */
public final class MirrorLinks {
    /** Links by name. */
    public static final Table<String, MirrorLink> TABLE =
            Table.of("mirror_links", MirrorLink.parser(), link -> link.getSpec().getName());

    /** The result of each link's latest synchronization, by link name. */
    public static final Table<String, MirrorReport> REPORTS =
            Table.of("mirror_reports", MirrorReport.parser(), MirrorReport::getName);

    /** The copier state of each mirror partition. It is kept after promotion. */
    public static final Table<PartitionKey, MirrorPartitionRecord> PARTITIONS = Table.of(
                    "mirror_partitions",
                    MirrorPartitionRecord.parser(),
                    row -> new PartitionKey(Uuids.of(row.getTopicId()), row.getPartition()))
            .ownedByTopic(row -> Uuids.of(row.getTopicId()));

    /** The stored parts of changes that have yet to be applied, by link name and index. */
    public static final Table<String, MirrorChangePart> CHANGE_PARTS =
            Table.of("mirror_change_parts", MirrorChangePart.parser(), part -> part.getName() + "/" + part.getIndex());

    /** The owner of topics that a failback or resync has renamed. They are not mirrored. */
    public static final String DIVERGED_OWNER = ReservedNames.DIVERGED_OWNER;

    private static final String OWNER_PREFIX = "mirror:";

    private MirrorLinks() {}

    /** The owner of a link's topics. */
    public static String owner(String linkName) {
        return OWNER_PREFIX + linkName;
    }

    /** The records that replace those which compaction had removed before a mirror copied the partition lie below this offset. */
    public static long replacementsEndOffset(ClusterImage image, PartitionKey key) {
        return image.rows(PARTITIONS)
                .getOrDefault(key, MirrorPartitionRecord.getDefaultInstance())
                .getReplacementsEndOffset();
    }

    /** Whether the owner names a link, which may have been deleted. */
    public static boolean isLinkOwner(String owner) {
        return owner.startsWith(OWNER_PREFIX);
    }

    /** The name of the link in one of its topics' owner. */
    public static String linkName(String owner) {
        return owner.substring(OWNER_PREFIX.length());
    }

    /** The link that an owner names, or null. */
    public static @Nullable MirrorLink ownedBy(ClusterImage image, String owner) {
        return isLinkOwner(owner) ? image.rows(TABLE).get(linkName(owner)) : null;
    }

    /** The link that mirrors or has promoted the topic, or null. */
    public static @Nullable MirrorLink linkOf(ClusterImage image, TopicImage topic) {
        return ownedBy(image, topic.status().getOwner());
    }

    /** The live topics that a link mirrors or has promoted, in order of name. Each has at least one origin. */
    public static List<TopicImage> topicsOf(ClusterImage image, String linkName) {
        String owner = owner(linkName);
        return image.topics().values().stream()
                .filter(topic -> !topic.isDeleted() && topic.status().getOwner().equals(owner))
                .filter(topic -> topic.status().getOriginsCount() > 0)
                .sorted(Comparator.comparing(TopicImage::name))
                .toList();
    }

    /** Whether promotion has not begun, so that the source is still authoritative. */
    public static boolean isFollowing(MirrorLink link) {
        return link.getPhase() == MIRROR_PHASE_MIRRORING || link.getPhase() == MIRROR_PHASE_DRAINING;
    }

    /** Whether the link's partitions should fetch from the source. */
    public static boolean isCopying(MirrorLink link) {
        return isFollowing(link) && !link.getPaused();
    }

    /** The mirror topics that are not being synchronized: their link is paused, failing or switching, or their source topic is gone. */
    public static SortedSet<UUID> interruptedTopics(ClusterImage image) {
        SortedSet<UUID> interrupted = new TreeSet<>();
        image.rows(TABLE).forEach((name, link) -> {
            MirrorReport report = image.rows(REPORTS).getOrDefault(name, MirrorReport.getDefaultInstance());
            boolean all = link.getPaused()
                    || link.getPhase() != MIRROR_PHASE_MIRRORING
                    || !report.getError().isEmpty();
            List<String> lost = report.getProblemsList().stream()
                    .filter(problem -> problem.getKind() == MIRROR_PROBLEM_KIND_SOURCE_DELETED
                            || problem.getKind() == MIRROR_PROBLEM_KIND_SOURCE_RECREATED)
                    .map(MirrorProblem::getSubject)
                    .toList();
            topicsOf(image, name).stream()
                    .filter(topic -> TopicStates.isCopy(topic.state()) && (all || lost.contains(topic.name())))
                    .forEach(topic -> interrupted.add(topic.topicId()));
        });
        return interrupted;
    }

    /** The fork offsets of the partitions that were promoted here. A reversed link copies beyond its fork, so it has none. */
    public static SortedMap<PartitionKey, Long> promotedForks(ClusterImage image) {
        SortedMap<PartitionKey, Long> forks = new TreeMap<>();
        for (TopicImage topic : image.topics().values()) {
            for (int number = 0; number < topic.status().getForkEpochsCount(); number++) {
                if (topic.forkOffset(number) >= 0) {
                    forks.put(new PartitionKey(topic.topicId(), number), topic.forkOffset(number));
                }
            }
        }
        return forks;
    }

    /** The partitions that a failback has truncated. */
    public static SortedMap<PartitionKey, PartitionTruncation> truncations(ClusterImage image) {
        SortedMap<PartitionKey, PartitionTruncation> truncations = new TreeMap<>();
        for (TopicImage topic : image.topics().values()) {
            for (int number = 0; number < topic.status().getTruncationsCount(); number++) {
                truncations.put(
                        new PartitionKey(topic.topicId(), number),
                        topic.status().getTruncations(number));
            }
        }
        return truncations;
    }

    /** The configured addresses of the source, followed by those of its known brokers. */
    public static String sourceOf(MirrorLink link) {
        String configured = link.getSpec().getSource();
        return link.getSourceBrokersCount() == 0
                ? configured
                : configured + "," + String.join(",", link.getSourceBrokersList());
    }
}
