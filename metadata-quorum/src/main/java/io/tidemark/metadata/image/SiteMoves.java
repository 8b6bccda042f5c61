// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import static io.tidemark.v1.TopicState.TOPIC_STATE_MIRROR;
import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;
import static io.tidemark.v1.TopicState.TOPIC_STATE_WRITABLE;

import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorNameFence;
import io.tidemark.v1.MirrorRedirect;
import io.tidemark.v1.RedirectBroker;
import io.tidemark.v1.TopicFence;
import io.tidemark.v1.TopicStatus;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The topics whose clients belong in another cluster. A redirect counts only while its link's fence or reversal stands, and never for
 * a topic that is writable or being promoted here. So the cluster that takes the writes sends nobody back.
 */
public final class SiteMoves {
    /** The redirects of other clusters' links, by {@link #holder}. */
    public static final Table<String, MirrorRedirect> REDIRECTS =
            Table.of("mirror_redirects", MirrorRedirect.parser(), SiteMoves::holder);

    /** A longer name is invalid, and must not be matched against expressions. */
    private static final int NAME_MAX_CHARS = 249;

    private SiteMoves() {}

    /** The holder of the link's fences. */
    public static String holder(MirrorRedirect redirect) {
        return redirect.getClusterId() + "/" + redirect.getLink();
    }

    /** Whether a Kafka client uses this cluster's copies of moved topics: a mirror, or one that asks for that. */
    public static boolean isPinned(String clientId) {
        return clientId.contains("no-redirect") || clientId.startsWith("tidemark-mirror");
    }

