// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.TopicState.TOPIC_STATE_MIRROR;
import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;

import io.tidemark.client.admin.DrillTopics;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.TopicAlteration;
import java.util.List;

/** The topics and groups of its source that a link selects. */
public final class LinkFilter {
    private final MirrorLink link;
    private final NameFilter topics;
    private final NameFilter groups;
    private final NameFilter excludedTopics;
    private final NameFilter excludedGroups;

    /** Throws {@link LinkException} if an expression is invalid. */
    public LinkFilter(MirrorLink link) {
        this.link = link;
        this.topics = new NameFilter(link.getSpec().getTopicsList());
        this.groups = new NameFilter(link.getSpec().getGroupsList());
        this.excludedTopics = new NameFilter(link.getSpec().getExcludeTopicsList());
        this.excludedGroups = new NameFilter(link.getSpec().getExcludeGroupsList());
    }

    /** Whether the filters select a topic by its name in the source. */
    public boolean selectsTopic(String sourceName) {
        return sourceName.startsWith(link.getSourcePrefix())
                && topics.selects(plain(sourceName))
                && !excludedTopics.matchesAny(plain(sourceName));
    }

    /** Whether the link should copy a source topic into the cluster. */
    public boolean selects(SourceTopic topic, String clusterId) {
        // Cluster ids identify a loop whatever the link names, prefixes and addresses are.
        return !topic.originClusterIds().contains(clusterId)
                && selectsTopic(topic.name())
                && !isOfAnotherDrill(plain(topic.name()));
    }

    /** Whether the filters select a group. */
    public boolean selectsGroup(String groupId) {
        return groups.selects(groupId) && !excludedGroups.matchesAny(groupId);
    }

    /** The name of a selected topic's copy. */
    public String localName(String sourceName) {
        return link.getSpec().getPrefix() + plain(sourceName);
    }

    /** Makes the copies of topics that are no longer selected read-only. The link continues them if they are selected again. */
    public List<TopicAlteration> dropped(ClusterImage image) {
        return Links.topicsOf(image, link).stream()
                .filter(topic -> topic.state() == TOPIC_STATE_MIRROR
                        && !selectsTopic(topic.status().getOrigins(0).getTopic()))
                .map(topic -> TopicAlteration.newBuilder()
                        .setTopicId(Uuids.toBytes(topic.topicId()))
                        .setState(TOPIC_STATE_READ_ONLY)
                        .build())
                .toList();
    }

    String plain(String sourceName) {
        return sourceName.substring(link.getSourcePrefix().length());
    }

    /** A drill names its scratch topic and its own link alike. */
    private boolean isOfAnotherDrill(String plain) {
        return DrillTopics.isDrillTopic(plain) && !plain.equals(link.getSpec().getName());
    }
}
