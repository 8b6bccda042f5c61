// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import static io.tidemark.v1.TopicState.TOPIC_STATE_MIRROR;
import static io.tidemark.v1.TopicState.TOPIC_STATE_PROMOTING;
import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;
import static io.tidemark.v1.TopicState.TOPIC_STATE_WRITABLE;

import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorName;
import io.tidemark.v1.MirrorNameFence;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.TopicStatus;
import io.tidemark.wire.ReservedNames;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The topic names that mirror links own. On its target, a link owns the selected names that its source has or that its filter
 * spells out. On a source whose writes it has taken over, it owns every selected name.
 */
public final class OwnedNames {
    /** The names of the source topics of this cluster's links, by {@link #key}. */
    public static final Table<String, MirrorName> KEPT =
            Table.of("mirror_names", MirrorName.parser(), row -> key(row.getLink(), row.getName()));

    /** The fences of other clusters' links, by {@link #holder}. */
    public static final Table<String, MirrorNameFence> FENCES =
            Table.of("mirror_name_fences", MirrorNameFence.parser(), OwnedNames::holder);

    /** The names that drills generate. A user's topic can have the same prefix. */
    private static final Pattern DRILL_NAME = Pattern.compile(ReservedNames.DRILL_PREFIX + "[0-9a-f]{12}");

    private OwnedNames() {}

    /** Names that collide have one key, because either would keep the other from being created. */
    public static String key(String link, String name) {
        return link + "/" + name.replace('.', '_');
    }

    /** The holder of the link's fences on single topics. */
    public static String holder(MirrorNameFence fence) {
        return fence.getClusterId() + "/" + fence.getLink();
    }

    /** The rows of one link. */
    public static List<MirrorName> rowsOf(ClusterImage image, String link) {
        return image.rows(KEPT).values().stream()
                .filter(row -> row.getLink().equals(link))
                .toList();
    }

    /** Whether a topic, as a command leaves it, gets a name or starts to take writes, other than as a link's copy. */
    public static boolean isTaking(ClusterImage before, TopicImage after) {
        TopicImage old = before.topics().get(after.topicId());
        if (after.isDeleted() || after.state() == TOPIC_STATE_MIRROR) {
            return false;
        }
        return old == null
                || old.isDeleted()
                || !old.name().equals(after.name())
                || (after.state() == TOPIC_STATE_WRITABLE
                        && old.state() != TOPIC_STATE_WRITABLE
                        && old.state() != TOPIC_STATE_PROMOTING)
                || isReopening(old, after);
    }

    /** A deleted link's copy with retractions becomes writable by a promotion. */
    private static boolean isReopening(@Nullable TopicImage old, TopicImage after) {
        return old != null && old.state() == TOPIC_STATE_READ_ONLY && after.state() == TOPIC_STATE_PROMOTING;
    }

    /** Why a topic that {@link #isTaking} its name may not have it; null if it may. */
    public static @Nullable String refusal(ClusterImage before, TopicImage after) {
        for (MirrorLink link : candidates(before, after.name())) {
            if (keeps(before, link, after.name())) {
                return keptBy(link, after.name());
            }
        }
        TopicImage old = before.topics().get(after.topicId());
        // An abort reopens what its link has fenced. Another link's switch may be waiting for that.
        boolean aborted = old != null && endsFence(old.status(), after.status());
        return (after.state() == TOPIC_STATE_WRITABLE && !aborted) || isReopening(old, after)
                ? fenceOn(before, after.name())
                : null;
    }

    /**
     * Why a Kafka client's request for a missing topic must not create it; null if it may. Nobody chose this cluster for that
     * topic, so it is enough that a link selects the name, unless the link leaves no name for the cluster's own topics.
     */
    public static @Nullable String automaticRefusal(ClusterImage image, String name) {
        for (MirrorLink link : candidates(image, name)) {
            MirrorSpec spec = link.getSpec();
            boolean selectsAll = spec.getPrefix().isEmpty()
                    && (spec.getTopicsCount() == 0 || spec.getTopicsList().contains(".*"));
            // The selected topics that a cluster had before a reversal have all moved to the other one.
            if (keeps(image, link, name) || ((!selectsAll || link.getReversesVersion() > 0) && selects(link, name))) {
                return keptBy(link, name);
            }
        }
        String fence = fenceOn(image, name);
        return fence == null ? StayingNames.automaticRefusal(image, name) : fence;
    }

