// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_NAME_CLASH;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_SOURCE_DELETED;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_SOURCE_RECREATED;
import static io.tidemark.v1.TopicState.TOPIC_STATE_MIRROR;
import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.mirror.source.UnlistedStates;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicStatus;
import io.tidemark.wire.ReservedNames;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The comparison of a source's topics with the target's. It never deletes or overwrites a local topic.
 *
 * @param missing source topics to create, by local name
 * @param resumable read-only topics that a deleted link of the same name copied from the same source topic
 * @param followed mirror topics whose source topic exists
 */
public record TopicSync(
        SortedMap<String, SourceTopic> missing,
        List<TopicImage> resumable,
        List<Pair> followed,
        List<MirrorProblem> problems) {

    /** A mirror topic and its source. */
    public record Pair(TopicImage local, SourceTopic source) {
        /** Whether the source has more partitions. */
        public boolean lacksPartitions() {
            return local.partitions().size() < source.partitions();
        }
    }

    /** Compares the source's topics with an image. */
    public static TopicSync of(ClusterImage image, MirrorLink link, List<SourceTopic> topics) {
        TopicSync sync = new TopicSync(new TreeMap<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        SortedMap<String, SourceTopic> byName = new TreeMap<>();
        topics.forEach(topic -> byName.put(topic.name(), topic));
        for (TopicImage local : Links.topicsOf(image, link)) {
            sync.compare(link, local, byName.remove(local.status().getOrigins(0).getTopic()));
        }
        LinkFilter filter = new LinkFilter(link);
        for (SourceTopic source : byName.values()) {
            if (filter.selects(source, image.clusterId())) {
                sync.place(image, link, filter.localName(source.name()), source);
            }
        }
        return sync;
    }

    private void compare(MirrorLink link, TopicImage local, @Nullable SourceTopic source) {
        if (source == null) {
            problems.add(Links.problem(
                    MIRROR_PROBLEM_KIND_SOURCE_DELETED,
                    local.name(),
                    "the source topic was deleted or renamed, or an ACL hides it; the copy stays until you delete it"));
        } else if (isCopyOf(link, local, source)) {
            followed.add(new Pair(local, source));
        } else {
            problems.add(Links.problem(
                    MIRROR_PROBLEM_KIND_SOURCE_RECREATED,
                    local.name(),
                    "the source topic was recreated or restored, and this copy still has the old records; `tidemark mirror resync "
                            + link.getSpec().getName()
                            + "` keeps this copy under another name and copies the new topic"));
        }
    }

    private void place(ClusterImage image, MirrorLink link, String name, SourceTopic source) {
        TopicImage local = image.topic(name);
        // A name that only collides with an internal topic's would keep the brokers from creating that topic.
        if (ReservedNames.isInternalTopic(name.replace('.', '_'))) {
            problems.add(
                    Links.problem(
                            MIRROR_PROBLEM_KIND_NAME_CLASH,
                            name,
                            "not mirrored, because this cluster reserves the name for an internal topic; exclude the topic, or use a prefix"));
        } else if (local == null) {
            missing.put(name, source);
        } else if (local.state() == TOPIC_STATE_READ_ONLY && isCopyOf(link, local, source)) {
            resumable.add(local);
        } else {
            problems.add(
                    Links.problem(
                            MIRROR_PROBLEM_KIND_NAME_CLASH,
                            name,
                            "not mirrored, because a local topic already has this name; rename the local topic, or use a prefix"));
        }
    }

    private static boolean isCopyOf(MirrorLink link, TopicImage local, SourceTopic source) {
        TopicStatus wanted = statusOf(link, source);
        return local.status().getOwner().equals(wanted.getOwner())
                && local.status().getOriginsCount() > 0
                && local.status().getOrigins(0).equals(wanted.getOrigins(0));
    }

    /** Whether every selected topic that can be mirrored exists with all its partitions. */
    public boolean isComplete() {
        return missing.isEmpty() && resumable.isEmpty() && followed.stream().noneMatch(Pair::lacksPartitions);
    }

    /** The local names of the copies whose source topic is gone. */
    public List<String> orphans() {
        return problems.stream()
                .filter(problem -> problem.getKind() == MIRROR_PROBLEM_KIND_SOURCE_DELETED)
                .map(MirrorProblem::getSubject)
                .toList();
    }

    /** Takes the copies of replaced topics out of the link, so that no failover promotes them. A migrated cluster can have such copies. */
    public List<TopicAlteration> discardedCopies(ClusterImage image) {
        return orphans().stream()
                .flatMap(name -> Stream.ofNullable(image.topic(name)))
                .filter(UnlistedStates::contain)
                .map(Reversal::leaveBehind)
                .toList();
    }

    /**
     * Gives their further origins to the copies whose source topic has become a mirror, as a switchover makes it. They keep
     * those until they have caught up with its promotion.
     */
    public List<TopicAlteration> newlyChained(MirrorLink link, String clusterId) {
        return followed.stream()
                .filter(pair -> pair.local().status().getOriginsCount() == 1
                        && !pair.source().originClusterIds().isEmpty()
                        // After a switchover from this cluster, a node that lags still lists its mirror topics.
                        && !pair.source().originClusterIds().contains(clusterId))
                .map(pair -> TopicAlteration.newBuilder()
                        .setTopicId(Uuids.toBytes(pair.local().topicId()))
                        .addAllOrigins(statusOf(link, pair.source()).getOriginsList())
                        .build())
                .toList();
    }

    /** The status of a new mirror topic. */
    public static TopicStatus statusOf(MirrorLink link, SourceTopic source) {
        TopicStatus.Builder status = TopicStatus.newBuilder()
                .setState(TOPIC_STATE_MIRROR)
                .setCleanupHeld(source.cleanupHeld())
                .setOwner(MirrorLinks.owner(link.getSpec().getName()));
        status.addOriginsBuilder()
                .setClusterId(link.getSourceClusterId())
                .setTopicId(Uuids.toBytes(source.topicId()))
                .setTopic(source.name());
        source.originClusterIds().forEach(id -> status.addOriginsBuilder().setClusterId(id));
        return status.build();
    }
}
