// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_MIRRORING;

import io.tidemark.metadata.control.TopicName;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.OwnedNames;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.mirror.sync.Links;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorNameClaim;
import io.tidemark.v1.MirrorNameFence;
import io.tidemark.v1.MirrorSpec;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The admin operations on name fences. They block, and fail with {@link LinkException}. Thread-safe. */
final class NameFences {
    private static final Logger LOG = LoggerFactory.getLogger(NameFences.class);
    private static final int ID_MAX_CHARS = 255;

    private final TargetCluster target;

    NameFences(TargetCluster target) {
        this.target = target;
    }

    /** Applies the request of another cluster's link. */
    void accept(MirrorNameFence fence) {
        requireForeignLink(
                target.image(),
                fence.getClusterId(),
                fence.getCreatedVersion(),
                MirrorSpec.newBuilder()
                        .setName(fence.getLink())
                        .setPrefix(fence.getPrefix())
                        .addAllTopics(fence.getTopicsList())
                        .addAllExcludeTopics(fence.getExcludeTopicsList()));
        // A switch repeats its request with every step.
        if (!fence.equals(target.image().rows(OwnedNames.FENCES).get(OwnedNames.holder(fence)))) {
            submit(fence);
        }
    }

    /** Keeps a name free for a topic that another cluster is about to create. */
    void accept(MirrorNameClaim claim) {
        Links.require(
                !claim.getClusterId().isBlank()
                        && claim.getClusterId().length() <= ID_MAX_CHARS
                        && TopicName.problem(claim.getName()) == null,
                "a claim needs a cluster id and a valid topic name");
        target.submit(ChangeMirror.newBuilder().setNameClaim(claim));
    }

    /** Checks the identity, name and filters with which another cluster's link presents itself. */
    static void requireForeignLink(ClusterImage image, String clusterId, long createdVersion, MirrorSpec.Builder spec) {
        Links.require(
                !clusterId.isBlank()
                        && clusterId.length() <= ID_MAX_CHARS
                        && !clusterId.equals(image.clusterId())
                        && createdVersion > 0,
                "the request does not describe a mirror of another cluster");
        Links.validate(spec.setSource(clusterId).build());
    }

    /** Lifts the fence of one link. Repeating that is no error. */
    void lift(String linkName, String clusterId) {
        submit(find(target.image(), linkName, clusterId).toBuilder()
                .setActive(false)
                .build());
    }

    /** A lifted fence also makes a name ambiguous, because a repeated command must not go on to lift another cluster's. */
    static MirrorNameFence find(ClusterImage image, String linkName, String clusterId) {
        List<MirrorNameFence> fences = image.rows(OwnedNames.FENCES).values().stream()
                .filter(fence -> fence.getLink().equals(linkName)
                        && (clusterId.isEmpty() || fence.getClusterId().equals(clusterId)))
                .toList();
        Links.require(
                !fences.isEmpty(),
                "no mirror with this name" + (clusterId.isEmpty() ? "" : " in cluster " + clusterId)
                        + " has reserved names on this cluster; run the command on the mirror's old source");
        Links.require(
                fences.size() == 1,
                "mirrors of several clusters have this name: "
                        + fences.stream()
                                .map(fence -> fence.getClusterId() + (fence.getActive() ? "" : " (lifted)"))
                                .collect(Collectors.joining(", "))
                        + "; choose one with --target-cluster-id");
        return fences.get(0);
    }

    /** Lifts a deleted link's fence on its source, if that responds. */
    void onDeleted(MirrorLink link) {
        if (!Links.controlsSource(link) || (link.getPhase() == MIRROR_PHASE_MIRRORING && !link.getSourceFenced())) {
            return;
        }
        try {
            SourceSearch search = SourceSearch.run(target, link);
            Links.require(search.found(), "it does not respond");
            try (SourceControl control = new SourceControl(search.address())) {
                control.setNameFence(target, link, false);
                if (link.getSpec().getRedirectClients() && MirrorLinks.isFollowing(link)) {
                    // The producers of a drained source must not keep waiting.
                    MirrorLink ended = link.toBuilder()
                            .setSpec(link.getSpec().toBuilder().setRedirectClients(false))
                            .build();
                    new RedirectSender(target).update(control, ended);
                }
            }
        } catch (RuntimeException failure) {
            LOG.warn(
                    "The old source of the deleted mirror {} may still refuse its topic names ({}); run `tidemark mirror unfence` there",
                    link.getSpec().getName(),
                    failure.getMessage());
        }
    }

    private void submit(MirrorNameFence fence) {
        target.submit(ChangeMirror.newBuilder().setNameFence(fence));
    }
}
