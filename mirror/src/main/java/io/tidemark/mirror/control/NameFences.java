// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_MIRRORING;

import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.internal.OwnedNames;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.mirror.sync.Links;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorNameFence;
import io.tidemark.v1.MirrorSpec;
import java.util.List;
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
        if (target.image().featureLevel() < FeatureLevel.OWNED_NAMES) {
            throw new LinkException(
                    ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL,
                    "fencing names requires feature level " + FeatureLevel.OWNED_NAMES
                            + "; run `tidemark features upgrade` first");
        }
        Links.require(
                !fence.getClusterId().isBlank()
                        && fence.getClusterId().length() <= ID_MAX_CHARS
                        && !fence.getClusterId().equals(target.image().clusterId())
                        && fence.getCreatedVersion() > 0,
                "the request does not describe a mirror of another cluster");
        Links.validate(MirrorSpec.newBuilder()
                .setName(fence.getLink())
                .setSource(fence.getClusterId())
                .setPrefix(fence.getPrefix())
                .addAllTopics(fence.getTopicsList())
                .addAllExcludeTopics(fence.getExcludeTopicsList())
                .build());
        // A switch repeats its request with every step.
        if (!fence.equals(target.image().rows(OwnedNames.FENCES).get(OwnedNames.holder(fence)))) {
            submit(fence);
        }
    }

    /** Lifts the fences of the links with this name. Repeating that is no error. */
    void lift(String linkName) {
        List<MirrorNameFence> fences = target.image().rows(OwnedNames.FENCES).values().stream()
                .filter(fence -> fence.getLink().equals(linkName))
                .toList();
        Links.require(
                !fences.isEmpty(),
                "no mirror with this name has fenced this cluster; run the command on the mirror's old source");
        fences.forEach(fence -> submit(fence.toBuilder().setActive(false).build()));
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
                control.liftNameFence(target, link);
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