    /** The links that may own a name. None does while one of the cluster's own topics has it. */
    public static List<MirrorLink> candidates(ClusterImage image, String name) {
        TopicImage present = image.topic(name);
        if (isExempt(name)
                || (present != null && !MirrorLinks.isLinkOwner(present.status().getOwner()))) {
            return List.of();
        }
        return image.rows(MirrorLinks.TABLE).values().stream()
                .filter(MirrorLinks::isFollowing)
                .toList();
    }

    /** Whether a link's filters select the source topic whose copy would have this name. */
    public static boolean selects(MirrorLink link, String name) {
        MirrorSpec spec = link.getSpec();
        return selects(spec.getPrefix(), spec.getTopicsList(), spec.getExcludeTopicsList(), name);
    }

    /** The refusal of a name that a link of this cluster owns. */
    public static String keptBy(MirrorLink link, String name) {
        return "the name " + name + " belongs to mirror " + link.getSpec().getName()
                + ", which copies that topic from cluster "
                + link.getSourceClusterId() + "; write to that cluster, choose another name, or exclude this one with"
                + " `tidemark mirror alter`";
    }

    private static boolean keeps(ClusterImage image, MirrorLink link, String name) {
        MirrorSpec spec = link.getSpec();
        MirrorName row = image.rows(KEPT).get(key(spec.getName(), name));
        if (row != null) {
            return selects(link, row.getName());
        } else if (link.getReversesVersion() > 0 && link.getSourceBrokersCount() == 0) {
            // The first synchronization stores the names and then the brokers. Until then, any name may be in use
            // there.
            return selects(link, name);
        }
        return spec.getTopicsList().stream()
                        .anyMatch(expression -> name.equals(spec.getPrefix() + expression.replace("\\.", ".")))
                && selects(link, name);
    }

    private static @Nullable String fenceOn(ClusterImage image, String name) {
        for (MirrorNameFence fence : image.rows(FENCES).values()) {
            if (fence.getActive()
                    && !isExempt(name)
                    && selects(fence.getPrefix(), fence.getTopicsList(), fence.getExcludeTopicsList(), name)) {
                return "topic " + name + " cannot be writable here, because mirror " + fence.getLink() + " of cluster "
                        + fence.getClusterId() + " has taken over the writes to that name; write to that cluster, or"
                        + " run `tidemark mirror unfence " + fence.getLink() + "` here if that mirror is gone";
            }
        }
        return null;
    }

    /** Only a link's own request ends its fence with a later version. */
    private static boolean endsFence(TopicStatus before, TopicStatus after) {
        return before.getFencesList().stream()
                .anyMatch(old -> old.getActive()
                        && after.getFencesList().stream()
                                .anyMatch(fence -> fence.getHolder().equals(old.getHolder())
                                        && fence.getVersion() > old.getVersion()));
    }

    /** Links copy neither the brokers' own topics nor those of drills. */
    public static boolean isExempt(String name) {
        return name.equals(ReservedNames.OFFSETS_TOPIC)
                || name.equals(ReservedNames.TRANSACTION_TOPIC)
                || DRILL_NAME.matcher(name).matches();
    }

    static boolean selects(String prefix, List<String> topics, List<String> excluded, String name) {
        if (!name.startsWith(prefix)) {
            return false;
        }
        String plain = name.substring(prefix.length());
        // An expression that is too expensive counts towards a refusal, which is the safe side.
        return (topics.isEmpty() || matchesAny(topics, plain, true)) && !matchesAny(excluded, plain, false);
    }

    private static boolean matchesAny(List<String> expressions, String name, boolean undecided) {
        return expressions.stream()
                .anyMatch(expression -> BoundedMatch.decide(expression, name).orElse(undecided));
    }
}
