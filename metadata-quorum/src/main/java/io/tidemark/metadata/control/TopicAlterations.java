// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_REQUEST;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_TOPIC_NAME;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_TOPIC_ALREADY_EXISTS;
import static io.tidemark.v1.TopicState.TOPIC_STATE_MIRROR;
import static io.tidemark.v1.TopicState.TOPIC_STATE_PROMOTING;
import static io.tidemark.v1.TopicState.TOPIC_STATE_UNSPECIFIED;
import static io.tidemark.v1.TopicState.TOPIC_STATE_WRITABLE;

import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicStatus;
import io.tidemark.wire.TopicAncestors;
import io.tidemark.wire.TopicStates;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Changes the states, holds and names of topics, all or none. */
final class TopicAlterations {
    private final ClusterDraft cluster;
    private final boolean byLink;
    private final SortedMap<UUID, TopicImage> changed = new TreeMap<>();

    private TopicAlterations(ClusterDraft cluster, boolean byLink) {
        this.cluster = cluster;
        this.byLink = byLink;
    }

    static Decision decide(ClusterDraft cluster, TopicStateCommands.Alter command) {
        return new TopicAlterations(cluster, false).apply(command.topics());
    }

    /** Completes a change of a link. It may alter the link's topics, including deleted ones that can be restored. */
    static Decision decideForLink(ClusterDraft cluster, List<TopicAlteration> alterations) {
        return new TopicAlterations(cluster, true).apply(alterations);
    }

    private Decision apply(List<TopicAlteration> alterations) {
        Set<UUID> seen = new HashSet<>();
        for (TopicAlteration requested : alterations) {
            UUID id = Uuids.of(requested.getTopicId());
            TopicImage before = byLink ? cluster.before().topics().get(id) : cluster.liveTopic(id);
            if (before == null) {
                return cluster.noSuchTopic(id);
            }
            TopicAlteration alteration = byLink
                    ? supported(requested)
                    : RetractionForks.throughPromotion(cluster, before, supported(requested), isOfDeletedLink(before));
            String problem = seen.add(id) ? precondition(before, alteration) : "the request lists it twice";
            TopicImage after = problem == null ? altered(before, alteration) : before;
            problem = problem == null ? problem(before, after, requested) : problem;
            if (problem != null) {
                return cluster.refused(
                        ERROR_CODE_INVALID_REQUEST, "cannot alter topic " + before.name() + ": " + problem);
            }
            if (!after.equals(before)) {
                changed.put(id, StatusRules.fenced(cluster, before, after));
                CutChanges.onTopicChange(cluster, before, after);
                OldSources.onChange(cluster, before, after);
                if (byLink) {
                    RetractionForks.onAlteration(cluster, before, alteration);
                }
                RetractionForks.onStateChange(cluster, before, after);
            }
            if (after.state() == TOPIC_STATE_MIRROR
                    && before.state() != TOPIC_STATE_MIRROR
                    && alteration.getOriginsCount() > 0) {
                cluster.forEachPartition(before, (key, partition) -> cluster.remove(MirrorLinks.PARTITIONS, key));
            }
        }
        Decision refusal = refuseNames();
        if (refusal != null) {
            return refusal;
        }
        changed.values().forEach(cluster::add);
        return cluster.done();
    }

    /** Below their feature level a voter may ignore these fields, and every voter must decide alike. */
    private TopicAlteration supported(TopicAlteration alteration) {
        int level = cluster.before().featureLevel();
        TopicAlteration.Builder known = alteration.toBuilder();
        if (!ForkHistory.isSupported(cluster)) {
            known.clearSourceForks();
        }
        if (!GapHistory.isSupported(cluster)) {
            known.clearGaps();
        }
        if (!byLink || alteration.getGapsCount() > 0) {
            known.clearSourceEndOffsets();
        }
        if (level < FeatureLevel.FAILOVER_TIMES && known.hasFence()) {
            known.getFenceBuilder().clearFailedOverMs();
        }
        return level >= FeatureLevel.FENCES_AND_TRUNCATIONS
                ? known.build()
                : known.clearFence().clearTruncateInEpochs().build();
    }

    private @Nullable String precondition(TopicImage before, TopicAlteration alteration) {
        String problem = alteration.hasFence() ? TopicFences.problem(before.status(), alteration) : null;
        problem = problem == null ? ForkHistory.problem(before, alteration, byLink) : problem;
        problem = problem == null ? GapHistory.problem(before, alteration, byLink) : problem;
        return problem == null && alteration.getTruncateInEpochsCount() > 0
                ? TopicTruncations.problem(before, alteration, byLink)
                : problem;
    }

