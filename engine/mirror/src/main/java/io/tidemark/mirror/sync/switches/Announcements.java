// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync.switches;

import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorNameFence;
import io.tidemark.v1.MirrorRedirect;

/** What a link tells its source about itself. Each message has the link's version, so that the source can refuse a late one. */
public final class Announcements {
    private Announcements() {}

    /** The fence on the names that a link of the cluster {@code clusterId} selects. */
    public static MirrorNameFence nameFence(String clusterId, MirrorLink link, boolean active) {
        return MirrorNameFence.newBuilder()
                .setClusterId(clusterId)
                .setLink(link.getSpec().getName())
                .setVersion(link.getVersion())
                .setCreatedVersion(link.getCreatedVersion())
                .setActive(active)
                .setPrefix(link.getSourcePrefix())
                .addAllTopics(link.getSpec().getTopicsList())
                .addAllExcludeTopics(link.getSpec().getExcludeTopicsList())
                .build();
    }

    /** Its redirect, without the listeners. */
    public static MirrorRedirect.Builder redirect(String clusterId, MirrorLink link) {
        return MirrorRedirect.newBuilder()
                .setClusterId(clusterId)
                .setLink(link.getSpec().getName())
                .setVersion(link.getVersion())
                .setCreatedVersion(link.getCreatedVersion())
                .setEnabled(link.getSpec().getRedirectClients())
                .setPromoted(!MirrorLinks.isFollowing(link))
                .addAllTopics(link.getSpec().getTopicsList())
                .addAllExcludeTopics(link.getSpec().getExcludeTopicsList());
    }
}
