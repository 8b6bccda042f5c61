// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_DRAINING;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILED_OVER;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILING_BACK;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILING_OVER;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_SWITCHING_OVER;
import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;
import static io.tidemark.v1.TopicState.TOPIC_STATE_UNSPECIFIED;
import static io.tidemark.v1.TopicState.TOPIC_STATE_WRITABLE;

import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicFence;
import io.tidemark.v1.TopicStatus;
import java.util.ArrayList;
import java.util.List;

/**
 * Derives the changes that make a link's source topics read-only, or writable again. Each names the link and its version, so
 * that the source can refuse a late one and keep the fences of other links.
 */
public final class Fencing {
    private final MirrorLink link;
    private final String holder;

    /** For a link of the cluster {@code clusterId}. */
    public Fencing(String clusterId, MirrorLink link) {
        this.link = link;
        this.holder = holder(clusterId, link);
    }

    private static String holder(String clusterId, MirrorLink link) {
        return clusterId + "/" + link.getSpec().getName();
    }

    /**
     * Why a switchover would give a topic a second writable copy; empty if it would not. Of two links that check this in a
     * description that has their own fence, at most one passes.
     */
    public static String rival(String clusterId, MirrorLink link, List<TopicDescription> topics) {
        for (TopicDescription topic : topics) {
            for (TopicFence fence : topic.getStatus().getFencesList()) {
                if (fence.getActive() && !fence.getHolder().equals(holder(clusterId, link))) {
                    return "mirror " + fence.getHolder() + " has made " + topic.getName()
                            + " read-only to take over its writes, so two copies would accept them. Abort one switch,"
                            + " or make the source topic writable if that mirror is gone";
                }
            }
        }
        return "";
    }

    /** What is left to do until the topics are read-only. */
    public List<TopicAlteration> fence(List<TopicDescription> topics) {
        // After a failover the source has the only copy of its tail, which retention must not delete.
        boolean holds = link.getPhase() != MIRROR_PHASE_DRAINING && link.getPhase() != MIRROR_PHASE_SWITCHING_OVER;
        List<TopicAlteration> alterations = new ArrayList<>();
        for (TopicDescription topic : topics) {
            TopicStatus status = topic.getStatus();
            boolean incomplete = (holds && !status.getCleanupHeld()) || lacksRecord(status, true);
            if (status.getState() == TOPIC_STATE_UNSPECIFIED
                    || (status.getState() == TOPIC_STATE_READ_ONLY && incomplete)) {
                TopicAlteration.Builder alteration = of(topic, true).setState(TOPIC_STATE_READ_ONLY);
                alterations.add((holds ? alteration.setCleanupHeld(true) : alteration).build());
            }
        }
        return alterations;
    }

    /** What is left to undo of an aborted switchover. A topic that is still writable is marked too, in case its fence is late. */
    public List<TopicAlteration> unfence(List<TopicDescription> topics) {
        List<TopicAlteration> alterations = new ArrayList<>();
        for (TopicDescription topic : topics) {
            TopicStatus status = topic.getStatus();
            boolean readOnly = status.getState() == TOPIC_STATE_READ_ONLY;
            boolean opens = readOnly && !link.getReadOnlyTopicsList().contains(topic.getTopicId());
            boolean unmarked = lacksRecord(status, false);
            if (opens && unmarked) {
                alterations.add(of(topic, false)
                        .setState(TOPIC_STATE_WRITABLE)
                        .setOwner(status.getOwner())
                        .build());
            } else if (unmarked && (readOnly || status.getState() == TOPIC_STATE_UNSPECIFIED)) {
                alterations.add(of(topic, false).build());
            }
        }
        return alterations;
    }

    /** The link's {@code fence_version} once these topics are fenced; 0 if one of them cannot record the fence. */
    public long versionFor(List<TopicDescription> topics) {
        return topics.stream().noneMatch(topic -> lacksRecord(topic.getStatus(), true)) ? link.getVersion() : 0;
    }

    /** Whether a source topic is writable and has never had the link's final fence. One that an operator reopened remembers it. */
    public static boolean isForgotten(String clusterId, MirrorLink link, TopicDescription topic) {
        return topic.getStatus().getState() == TOPIC_STATE_UNSPECIFIED
                && topic.getStatus().getFencesList().stream()
                        .noneMatch(fence -> fence.getHolder().equals(holder(clusterId, link))
                                && fence.getVersion() >= link.getFenceVersion());
    }

    /** The topics that still have the fence of a switchover which a failover has overtaken, and so lack its time. */
    public static List<TopicDescription> undated(String clusterId, MirrorLink link, List<TopicDescription> topics) {
        if (failedOverMs(link) == 0) {
            return List.of();
        }
        return topics.stream()
                .filter(topic -> topic.getStatus().getFencesList().stream()
                        .anyMatch(fence -> fence.getHolder().equals(holder(clusterId, link))
                                && fence.getActive()
                                && fence.getFailedOverMs() == 0
                                && fence.getVersion() >= link.getCreatedVersion()
                                && fence.getVersion() < link.getVersion()))
                .toList();
    }

    private static long failedOverMs(MirrorLink link) {
        boolean hasFailedOver = link.getPhase() == MIRROR_PHASE_FAILING_OVER
                || link.getPhase() == MIRROR_PHASE_FAILED_OVER
                || link.getPhase() == MIRROR_PHASE_FAILING_BACK;
        return hasFailedOver ? link.getPromotedMs() : 0;
    }

    private boolean lacksRecord(TopicStatus status, boolean active) {
        return status.getFencesList().stream()
                .noneMatch(fence -> fence.getHolder().equals(holder)
                        && fence.getActive() == active
                        && fence.getVersion() >= link.getVersion());
    }

    private TopicAlteration.Builder of(TopicDescription topic, boolean active) {
        return TopicAlteration.newBuilder()
                .setTopicId(topic.getTopicId())
                .setExpectedOwner(topic.getStatus().getOwner())
                .setFence(TopicFence.newBuilder()
                        .setHolder(holder)
                        .setVersion(link.getVersion())
                        .setFailedOverMs(failedOverMs(link))
                        .setActive(active));
    }
}
