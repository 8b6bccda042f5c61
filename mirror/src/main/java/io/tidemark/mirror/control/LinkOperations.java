// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_DRAINING;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILING_BACK;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_MIRRORING;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.remote.CommandParts;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.Reversal;
import io.tidemark.mirror.sync.SwitchDecision;
import io.tidemark.mirror.sync.TopicSync;
import io.tidemark.v1.AlterMirrorRequest;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPlan;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.MirrorReport;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.MirrorTail;
import io.tidemark.v1.ReverseMirrorRequest;
import io.tidemark.v1.SwitchMirrorRequest;
import io.tidemark.v1.TopicDescription;
import java.util.List;

/** The admin operations on links. They block, and fail with {@link LinkException}. Thread-safe. */
final class LinkOperations {
    private final TargetCluster target;
    private final LinkDescriptions descriptions;

    LinkOperations(TargetCluster target, LinkDescriptions descriptions) {
        this.target = target;
        this.descriptions = descriptions;
    }

    MirrorDescription create(MirrorSpec spec) {
        Links.validate(spec);
        ClusterImage image = target.image();
        if (image.featureLevel() < FeatureLevel.TOPIC_STATES) {
            throw new LinkException(
                    ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL,
                    "mirroring requires feature level " + FeatureLevel.TOPIC_STATES
                            + "; run `tidemark features upgrade` first");
        }
        MirrorLink present = image.rows(MirrorLinks.TABLE).get(spec.getName());
        if (present != null) {
            Links.require(
                    present.getSpec().equals(spec) && present.getPhase() == MIRROR_PHASE_MIRRORING,
                    "a mirror with this name already exists; delete it or choose another name");
            return LinkDescriptions.summary(image, present);
        }
        Links.require(
                spec.getReplicationFactor() <= image.brokers().size(),
                "the replication factor exceeds this cluster's "
                        + image.brokers().size() + " brokers");
        try (MirrorSource source = MirrorSource.open(target.resolve(spec.getSource(), spec))) {
            if (spec.getSyncAcls()) {
                target.requireAclSync();
            }
            String clusterId = source.clusterId();
            Links.require(!clusterId.isEmpty(), "the source is still starting; retry");
            Links.require(
                    !clusterId.equals(image.clusterId()),
                    "the source at " + spec.getSource() + " has this cluster's id, " + clusterId
                            + ", and a cluster cannot mirror itself; give the address of another cluster");
            MirrorLink link = MirrorLink.newBuilder()
                    .setSpec(spec)
                    .setSourceClusterId(clusterId)
                    .setPhase(MIRROR_PHASE_MIRRORING)
                    .addAllSourceBrokers(
                            source.brokers().stream().limit(Links.BROKERS_MAX).toList())
                    .build();
            List<MirrorProblem> clashes = TopicSync.of(image, link, source.topics()).problems().stream()
                    .limit(LinkCoordinator.PROBLEMS_MAX)
                    .toList();
            target.submit(Links.change(link)
                    .setLink(link)
                    .setReport(MirrorReport.newBuilder().addAllProblems(clashes)));
        }
        return summary(spec.getName());
    }

    List<MirrorDescription> list() {
        ClusterImage image = target.image();
        return image.rows(MirrorLinks.TABLE).values().stream()
                .map(link -> LinkDescriptions.summary(image, link))
                .toList();
    }

    MirrorDescription describe(String name) {
        ClusterImage image = target.image();
        return descriptions.describe(image, find(image, name));
    }

    MirrorDescription alter(AlterMirrorRequest request) {
        MirrorLink link = find(target.image(), request.getName());
        MirrorLink.Builder next = link.toBuilder();
        if (request.hasPaused()) {
            Links.require(
                    link.getPhase() == MIRROR_PHASE_MIRRORING,
                    "a mirror cannot be paused or resumed once a switch has begun");
            next.setPaused(request.getPaused());
        }
        if (request.hasThrottleBytesPerS()) {
            next.getSpecBuilder().setThrottleBytesPerS(request.getThrottleBytesPerS());
        }
        if (request.hasSource()) {
            next.clearSourceBrokers().getSpecBuilder().setSource(request.getSource());
        }
        Links.validate(next.getSpec());
        if (request.hasSource()) {
            try (MirrorSource source = MirrorSource.open(target.resolve(request.getSource(), link.getSpec()))) {
                Links.requireSource(next.build(), source.clusterId());
            }
        }
        target.submit(Links.change(link).setLink(next));
        return summary(request.getName());
    }

