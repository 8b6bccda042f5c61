// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair.finish;

import com.google.protobuf.ByteString;
import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.restore.RestoreDrill;
import io.tidemark.backup.restore.plan.RestoreOwner;
import io.tidemark.backup.restore.plan.TopicNames;
import io.tidemark.client.TidemarkException;
import io.tidemark.repair.RepairException;
import io.tidemark.repair.finish.FinishStep.Action;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.MirrorReceipt;
import io.tidemark.v1.ReplicaDescription;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicFence;
import io.tidemark.v1.TopicOrigin;
import io.tidemark.v1.TopicState;
import io.tidemark.wire.OffsetGaps;
import io.tidemark.wire.ReservedNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Derives what is left of a restore from the clusters' topics alone, so that an interrupted command can be repeated. Changes nothing. */
public final class FinishPlanner {
    private final FinishSite home;
    private final boolean deletesDiscarded;
    private final List<TopicDescription> topics;
    private final Map<FinishSite, List<TopicDescription>> copies = new LinkedHashMap<>();
    private final Map<ByteString, MirrorReceipt> receipts = new HashMap<>();
    private final List<FinishStep> steps = new ArrayList<>();

    public FinishPlanner(FinishSite home, List<FinishSite> standbys, boolean deletesDiscarded) {
        this.home = home;
        this.deletesDiscarded = deletesDiscarded;
        this.topics = home.topics();
        home.admin.describeBackups().getStatusesList().stream()
                .filter(BackupStatus::hasMirror)
                .forEach(status -> receipts.put(status.getTopicId(), status.getMirror()));
        for (FinishSite standby : standbys) {
            requireLink(standby);
            if (copies.keySet().stream().noneMatch(known -> known.id().equals(standby.id()))) {
                copies.put(
                        standby,
                        standby.topics().stream()
                                .filter(topic -> origin(topic).getClusterId().equals(home.id()))
                                .toList());
            }
        }
    }

    private void requireLink(FinishSite standby) {
        if (standby.admin.mirrors().list().stream()
                .map(MirrorDescription::getLink)
                .noneMatch(link -> link.getSourceClusterId().equals(home.id())
                        && link.getPhase() == MirrorPhase.MIRROR_PHASE_MIRRORING)) {
            throw new RepairException(
                    "cluster " + standby.id() + " is not a standby of cluster " + home.id()
                            + ", because none of its links is mirroring it. Leave it out; a failback copies the restored topics in full");
        }
    }

    /** The steps for the restored topics that match any of the patterns, or for all if there is none. */
    public List<FinishStep> plan(List<Pattern> patterns) {
        Predicate<String> selects = name -> patterns.isEmpty()
                || patterns.stream().anyMatch(pattern -> pattern.matcher(name).matches());
        for (TopicDescription topic : topics) {
            if (RestoreOwner.ofUnfinished(topic).isPresent()
                    && !topic.getName().startsWith(RestoreDrill.PREFIX)
                    && (selects.test(topic.getName())
                            || selects.test(origin(topic).getTopic()))) {
                throw new RepairException(
                        "topic " + topic.getName() + " is still being restored. Repeat 'tidemark backup"
                                + " restore' until it completes, or delete that topic");
            }
        }
        List<TopicDescription> restored =
                restoredTopics().filter(topic -> selects.test(topic.getName())).toList();
        for (Pattern pattern : patterns) {
            if (restored.stream().map(TopicDescription::getName).noneMatch(pattern.asMatchPredicate())) {
                throw new RepairException("no restored topic has a whole name that matches " + pattern);
            }
        }
        restored.forEach(this::plan);
        steps.sort(Comparator.comparing(FinishStep::action));
        return steps;
    }

    /** The restored topics that are still on hold, and that a plan leaves out. */
    public List<String> heldBeside(List<FinishStep> plan) {
        return restoredTopics()
                .filter(topic -> topic.getStatus().getCleanupHeld())
                .filter(topic -> plan.stream().noneMatch(step -> step.restored().equals(topic)))
                .map(TopicDescription::getName)
                .toList();
    }

    private Stream<TopicDescription> restoredTopics() {
        return topics.stream()
                .filter(RestoreOwner::isRestored)
                .filter(topic -> !ReservedNames.isDiscarded(topic.getName(), topic.getTopicId(), topic.getStatus()));
    }

    private void plan(TopicDescription restored) {
        if (restored.getStatus().getFencesList().stream().anyMatch(TopicFence::getActive)) {
            add(
                    Action.KEEP,
                    home,
                    restored,
                    restored,
                    "a link has moved its writes to another cluster, so it stays as it is");
            return;
        }
        List<TopicDescription> replaced = topics.stream()
                .filter(topic -> topic.getName()
                        .equals(TopicNames.replaced(restored.getName(), TopicIds.of(topic.getTopicId()))))
                .toList();
        copies.forEach((standby, held) -> planStandby(standby, held, restored, replaced));
        if (restored.getStatus().getCleanupHeld()) {
            add(Action.RELEASE, home, restored, restored, "cleanup resumes, with " + retention(restored));
        }
        replaced.forEach(topic -> planReplaced(restored, topic));
    }

    private String retention(TopicDescription topic) {
        return home.admin.describeConfigs(topic.getName()).stream()
                .filter(config -> List.of("cleanup.policy", "retention.ms", "retention.bytes")
                        .contains(config.getName()))
                .map(config -> config.getName() + "=" + config.getValue())
                .collect(Collectors.joining(", "));
    }

