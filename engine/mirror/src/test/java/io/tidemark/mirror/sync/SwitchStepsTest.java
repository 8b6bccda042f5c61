// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_COPYING;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_RETRYING;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILED_OVER;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_SWITCHED_OVER;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_SWITCHING_OVER;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_NAME_CLASH;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_ABORT;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILBACK;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILOVER;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_SWITCHOVER;
import static io.tidemark.v1.TopicState.TOPIC_STATE_MIRROR;
import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.mirror.copy.CopyTask;
import io.tidemark.mirror.copy.LinkPlan;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorPlan;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.v1.MirrorTail;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.ReverseMirrorRequest;
import io.tidemark.v1.SwitchMirrorRequest;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Only the two images survive between steps, as after a crash, and the operator may repeat the command at any point. */
class SwitchStepsTest {
    private final MetadataSite east = new MetadataSite("east");
    private final MetadataSite west = new MetadataSite("west");

    SwitchStepsTest() {
        east.create("t", TopicStatus.getDefaultInstance());
        west.linkTo(east, "");
        west.follow(east);
    }

    @Test
    void aRepeatedFailoverHasTheWarningsOfTheFirstRequest() {
        List<String> first = failoverWarnings();
        west.start(MIRROR_SWITCH_FAILOVER);

        assertThat(failoverWarnings()).isNotEmpty().isEqualTo(first);
    }

    private List<String> failoverWarnings() {
        return new SwitchDecision(
                        west.image,
                        MirrorDescription.newBuilder().setLink(west.link()).build(),
                        SwitchMirrorRequest.newBuilder()
                                .setKind(MIRROR_SWITCH_FAILOVER)
                                .build())
                .plan()
                .getWarningsList();
    }

    @Test
    void theReversedCopierGetsTheEpochBeforeTheFirstWritableOne() {
        switchOver(west, east, 7);
        int writable = west.topic("t").partitions().get(0).leaderEpoch();
        assertThat(LinkPlan.of(east.image, 1).get(0).tasks().get(0).fork())
                .isEqualTo(new CopyTask.Fork(7, writable - 1));
    }

    @Test
    void onlyThePromotedSideLimitsMirroredOffsets() {
        switchOver(west, east, 7);
        west.enter(MIRROR_PHASE_SWITCHED_OVER);
        assertThat(MirrorLinks.promotedForks(west.image).values()).containsExactly(7L);
        assertThat(MirrorLinks.promotedForks(east.image)).isEmpty();
        switchOver(east, west, 7);
        assertThat(MirrorLinks.promotedForks(west.image)).isEmpty();
    }

    @Test
    void thePlanNamesLocalTopicsThatTheReversedLinkWouldCopy() {
        west.create("local", TopicStatus.getDefaultInstance());
        west.create(
                "kept.diverged.1",
                TopicStatus.newBuilder()
                        .setState(TopicState.TOPIC_STATE_READ_ONLY)
                        .setOwner(MirrorLinks.DIVERGED_OWNER)
                        .build());
        west.create(
                "half-restored",
                TopicStatus.newBuilder()
                        .setState(TopicState.TOPIC_STATE_RESTORING)
                        .setOwner("restore")
                        .build());

        var decision = new SwitchDecision(
                west.image,
                MirrorDescription.newBuilder().setLink(west.link()).build(),
                SwitchMirrorRequest.newBuilder()
                        .setKind(MIRROR_SWITCH_SWITCHOVER)
                        .build());

        assertThat(decision.plan().getWarningsList()).anyMatch(line -> line.contains("this cluster's own local. "));
    }

    @Test
    void aSwitchoverThatCouldNotFinishIsRefused() {
        MirrorDescription.Builder retrying = MirrorDescription.newBuilder().setLink(west.link());
        retrying.addPartitionsBuilder()
                .setTopic("t")
                .setState(MIRROR_PARTITION_STATE_RETRYING)
                .setMessage("disk full");
        assertThatThrownBy(() -> plan(retrying))
                .hasMessageContaining("not started: partition t-0 is retrying: disk full");

        for (MirrorProblem problem :
                List.of(Links.problem(MIRROR_PROBLEM_KIND_NAME_CLASH, "x", "why"), Links.obstacle("x", "why"))) {
            MirrorDescription.Builder blocked = MirrorDescription.newBuilder().setLink(west.link());
            blocked.getReportBuilder().addProblems(problem);
            assertThatThrownBy(() -> plan(blocked)).hasMessageContaining("not started: x: why");
        }
        TopicDescription.Builder source = TopicDescription.newBuilder().setName("t");
        source.addPartitionsBuilder().setLeader(1).addIsr(1).setMinIsr(2);
        assertThat(SwitchoverCheck.ofSource(List.of(source.build()))).contains("t-0 of the source");
    }