    MirrorDescription delete(String name) {
        MirrorDescription before = summary(name);
        target.submit(Links.change(before.getLink()).setDelete(true));
        return before;
    }

    MirrorPlan startSwitch(SwitchMirrorRequest request) {
        String reverseSource = request.getOptions().getReverseSource();
        if (!reverseSource.isEmpty()) {
            // Throws if an address is malformed.
            ClientConfig.of(reverseSource);
        }
        ClusterImage image = target.image();
        SwitchDecision decision =
                new SwitchDecision(image, descriptions.describe(image, find(image, request.getName())), request);
        MirrorPlan.Builder plan = decision.plan().toBuilder();
        MirrorLink next = decision.change().getLink();
        if (next.getPhase() == MIRROR_PHASE_DRAINING || next.getPhase() == MIRROR_PHASE_FAILING_BACK) {
            plan.addAllTails(checkSource(image, next));
            if (target.broker().loops().tls() != null
                    && Links.controlsSource(next)
                    && !next.getOptions().getNoReverse()) {
                plan.addWarnings(
                        "the reversed link copies only if the source's brokers have a file for this cluster in mirror.credentials.dir");
            }
        }
        if (request.getExecute()) {
            target.submit(decision.change().toBuilder());
        }
        return plan.build();
    }

    /** Finds obstacles before anything becomes read-only, and returns the tails that a failback would keep. */
    private List<MirrorTail> checkSource(ClusterImage image, MirrorLink link) {
        if (!Links.controlsSource(link)) {
            try (MirrorSource source = MirrorSource.open(target.sourceOf(link))) {
                Links.requireSource(link, source.clusterId());
            }
            return List.of();
        }
        try (SourceControl source = new SourceControl(target.sourceOf(link))) {
            List<TopicDescription> topics = source.topics(image, link);
            boolean failback = link.getPhase() == MIRROR_PHASE_FAILING_BACK;
            MirrorLink other = source.counterpart(link).orElse(null);
            if (other != null && Reversal.isReverseOf(other, link, image.clusterId())) {
                return other.getTailsList();
            }
            boolean replaceable =
                    other == null || Links.isFinished(other) || other.getCreatedVersion() == link.getReversesVersion();
            Links.require(
                    replaceable || (!failback && link.getOptions().getNoReverse()),
                    "the link cannot be reversed, because the source has another mirror with this name; delete that one first");
            List<SourceControl.Match> matches = SourceControl.match(image, link, topics);
            SourceControl.requireOriginals(matches);
            if (!failback && link.getOptions().getNoReverse()) {
                return List.of();
            }
            source.requireMayReverse(link);
            ReverseMirrorRequest preview = SourceControl.reversal(image, link, topics, source.highWatermarks(matches));
            Links.require(
                    Reversal.sizeBoundBytes(image, link, preview) < CommandParts.ENTRY_MAX_BYTES,
                    "the mirror has too many topics to reverse in one metadata entry; use several mirrors with fewer topics each");
            return failback ? preview.getLink().getTailsList() : List.of();
        } catch (TidemarkException failure) {
            throw new LinkException("this switch needs the source, and only a failover works without it. Source "
                    + link.getSpec().getSource() + ": " + failure.getMessage());
        }
    }

    MirrorDescription reverse(ReverseMirrorRequest request) {
        ChangeMirror.Builder change = Reversal.accept(target.image(), request);
        if (change != null) {
            target.submit(change);
        }
        return summary(request.getLink().getSpec().getName());
    }

    private MirrorDescription summary(String name) {
        ClusterImage image = target.image();
        return LinkDescriptions.summary(image, find(image, name));
    }

    private static MirrorLink find(ClusterImage image, String name) {
        MirrorLink link = image.rows(MirrorLinks.TABLE).get(name);
        if (link == null) {
            throw new LinkException(
                    "this cluster has no such mirror; mirrors are managed on their target, see `tidemark mirror list`");
        }
        return link;
    }
}