    /** Whether any topic may have a {@link #destination}. It is cheap enough for every request. */
    public static boolean hasAny(ClusterImage image) {
        for (MirrorRedirect redirect : image.rows(REDIRECTS).values()) {
            if (isInForce(image, redirect)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the link's cluster has taken over the writes, and has not given them back. */
    public static boolean isInForce(ClusterImage image, MirrorRedirect redirect) {
        if (!redirect.getEnabled() || !redirect.getPromoted()) {
            return false;
        }
        return hasFence(image, redirect)
                || isReversal(image.rows(MirrorLinks.TABLE).get(redirect.getLink()), redirect);
    }

    /** Whether a switchover is draining this cluster, and will then redirect clients. It is cheap enough for every request. */
    public static boolean isDraining(ClusterImage image) {
        for (MirrorRedirect redirect : image.rows(REDIRECTS).values()) {
            if (redirect.getEnabled() && !redirect.getPromoted() && hasFence(image, redirect)) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasFence(ClusterImage image, MirrorRedirect redirect) {
        MirrorNameFence fence = image.rows(OwnedNames.FENCES).get(holder(redirect));
        return fence != null && fence.getActive() && fence.getCreatedVersion() == redirect.getCreatedVersion();
    }

    private static boolean isReversal(@Nullable MirrorLink link, MirrorRedirect redirect) {
        return link != null
                && MirrorLinks.isFollowing(link)
                && link.getSpec().getRedirectClients()
                && link.getSourceClusterId().equals(redirect.getClusterId())
                && link.getReversesVersion() == redirect.getCreatedVersion();
    }

    /** The redirect that covers a topic, which need not exist; null if its clients stay. */
    public static @Nullable MirrorRedirect destination(ClusterImage image, String name) {
        TopicImage topic = image.topic(name);
        for (MirrorRedirect redirect : image.rows(REDIRECTS).values()) {
            if (isInForce(image, redirect)
                    && (topic == null ? selects(redirect, name) : hasTaken(image, redirect, topic))) {
                return redirect;
            }
        }
        return null;
    }

    private static boolean selects(MirrorRedirect redirect, String name) {
        return !name.isEmpty()
                && name.length() <= NAME_MAX_CHARS
                && !OwnedNames.isExempt(name)
                && OwnedNames.selects("", redirect.getTopicsList(), redirect.getExcludeTopicsList(), name);
    }

    private static boolean hasTaken(ClusterImage image, MirrorRedirect redirect, TopicImage topic) {
        if (topic.state() != TOPIC_STATE_MIRROR) {
            return isFencedBy(redirect, topic);
        }
        // The reversed link also copies the other cluster's own topics. A split gives topics to a link of another name.
        MirrorLink link = MirrorLinks.linkOf(image, topic);
        return link != null
                && link.getSpec().getRedirectClients()
                && link.getSourceClusterId().equals(redirect.getClusterId())
                && selects(redirect, topic.name());
    }

    private static boolean isFencedBy(MirrorRedirect redirect, TopicImage topic) {
        if (topic.state() != TOPIC_STATE_READ_ONLY || topic.status().getOwner().equals(MirrorLinks.DIVERGED_OWNER)) {
            return false;
        }
        String holder = holder(redirect);
        for (TopicFence fence : topic.status().getFencesList()) {
            if (fence.getActive() && fence.getHolder().equals(holder)) {
                return true;
            }
        }
        return false;
    }

    /** Whether another cluster has taken over the writes of a topic, with or without a redirect, so that this copy may lag. */
    public static boolean isSuperseded(ClusterImage image, TopicImage topic) {
        TopicStatus status = topic.status();
        if (topic.state() == TOPIC_STATE_MIRROR) {
            MirrorLink link = MirrorLinks.linkOf(image, topic);
            return link != null && link.getReversesVersion() > 0;
        } else if (topic.state() != TOPIC_STATE_READ_ONLY || status.getOwner().equals(MirrorLinks.DIVERGED_OWNER)) {
            return false;
        }
        boolean isLeftByReversal = MirrorLinks.isLinkOwner(status.getOwner())
                && status.getForksCount() > 0
                && MirrorLinks.linkOf(image, topic) == null;
        return isLeftByReversal
                || (status.getFencesList().stream().anyMatch(TopicFence::getActive) && !awaitsSwitch(image, topic));
    }

    /** Whether a topic takes no writes only until a switch that its clients can follow has ended. */
    public static boolean awaitsSwitch(ClusterImage image, TopicImage topic) {
        if (topic.state() == TOPIC_STATE_MIRROR) {
            MirrorLink link = MirrorLinks.linkOf(image, topic);
            return link != null && link.getSpec().getRedirectClients();
        }
        return image.rows(REDIRECTS).values().stream()
                .anyMatch(redirect -> redirect.getEnabled() && !redirect.getPromoted() && isFencedBy(redirect, topic));
    }

    /** The redirect that covers the whole cluster: its link has no filter, and no topic has stayed writable. Null if there is none. */
    public static @Nullable MirrorRedirect destinationOfAll(ClusterImage image) {
        for (MirrorRedirect redirect : image.rows(REDIRECTS).values()) {
            boolean selectsAll = redirect.getExcludeTopicsCount() == 0
                    && (redirect.getTopicsCount() == 0
                            || redirect.getTopicsList().contains(".*"));
            if (selectsAll && isInForce(image, redirect)) {
                boolean hasOwnTopics = image.topics().values().stream()
                        .anyMatch(topic -> !topic.isDeleted()
                                && topic.state() == TOPIC_STATE_WRITABLE
                                && !OwnedNames.isExempt(topic.name()));
                return hasOwnTopics ? null : redirect;
            }
        }
        return null;
    }

    /** The names of the existing topics that have a {@link #destination}. */
    public static SortedSet<String> movedTopics(ClusterImage image) {
        SortedSet<String> moved = new TreeSet<>();
        if (hasAny(image)) {
            image.topicIds().keySet().stream()
                    .filter(name -> destination(image, name) != null)
                    .forEach(name -> moved.add(name));
        }
        return moved;
    }

    /** The destination's brokers for the clients of one of this cluster's listeners; none if it lacks a matching listener. */
    public static List<RedirectBroker> brokers(MirrorRedirect redirect, String listener) {
        return redirect.getListenersList().stream()
                .filter(each -> each.getName().equals(listener))
                .flatMap(each -> each.getBrokersList().stream())
                .toList();
    }
}