    @Test
    void anAbortResumesAndIsPossibleOnlyBeforeThePromotion() {
        west.start(MIRROR_SWITCH_SWITCHOVER);
        west.start(MIRROR_SWITCH_ABORT);
        assertResumesAt(west, MIRROR_SWITCH_ABORT, LinkStep.UNFENCE);
        assertThat(west.topic("t").state()).isEqualTo(TOPIC_STATE_MIRROR);
        assertThatThrownBy(() -> west.start(MIRROR_SWITCH_SWITCHOVER)).hasMessageContaining("has not finished");

        west.start(MIRROR_SWITCH_FAILOVER);
        assertResumesAt(west, MIRROR_SWITCH_FAILOVER, LinkStep.FENCE);
        assertThatThrownBy(() -> west.start(MIRROR_SWITCH_ABORT)).hasMessageContaining("still draining");
    }

    @Test
    void aTopicThatOnlyClaimsTheLinksOwnerIsNotItsTopic() {
        west.start(MIRROR_SWITCH_FAILOVER);
        west.fork("t", 7);
        west.create("forged", west.topic("t").status());

        assertThat(Links.topicsOf(west.image, west.link()))
                .extracting(TopicImage::name)
                .containsExactly("t");
    }

    private MirrorPlan plan(MirrorDescription.Builder mirror) {
        return new SwitchDecision(
                        west.image,
                        mirror.build(),
                        SwitchMirrorRequest.newBuilder()
                                .setKind(MIRROR_SWITCH_SWITCHOVER)
                                .build())
                .plan();
    }

    @Test
    void aSwitchoverResumesAfterEachStep() {
        ReverseMirrorRequest request = switchOver(west, east, 7);
        assertResumesAt(west, MIRROR_SWITCH_SWITCHOVER, LinkStep.REVERSE);
        assertThat(Reversal.isReverseOf(east.link(), west.link(), "west")).isTrue();
        assertThat(Reversal.accept(east.image, request)).isNull();
        west.enter(MIRROR_PHASE_SWITCHED_OVER);
        assertResumesAt(west, MIRROR_SWITCH_SWITCHOVER, LinkStep.IDLE);

        assertThat(east.follow(west).followed()).hasSize(1);
        assertThat(east.image.topicIds()).containsOnlyKeys("t");
        assertThatThrownBy(() -> west.start(MIRROR_SWITCH_FAILOVER))
                .hasMessageContaining("no longer the mirror's target");
    }

    @Test
    void aReversalThatArrivesAfterTheSwitchBackIsIgnored() {
        ReverseMirrorRequest late = switchOver(west, east, 7);
        west.enter(MIRROR_PHASE_SWITCHED_OVER);
        switchOver(east, west, 7);
        east.enter(MIRROR_PHASE_SWITCHED_OVER);

        assertThat(Reversal.accept(east.image, late)).isNull();
        assertThat(Reversal.isReverseOf(east.link(), west.link(), "west")).isFalse();
    }

    @Test
    void aSourceThatDoesNotEndAtTheForkIsKept() {
        assertThat(switchOver(west, east, 9).getLink().getTailsList())
                .extracting(MirrorTail::getEndOffset)
                .containsExactly(9L);
        assertThat(east.topic("t.diverged.1").status().getCleanupHeld()).isTrue();
    }

