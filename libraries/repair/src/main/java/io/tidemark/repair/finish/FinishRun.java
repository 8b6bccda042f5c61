// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair.finish;

import com.google.protobuf.ByteString;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.repair.Operator;
import io.tidemark.repair.RepairException;
import io.tidemark.repair.finish.FinishStep.Action;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.v1.ReplicaDescription;
import io.tidemark.v1.SwitchMirrorRequest;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** Carries out the steps that finish a restore. Nothing of a topic is deleted while one of its standbys lacks restored records. */
public final class FinishRun {
    private static final long POLL_NANOS = 200_000_000;

    private final FinishSite home;
    private final Operator operator;
    private final long deadlineMs;

    /** By the id of a restored topic, why a standby lacks its records. */
    private final Map<ByteString, String> behind = new HashMap<>();

    public FinishRun(FinishSite home, Operator operator, long timeoutMs) {
        this.home = home;
        this.operator = operator;
        this.deadlineMs = MonotonicClock.nowMs() + timeoutMs;
    }

    /** Returns the steps as they were taken. */
    public List<FinishStep> run(List<FinishStep> plan) {
        return plan.stream().map(this::take).toList();
    }

    private FinishStep take(FinishStep step) {
        switch (step.action()) {
            case RESYNC ->
                step.site()
                        .admin
                        .mirrors()
                        .submit(SwitchMirrorRequest.newBuilder()
                                .setName(step.link())
                                .setKind(MirrorSwitch.MIRROR_SWITCH_RESYNC)
                                .addTopics(step.topic().getName())
                                .setExecute(true)
                                .build());
            case WAIT -> {
                Optional<String> problem = await(step.site(), step.restored(), step.link());
                problem.ifPresent(text -> behind.put(step.restored().getTopicId(), text));
                return problem.map(step::skipped).orElse(step);
            }
            case RELEASE ->
                home.admin.alterTopics(List.of(TopicAlteration.newBuilder()
                        .setTopicId(step.topic().getTopicId())
                        .setExpectedOwner(step.topic().getStatus().getOwner())
                        .setCleanupHeld(false)
                        .build()));
            case DELETE, DELETE_COPY -> {
                FinishStep now = current(step);
                String problem = behind.get(step.restored().getTopicId());
                return problem == null ? delete(now) : now.skipped(problem);
            }
            case KEEP, SKIP -> {
                return current(step);
            }
        }
        return step;
    }

    /** A resync has renamed the old copy. */
    private static FinishStep current(FinishStep step) {
        return step.site().topics().stream()
                .filter(topic -> topic.getTopicId().equals(step.topic().getTopicId()))
                .map(topic -> new FinishStep(step.action(), step.site(), step.restored(), topic, step.reason()))
                .findAny()
                .orElseThrow(() -> new RepairException(
                        "topic " + step.topic().getName() + " was deleted while the command ran; repeat it"));
    }

    private static FinishStep delete(FinishStep step) {
        TopicState state = step.topic().getStatus().getState();
        if (state != TopicState.TOPIC_STATE_READ_ONLY
                && (state != TopicState.TOPIC_STATE_MIRROR || step.action() != Action.DELETE_COPY)) {
            return step.skipped("it has become writable since the plan was made");
        }
        step.site().admin.deleteTopic(step.topic().getName());
        return step;
    }

    /** Returns why the standby does not have the records that the restored topic has now. */
    private Optional<String> await(FinishSite standby, TopicDescription restored, String linkName) {
        List<ReplicaDescription> wanted = home.logs(restored);
        if (wanted.isEmpty()) {
            return Optional.of(
                    "a partition of " + restored.getName() + " has no leader; repeat the command when it has");
        }
        String lacks = "cluster " + standby.id() + " has not copied all of " + restored.getName();
        try {
            while (!hasCopied(standby, restored, wanted)) {
                List<MirrorLink> links = standby.admin.mirrors().list().stream()
                        .map(MirrorDescription::getLink)
                        .filter(link -> link.getSourceClusterId().equals(home.id()))
                        .filter(link ->
                                linkName.isEmpty() || link.getSpec().getName().equals(linkName))
                        .toList();
                if (links.stream().allMatch(MirrorLink::getPaused)) {
                    return Optional.of(lacks + ", because its link is paused; resume it, and repeat the command");
                }
                if (MonotonicClock.nowMs() >= deadlineMs
                        || Thread.currentThread().isInterrupted()) {
                    return Optional.of(lacks + " yet; check 'tidemark mirror describe' there, and repeat the command");
                }
                operator.progress("Waiting, because " + lacks + ". It continues if this command is interrupted.");
                LockSupport.parkNanos(POLL_NANOS);
            }
            return Optional.empty();
        } finally {
            operator.clearProgress();
        }
    }

    private static boolean hasCopied(FinishSite standby, TopicDescription restored, List<ReplicaDescription> wanted) {
        List<ReplicaDescription> copied = standby.admin.describeTopics(List.of()).stream()
                .filter(topic -> topic.getStatus().getState() == TopicState.TOPIC_STATE_MIRROR
                        && FinishPlanner.origin(topic).getTopicId().equals(restored.getTopicId()))
                .findAny()
                .map(standby::logs)
                .orElse(List.of());
        return copied.size() >= wanted.size()
                && wanted.stream()
                        .allMatch(
                                log -> copied.get(log.getPartition()).getHighWatermark() >= log.getLastStableOffset());
    }
}