    private void planStandby(
            FinishSite standby,
            List<TopicDescription> held,
            TopicDescription restored,
            List<TopicDescription> replaced) {
        boolean copiesIt = false;
        for (TopicDescription copy : held) {
            TopicOrigin origin = origin(copy);
            boolean isMirror = copy.getStatus().getState() == TopicState.TOPIC_STATE_MIRROR;
            boolean hasItsName = origin.getTopic().equals(restored.getName());
            Optional<TopicDescription> original = replaced.stream()
                    .filter(topic -> topic.getTopicId().equals(origin.getTopicId()))
                    .findAny();
            if (origin.getTopicId().equals(restored.getTopicId())) {
                copiesIt |= isMirror;
            } else if ((isMirror || copy.getStatus().getOwner().equals(ReservedNames.DIVERGED_OWNER))
                    && (hasItsName || original.isPresent())) {
                if (isMirror && hasItsName) {
                    add(Action.RESYNC, standby, restored, copy, "set the old copy aside, and copy the restored topic");
                }
                copiesIt |= planOldCopy(new OldCopy(standby, copy, home, original.orElse(restored)), restored)
                        || (isMirror && hasItsName);
            }
        }
        if (copiesIt) {
            TopicDescription mirror = held.stream()
                    .filter(copy -> copy.getStatus().getState() == TopicState.TOPIC_STATE_MIRROR
                            && origin(copy).getTopic().equals(restored.getName()))
                    .findFirst()
                    .orElse(restored);
            add(Action.WAIT, standby, restored, mirror, "until the standby has all of its records");
        }
    }

    /** Returns whether the copy is deleted. */
    private boolean planOldCopy(OldCopy old, TopicDescription restored) {
        String original = old.original().getName();
        String which = old.copy().getStatus().getState() == TopicState.TOPIC_STATE_MIRROR ? "the old copy" : "it";
        OldCopy.Surplus surplus;
        String cause = "";
        try {
            surplus = old.surplus();
        } catch (TidemarkException e) {
            surplus = OldCopy.Surplus.UNKNOWN;
            cause = " (" + e.getMessage() + ")";
        }
        boolean deletes = surplus == OldCopy.Surplus.NONE || (surplus == OldCopy.Surplus.EARLIER && deletesDiscarded);
        String reason =
                switch (surplus) {
                    case NONE -> which + " has only records that " + original + " has too";
                    case EARLIER ->
                        which + " may be the only copy of records that " + original + " has deleted"
                                + (deletes ? "" : "; pass --delete-discarded to delete it");
                    case UNKNOWN ->
                        which + " may be the only copy of records that were not found in " + original + cause
                                + "; read it, and delete it yourself";
                };
        add(deletes ? Action.DELETE_COPY : Action.KEEP, old.standby(), restored, old.copy(), reason);
        return deletes;
    }

    private void planReplaced(TopicDescription restored, TopicDescription topic) {
        List<ReplicaDescription> logs = home.logs(topic);
        boolean isEmpty = !logs.isEmpty()
                && logs.stream()
                        .allMatch(log -> OffsetGaps.after(
                                        topic.getStatus().getGapsList(), log.getPartition(), log.getLogStartOffset())
                                >= log.getHighWatermark());
        String contents = "it may be the only copy of the records that the restore discarded";
        Optional<String> obstacle = obstacle(restored, topic);
        if (obstacle.isPresent()) {
            add(Action.SKIP, home, restored, topic, obstacle.get());
        } else if (isEmpty || deletesDiscarded) {
            add(Action.DELETE, home, restored, topic, isEmpty ? "it has no records" : contents);
        } else {
            add(Action.SKIP, home, restored, topic, contents + "; pass --delete-discarded to delete it");
        }
    }

    private Optional<String> obstacle(TopicDescription restored, TopicDescription replaced) {
        if (replaced.getStatus().getState() != TopicState.TOPIC_STATE_READ_ONLY) {
            return Optional.of("it is no longer read-only, so it may be in use; delete it yourself");
        }
        MirrorReceipt receipt = receipts.get(replaced.getTopicId());
        MirrorReceipt resynced = receipts.getOrDefault(restored.getTopicId(), MirrorReceipt.getDefaultInstance());
        if (receipt != null
                && !receipt.getClusterId().equals(resynced.getClusterId())
                && copies.keySet().stream().noneMatch(standby -> standby.id().equals(receipt.getClusterId()))) {
            return Optional.of(
                    "link " + receipt.getLink() + " of cluster " + receipt.getClusterId()
                            + " still has the old records; pass that cluster as --standby, or delete this topic yourself if the link is gone");
        }
        if (replaced.getStatus().getForkOffsetsCount() == 0) {
            return Optional.empty();
        }
        return home.admin.mirrors().list().stream()
                .map(MirrorDescription::getLink)
                .filter(link ->
                        link.getSourceClusterId().equals(origin(replaced).getClusterId()))
                .filter(link -> link.getPhase() == MirrorPhase.MIRROR_PHASE_FAILED_OVER
                        || link.getPhase() == MirrorPhase.MIRROR_PHASE_FAILING_BACK)
                .map(link -> "the failback of link " + link.getSpec().getName()
                        + " needs its fork offsets; fail back first, or delete that link")
                .findFirst();
    }

    static TopicOrigin origin(TopicDescription topic) {
        return topic.getStatus().getOriginsCount() == 0
                ? TopicOrigin.getDefaultInstance()
                : topic.getStatus().getOrigins(0);
    }

    private void add(Action action, FinishSite site, TopicDescription restored, TopicDescription topic, String reason) {
        steps.add(new FinishStep(action, site, restored, topic, reason));
    }
}
