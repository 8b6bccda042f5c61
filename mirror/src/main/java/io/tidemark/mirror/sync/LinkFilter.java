// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.v1.MirrorLink;
import io.tidemark.wire.ReservedNames;

/** The topics and groups of its source that a link selects. */
public final class LinkFilter {
    private final MirrorLink link;
    private final NameFilter topics;
    private final NameFilter groups;

    /** Throws {@link LinkException} if an expression is invalid. */
    public LinkFilter(MirrorLink link) {
        this.link = link;
        this.topics = new NameFilter(link.getSpec().getTopicsList());
        this.groups = new NameFilter(link.getSpec().getGroupsList());
    }

    /** Whether the filters select a topic by its name in the source. */
    public boolean selectsTopic(String sourceName) {
        return sourceName.startsWith(link.getSourcePrefix()) && topics.selects(plain(sourceName));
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
        return groups.selects(groupId);
    }

    /** The name of a selected topic's copy. */
    public String localName(String sourceName) {
        return link.getSpec().getPrefix() + plain(sourceName);
    }

    private String plain(String sourceName) {
        return sourceName.substring(link.getSourcePrefix().length());
    }

    /** A drill names its scratch topic and its own link alike. */
    private boolean isOfAnotherDrill(String plain) {
        return plain.startsWith(ReservedNames.DRILL_PREFIX)
                && !plain.equals(link.getSpec().getName());
    }
}