    @Test
    void aFailoverEndsAStuckSwitchoverAndTheFailbackKeepsTheOldTopic() {
        east.create("t_diverged_1", TopicStatus.getDefaultInstance());
        west.start(MIRROR_SWITCH_SWITCHOVER);
        west.start(MIRROR_SWITCH_FAILOVER);
        assertResumesAt(west, MIRROR_SWITCH_FAILOVER, LinkStep.FENCE);
        assertThatThrownBy(() -> west.start(MIRROR_SWITCH_FAILBACK)).hasMessageContaining("completed failover");
        west.fork("t", 7);
        west.enter(MIRROR_PHASE_FAILED_OVER);
        assertResumesAt(west, MIRROR_SWITCH_FAILOVER, LinkStep.FENCE);
        west.start(MIRROR_SWITCH_FAILBACK);
        assertResumesAt(west, MIRROR_SWITCH_FAILBACK, LinkStep.REVERSE);

        assertThatThrownBy(() -> reverse(west, east, 7)).hasMessageContaining("read-only");
        east.setState("t", TOPIC_STATE_READ_ONLY);
        ReverseMirrorRequest request = reverse(west, east, 7);
        assertThat(Reversal.accept(east.image, request)).isNull();
        east.follow(west);
        assertThat(east.image.topicIds()).containsOnlyKeys("t", "t_diverged_1", "t.diverged.2");
    }

    @Test
    void aDrainEndsOnlyWhenEveryPartitionHasExactlyTheFinalLog() {
        List<MirrorPartitionStatus> copied = List.of(MirrorPartitionStatus.newBuilder()
                .setSourceTopic("t")
                .setState(MIRROR_PARTITION_STATE_COPYING)
                .setEndOffset(7)
                .build());
        assertThat(Drain.waitingFor(Map.of("t", List.of(7L)), copied)).isEmpty();
        for (List<Long> ends : List.of(List.of(-1L), List.of(6L), List.of(8L), List.of(7L, 0L))) {
            assertThat(Drain.waitingFor(Map.of("t", ends), copied)).isNotEmpty();
        }
    }

    @Test
    void aFailoverBeforeAnyTopicWasCopiedPromisesNoRecoveryPoint() {
        SwitchDecision failover = new SwitchDecision(
                west.image,
                MirrorDescription.newBuilder().setLink(west.link()).build(),
                SwitchMirrorRequest.newBuilder().setKind(MIRROR_SWITCH_FAILOVER).build());
        assertThat(failover.plan().getWarnings(0)).contains("No topic has been copied");
    }

    @Test
    void aDrainWaitsWhileAGroupCoordinatorOfTheSourceIsOfflineOrMoving() {
        List<PartitionRecord> first =
                List.of(PartitionRecord.newBuilder().setLeader(1).build());
        List<PartitionRecord> moved = List.of(
                PartitionRecord.newBuilder().setLeader(2).setLeaderEpoch(1).build());
        List<PartitionRecord> offline = List.of(
                PartitionRecord.newBuilder().setLeader(PartitionImage.NO_LEADER).build());
        assertThat(Drain.coordinatorsWereStable(List.of(), List.of())).isTrue();
        assertThat(Drain.coordinatorsWereStable(first, first)).isTrue();
        assertThat(Drain.coordinatorsWereStable(first, moved)).isFalse();
        assertThat(Drain.coordinatorsWereStable(offline, offline)).isFalse();
    }

    private static ReverseMirrorRequest switchOver(MetadataSite target, MetadataSite source, long sourceEnd) {
        target.start(MIRROR_SWITCH_SWITCHOVER);
        assertResumesAt(target, MIRROR_SWITCH_SWITCHOVER, LinkStep.DRAIN);
        source.setState("t", TOPIC_STATE_READ_ONLY);
        target.enter(MIRROR_PHASE_SWITCHING_OVER);
        assertResumesAt(target, MIRROR_SWITCH_SWITCHOVER, LinkStep.AWAIT_PROMOTION);
        target.fork("t", 7);
        assertResumesAt(target, MIRROR_SWITCH_SWITCHOVER, LinkStep.REVERSE);
        return reverse(target, source, sourceEnd);
    }

    private static ReverseMirrorRequest reverse(MetadataSite target, MetadataSite source, long sourceEnd) {
        Reversal reversal = new Reversal(
                target.image, target.link(), source.image.topicIds().keySet());
        reversal.add(target.topic("t"), List.of(sourceEnd));
        source.apply(Reversal.accept(source.image, reversal.request()));
        return reversal.request();
    }

    private static void assertResumesAt(MetadataSite site, MirrorSwitch kind, LinkStep step) {
        ClusterImage before = site.image;
        site.start(kind);
        assertThat(site.image).isEqualTo(before);
        assertThat(site.step()).isEqualTo(step);
    }
}
