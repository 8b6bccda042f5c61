// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorName;
import io.tidemark.v1.MirrorNameClaim;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The names of the topics whose writes stay on a link's source. After a switch, clients reach both clusters, so a topic of such a name
 * here would be a second writable copy. Before the first switch, the two clusters' names are unrelated.
 */
public final class StayingNames {
    /** The names as of each link's last contact with its source, by {@link #key}. */
    public static final Table<String, MirrorName> TABLE =
            Table.of("mirror_staying_names", MirrorName.parser(), row -> key(row.getLink(), row.getName()));

    /** The names that other clusters are about to take. */
    public static final Table<String, MirrorNameClaim> CLAIMS =
            Table.of("mirror_name_claims", MirrorNameClaim.parser(), MirrorNameClaim::getName);

    private StayingNames() {}

    /** The key of a row. */
    public static String key(String link, String name) {
        return link + "/" + name;
    }

    /** Whether a topic with this status takes writes. */
    public static boolean isWritable(TopicStatus status) {
        return status.getState() == TopicState.TOPIC_STATE_WRITABLE
                || status.getState() == TopicState.TOPIC_STATE_UNSPECIFIED;
    }

    /**
     * Whether a topic, as a command leaves it, is writable under a name that took no writes here. Reopening a topic under its own name
     * does not count, because that is how an operator overrules the other cluster.
     */
    public static boolean addsWriter(ClusterImage before, TopicImage after) {
        TopicImage holder = before.topic(after.name());
        return after.state() == TopicState.TOPIC_STATE_WRITABLE
                && (holder == null
                        || (!holder.topicId().equals(after.topicId())
                                && holder.state() != TopicState.TOPIC_STATE_WRITABLE));
    }

    /** Those of the names that are writable topics of this cluster. */
    public static List<String> writableHere(ClusterImage image, List<String> names) {
        return names.stream()
                .filter(name -> {
                    TopicImage own = image.topic(name);
                    return own != null && own.state() == TopicState.TOPIC_STATE_WRITABLE;
                })
                .toList();
    }

    /** The stored names of one link, in order. */
    public static List<String> of(ClusterImage image, String link) {
        return image.rows(TABLE).values().stream()
                .filter(row -> row.getLink().equals(link))
                .map(MirrorName::getName)
                .sorted()
                .toList();
    }

    /** Whether a switch of the link brings clients that know the source's topics by the same names. A drill's link brings none. */
    public static boolean sharesNames(MirrorLink link) {
        return link.getSpec().getPrefix().isEmpty()
                && link.getSourcePrefix().isEmpty()
                && !OwnedNames.isExempt(link.getSpec().getName());
    }

    /** The links whose source's topic of this name must remain the only writable one. */
    public static List<MirrorLink> guarding(ClusterImage image, String name) {
        return image.rows(MirrorLinks.TABLE).values().stream()
                .filter(link -> !MirrorLinks.isFollowing(link) || link.getReversesVersion() > 0)
                .filter(link -> sharesNames(link) && !OwnedNames.isExempt(name) && !isTakenOver(image, link, name))
                .toList();
    }

    /** After a split, another link may have failed the topic over while the source was down. */
    private static boolean isTakenOver(ClusterImage image, MirrorLink link, String name) {
        return image.rows(MirrorLinks.TABLE).values().stream()
                .anyMatch(other -> !other.equals(link)
                        && other.getSourceClusterId().equals(link.getSourceClusterId())
                        && !MirrorLinks.isFollowing(other)
                        && OwnedNames.selects(other, name));
    }

    /** Whether the link's source had a writable topic of this name at the last contact. */
    public static boolean isStored(ClusterImage image, MirrorLink link, String name) {
        return image.rows(TABLE).containsKey(key(link.getSpec().getName(), name));
    }

    /** Why the stored names forbid the automatic creation of a topic; null if they do not. */
    static @Nullable String automaticRefusal(ClusterImage image, String name) {
        return guarding(image, name).stream()
                .filter(link -> isStored(image, link, name))
                .map(link -> refusal(link, name))
                .findFirst()
                .orElse(null);
    }

    /** The refusal of a name that the link's source has. */
    public static String refusal(MirrorLink link, String name) {
        return "topic " + name + " takes its writes on cluster " + link.getSourceClusterId() + ", and mirror "
                + link.getSpec().getName() + " has not moved it; write to that cluster, choose another name, or make"
                + " it read-only there with `tidemark topic set-state`. If that cluster is lost, restore the topic"
                + " here, or create it under another name and rename it";
    }
}
