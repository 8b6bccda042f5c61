// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_REQUEST;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_TOPIC_NOT_WRITABLE;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.OwnedNames;
import io.tidemark.metadata.image.StayingNames;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorName;
import io.tidemark.v1.MirrorNameFence;
import io.tidemark.v1.TopicAlteration;

/** Stores and enforces {@link OwnedNames}. Nothing happens below their feature level, at which a voter may do neither. */
final class NameOwnership {
    private static final int FENCES_MAX = 64;

    private NameOwnership() {}

    static boolean isSupported(ClusterDraft cluster) {
        return cluster.before().featureLevel() >= FeatureLevel.OWNED_NAMES;
    }

    /** Checks the outcome of any command, so that no way to get a name needs a check of its own. */
    static Decision enforce(ClusterDraft cluster, ClusterCommand command, Decision decision) {
        ClusterDelta delta = decision.delta();
        if (delta == null || command instanceof TopicStateCommands.ChangeLink || !isSupported(cluster)) {
            return decision;
        }
        for (TopicImage topic : delta.newTopics()) {
            if (!OwnedNames.isTaking(cluster.before(), topic)) {
                continue;
            }
            String refusal = OwnedNames.refusal(cluster.before(), topic);
            if (refusal == null && StayingNames.addsWriter(cluster.before(), topic)) {
                refusal = NameClaims.refusal(cluster, topic);
            }
            if (refusal != null) {
                return cluster.refused(ERROR_CODE_TOPIC_NOT_WRITABLE, refusal);
            }
        }
        return decision;
    }

    /** Completes a change of a link. A link keeps names only while it follows its source. */
    static void onLinkChange(ClusterDraft cluster, ChangeMirror change) {
        if (!isSupported(cluster)) {
            return;
        }
        String name = change.getName();
        MirrorLink link = cluster.rows(MirrorLinks.TABLE).get(name);
        if (cluster.before().featureLevel() >= FeatureLevel.STAYING_NAMES) {
            changeStayingNames(cluster, change, link == null);
        }
        if (link == null || !MirrorLinks.isFollowing(link)) {
            OwnedNames.rowsOf(cluster.before(), name).forEach(row -> release(cluster, name, row.getName()));
            return;
        }
        change.getReleaseNamesList().forEach(topic -> release(cluster, name, topic));
        change.getKeepNamesList().forEach(topic -> keep(cluster, name, topic));
        // A resync or a reversal frees a name for a copy that a later entry creates.
        for (TopicAlteration alteration : change.getTopicsList()) {
            TopicImage topic = cluster.liveTopic(Uuids.of(alteration.getTopicId()));
            if (topic != null && (alteration.hasNewName() || alteration.getOriginsCount() > 0)) {
                keep(cluster, name, topic.name());
            }
        }
        String holder = link.getSourceClusterId() + "/" + name;
        MirrorNameFence fence = cluster.rows(OwnedNames.FENCES).get(holder);
        if (fence != null && reverses(link, fence)) {
            cluster.remove(OwnedNames.FENCES, holder);
        }
    }

    private static void changeStayingNames(ClusterDraft cluster, ChangeMirror change, boolean isDeleted) {
        String link = change.getName();
        for (String name : isDeleted ? StayingNames.of(cluster.before(), link) : change.getRemoveStayingNamesList()) {
            cluster.remove(StayingNames.TABLE, StayingNames.key(link, name));
        }
        if (!isDeleted) {
            change.getAddStayingNamesList()
                    .forEach(name -> cluster.put(
                            StayingNames.TABLE,
                            MirrorName.newBuilder().setLink(link).setName(name).build()));
        }
    }

    /** Sets or lifts a fence, unless the request has been overtaken. */
    static Decision fence(ClusterDraft cluster, MirrorNameFence wanted) {
        ClusterImage image = cluster.before();
        MirrorNameFence stored = image.rows(OwnedNames.FENCES).get(OwnedNames.holder(wanted));
        MirrorLink link = image.rows(MirrorLinks.TABLE).get(wanted.getLink());
        // An operator lifts a fence at its own version.
        boolean overtaken = stored != null
                && (wanted.getActive()
                        ? stored.getVersion() >= wanted.getVersion()
                        : stored.getVersion() > wanted.getVersion());
        if (overtaken || (link != null && reverses(link, wanted))) {
            return cluster.done();
        }
        if (stored == null && image.rows(OwnedNames.FENCES).size() >= FENCES_MAX) {
            MirrorNameFence lifted = image.rows(OwnedNames.FENCES).values().stream()
                    .filter(fence -> !fence.getActive())
                    .findFirst()
                    .orElse(null);
            if (lifted == null) {
                return wanted.getActive()
                        ? cluster.refused(
                                ERROR_CODE_INVALID_REQUEST,
                                FENCES_MAX + " mirrors reserve names on this cluster already, which is the limit; run"
                                        + " `tidemark mirror unfence` here for those that are gone")
                        : cluster.done();
            }
            cluster.remove(OwnedNames.FENCES, OwnedNames.holder(lifted));
        }
        cluster.put(OwnedNames.FENCES, wanted);
        return cluster.done();
    }

    private static boolean reverses(MirrorLink link, MirrorNameFence fence) {
        return link.getSourceClusterId().equals(fence.getClusterId())
                && link.getReversesVersion() >= fence.getCreatedVersion();
    }

    private static void keep(ClusterDraft cluster, String link, String name) {
        cluster.put(
                OwnedNames.KEPT,
                MirrorName.newBuilder().setLink(link).setName(name).build());
    }

    private static void release(ClusterDraft cluster, String link, String name) {
        cluster.remove(OwnedNames.KEPT, OwnedNames.key(link, name));
    }
}