    private TopicImage altered(TopicImage topic, TopicAlteration alteration) {
        TopicStatus.Builder status = topic.status().toBuilder();
        if (alteration.hasState()) {
            status.setStateValue(alteration.getState() == TOPIC_STATE_WRITABLE ? 0 : alteration.getStateValue());
        }
        if (alteration.hasFence()) {
            TopicFences.record(topic.status(), alteration.getFence(), status);
        }
        TopicFences.endUnlessReadOnly(status);

        boolean entersState = status.getState() != topic.status().getState();
        if (entersState && TopicStates.isCopy(status.getState())) {
            status.clearForkOffsets().clearForkEpochs().clearSourceForkEpochs();
            if (status.getState() == TOPIC_STATE_MIRROR) {
                status.addAllForkOffsets(alteration.getForkOffsetsList())
                        .addAllSourceForkEpochs(alteration.getSourceForkEpochsList());
            }
        }
        if (alteration.hasOwner()) {
            status.setOwner(alteration.getOwner());
        } else if (entersState && status.getState() == TOPIC_STATE_UNSPECIFIED && isOfDeletedLink(topic)) {
            // A new link of the same name must not continue a log that may hold local writes.
            status.clearOwner();
        }
        if (alteration.hasCleanupHeld()) {
            status.setCleanupHeld(alteration.getCleanupHeld());
        }
        if (alteration.getOriginsCount() > 0) {
            status.clearOrigins().addAllOrigins(alteration.getOriginsList());
            StatusRules.addAncestors(cluster, topic.topicId(), TopicAncestors.of(topic.status()), status);
        }
        StatusRules.addAncestors(
                cluster, topic.topicId(), byLink ? alteration.getAncestorIdsList() : List.of(), status);
        boolean setsAwaiting = byLink && alteration.hasAwaitsRetractions();
        RetractionForks.setAwaiting(
                cluster, setsAwaiting ? alteration.getAwaitsRetractions() : status.getAwaitsRetractions(), status);
        GapHistory.adopt(cluster, alteration.getGapsList(), status);
        GapHistory.onSourceEnds(topic, alteration.getSourceEndOffsetsList(), status);
        ForkHistory.onAlteration(cluster, topic, alteration, status);
        if (alteration.getTruncateInEpochsCount() > 0) {
            TopicTruncations.record(
                    alteration, cluster.timeMs(), ForkHistory.lowestEpoch(cluster, status.build()), status);
        }
        return topic.withStatus(status.build())
                .withName(alteration.hasNewName() ? alteration.getNewName() : topic.name());
    }

    /** A link keeps only mirror topics until it promotes them, so a read-only one is left from its predecessor. */
    private boolean isOfDeletedLink(TopicImage topic) {
        MirrorLink link = MirrorLinks.linkOf(cluster.before(), topic);
        return MirrorLinks.isLinkOwner(topic.status().getOwner()) && (link == null || MirrorLinks.isFollowing(link));
    }

    private @Nullable String problem(TopicImage before, TopicImage after, TopicAlteration alteration) {
        if (after.equals(before)) {
            return null;
        }
        String owner = before.status().getOwner();
        if (alteration.hasExpectedOwner() && !alteration.getExpectedOwner().equals(owner)) {
            return "its owner has changed to \"" + owner + "\"";
        }
        if (alteration.getForkOffsetsCount() > before.partitions().size()) {
            return "there are more fork offsets than partitions";
        }
        if (alteration.getSourceForkEpochsCount() > alteration.getForkOffsetsCount()) {
            return "there are more fork epochs than fork offsets";
        }
        if (alteration.getState() == TOPIC_STATE_PROMOTING
                && before.state() != TOPIC_STATE_PROMOTING
                && before.state() != TOPIC_STATE_MIRROR) {
            return "only a mirror topic can be promoted";
        }
        MirrorLink link = MirrorLinks.linkOf(cluster.before(), before);
        boolean onlyHold = after.equals(before.withStatus(before.status().toBuilder()
                .setCleanupHeld(after.status().getCleanupHeld())
                .build()));
        if (!byLink && link != null && TopicStates.isCopy(before.state()) && !onlyHold) {
            return "it belongs to mirror " + link.getSpec().getName()
                    + "; switch over, fail over or delete that mirror first";
        }
        return StatusRules.problem(after.status());
    }

    /** Checks new names against the final ones, so that topics can exchange names. */
    private @Nullable Decision refuseNames() {
        Map<String, String> taken = new HashMap<>();
        List<String> wanted = new ArrayList<>();
        cluster.before().topicIds().forEach((name, id) -> {
            TopicImage after = changed.get(id);
            if (after == null || after.name().equals(name)) {
                taken.put(name.replace('.', '_'), name);
            } else {
                wanted.add(after.name());
            }
        });
        for (String name : wanted) {
            String problem = TopicName.problem(name);
            if (problem != null) {
                return cluster.refused(ERROR_CODE_INVALID_TOPIC_NAME, problem);
            }
            String holder = taken.put(name.replace('.', '_'), name);
            if (name.equals(holder)) {
                return cluster.refused(
                        ERROR_CODE_TOPIC_ALREADY_EXISTS, "topic " + name + " already exists; choose another name");
            }
            if (holder != null) {
                return cluster.refused(
                        ERROR_CODE_INVALID_TOPIC_NAME,
                        "topic " + name + " collides with " + holder + ": names must differ in more than '.' and '_'");
            }
        }
        return null;
    }
}
