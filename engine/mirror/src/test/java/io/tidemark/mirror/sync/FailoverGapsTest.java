// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILED_OVER;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILBACK;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILOVER;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_SWITCHOVER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorPartitionRecord;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorPlan;
import io.tidemark.v1.MirrorProblemKind;
import io.tidemark.v1.MirrorReport;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.v1.OffsetGap;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.PlannedOffsetGap;
import io.tidemark.v1.ReverseMirrorRequest;
import io.tidemark.v1.SwitchMirrorRequest;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import io.tidemark.warning.MirrorWarnings;
import io.tidemark.warning.WarningCode;
import io.tidemark.wire.OffsetGaps;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The changelog has a gap of 1,000 offsets, which west skips 34 times and east 62 times. It fails over at offset 7. */
class FailoverGapsTest {
    private static final String LOG = "bank-totals-changelog";

    private final MetadataSite east = new MetadataSite("east");
    private final MetadataSite west = new MetadataSite("west");
    private final MirrorReport.Builder report = MirrorReport.newBuilder();
    private final List<String> topics = new ArrayList<>(List.of(LOG));

    FailoverGapsTest() {
        east.create(LOG, TopicStatus.getDefaultInstance());
        west.linkTo(east, "");
        west.follow(east);
        setGap(west);
    }

    @Test
    void onlyThePlanOfAFailoverHasTheGap() {
        assertThat(plan(MIRROR_SWITCH_SWITCHOVER).getOffsetGapsList()).isEmpty();

        MirrorPlan plan = plan(MIRROR_SWITCH_FAILOVER);

        assertThat(plan.getOffsetGapsList())
                .containsExactly(PlannedOffsetGap.newBuilder()
                        .setTopic(LOG)
                        .setSize(1_000)
                        .build());
        assertThat(plan.getFindingsList())
                .extracting(PlanWarning::getCode)
                .contains("STREAMS_STATE_REBUILT")
                .doesNotContain("STREAMS_STATE_STALE");
    }

    @ParameterizedTest
    @CsvSource({"auto, 10000", "0, 0", "500, 500"})
    void everyTopicGetsAGapUnlessItOptsOut(String config, long size) {
        east.create("orders", TopicStatus.getDefaultInstance());
        topics.add("orders");
        west.follow(east);
        west.apply(new ClusterCommand.AlterConfigs(
                List.of(new ClusterCommand.ConfigChange(null, OffsetGaps.CONFIG, config))));

        MirrorPlan plan = plan(MIRROR_SWITCH_FAILOVER);

        assertThat(plan.getOffsetGapsList().stream()
                        .filter(gap -> gap.getTopic().equals("orders"))
                        .mapToLong(PlannedOffsetGap::getSize)
                        .sum())
                .isEqualTo(size);
        assertThat(plan.getStepsList()
                        .contains("Give new records the offsets of lost ones in orders, as fork.offset.gap=0 asks."))
                .isEqualTo(size == 0);
        assertThat(plan.getWarningsList().stream()
                        .anyMatch(text -> text.matches("Readers of orders .* Restart .*global table.*Spark.")))
                .isEqualTo(size > 0);
    }

    @ParameterizedTest
    @CsvSource({"100000, 100000", "0, 0"})
    void belowTheLevelOfDefaultGapsAFailoverNeedsASize(String config, long size) {
        east.create("orders", TopicStatus.getDefaultInstance());
        topics.add("orders");
        west.follow(east);
        west.setFeatureLevel(FeatureLevel.SAFE_DEFAULTS - 1);

        assertThatThrownBy(() -> plan(MIRROR_SWITCH_FAILOVER))
                .isInstanceOf(LinkException.class)
                .hasMessageContainingAll("gap of orders,", "`tidemark config set fork.offset.gap=100000`");
        assertThat(plan(MIRROR_SWITCH_SWITCHOVER).getStepsList()).isNotEmpty();

        west.apply(new ClusterCommand.AlterConfigs(
                List.of(new ClusterCommand.ConfigChange(null, OffsetGaps.CONFIG, config))));
        west.start(MIRROR_SWITCH_FAILOVER);
        west.fork("orders", 7);

        assertThat(OffsetGaps.count(west.topic("orders").status(), 0, 0, Long.MAX_VALUE))
                .isEqualTo(34 * size);
    }

    @Test
    void aCopyOfATopicThatTheSourceHasRestoredSincePromisesNoRebuild() {
        report.addProblemsBuilder()
                .setKind(MirrorProblemKind.MIRROR_PROBLEM_KIND_SOURCE_RECREATED)
                .setSubject(LOG);

        assertThat(plan(MIRROR_SWITCH_FAILOVER).getFindingsList())
                .extracting(PlanWarning::getCode)
                .contains("STREAMS_STATE_STALE")
                .doesNotContain("STREAMS_STATE_REBUILT");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bank-limits-changelog", LOG})
    void aChangelogThatHasNoCopyOrLacksPartitionsPromisesNoRebuild(String changelog) {
        report.addProblemsBuilder().setSubject(changelog).setBlocksSwitchover(true);

        MirrorPlan plan = plan(MIRROR_SWITCH_FAILOVER);

        assertThat(subjects(plan, WarningCode.STREAMS_STATE_STALE)).containsExactly(changelog);
        assertThat(subjects(plan, WarningCode.STREAMS_STATE_REBUILT)).doesNotContain(changelog);
    }

    @Test
    void aFailoverGivesTheStepForAChangelogThatItCannotKnowOf() {
        assertThat(plan(MIRROR_SWITCH_FAILOVER).getFindingsList())
                .filteredOn(WarningCode.NEW_TOPICS_NOT_COPIED::isCodeOf)
                .singleElement()
                .extracting(PlanWarning::getMessage)
                .asString()
                .contains("changelog", "state.dir");
    }

    @Test
    void thePlansOfAFailoverAndAFailbackNameTheApplicationsGroup() {
        MirrorPlan failover = plan(MIRROR_SWITCH_FAILOVER);
        beginFailback();
        west.enter(MIRROR_PHASE_FAILED_OVER);

        for (MirrorPlan plan : List.of(failover, plan(MIRROR_SWITCH_FAILBACK))) {
            assertThat(subjects(plan, WarningCode.STREAMS_STATE_REBUILT)).containsExactly("bank", LOG);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 34006, false", "0, 34007, true", "5000, 38999, false", "5000, 39000, true", "0, -1, false"})
    void aFailoverReportsASourceThatIsKnownToHaveReachedTheResumeOffset(
            long storedEnd, long reportedEnd, boolean isTooSmall) {
        west.apply(new TopicStateCommands.PutPartitions(List.of(MirrorPartitionRecord.newBuilder()
                .setTopicId(Uuids.toBytes(west.topic(LOG).topicId()))
                .setLeaderEpoch(west.topic(LOG).partitions().get(0).leaderEpoch())
                .setSequence(1)
                .setSourceEndOffset(storedEnd)
                .build())));
        MirrorPartitionStatus copy = MirrorPartitionStatus.newBuilder()
                .setTopic(LOG)
                .setEndOffset(7)
                .setSourceEndOffset(reportedEnd)
                .build();

        assertThat(subjects(plan(MIRROR_SWITCH_FAILOVER, copy), WarningCode.OFFSET_GAP_TOO_SMALL))
                .isEqualTo(isTooSmall ? List.of(LOG + "-0") : List.of());
    }

    @ParameterizedTest
    @CsvSource({"34006, false", "34007, true"})
    void bothKindsOfFailbackReportAnOldSourceThatReachedTheResumeOffset(long oldEnd, boolean isTooSmall) {
        beginFailback();
        Reversal full = new Reversal(west.image, west.link(), List.of(LOG));
        full.addRenamed(west.topic(LOG), List.of(oldEnd), List.of(7L));

        for (ReverseMirrorRequest request : List.of(full.request(), truncation(oldEnd))) {
            assertThat(MirrorWarnings.ofReversal(request.getLink()).stream()
                            .filter(WarningCode.OFFSET_GAP_TOO_SMALL::isCodeOf)
                            .flatMap(warning -> warning.getSubjectsList().stream()))
                    .isEqualTo(isTooSmall ? List.of(LOG + "-0") : List.of());
        }
    }

    @Test
    void anOldSourceThatFailsOverBeforeItHasCopiedAnythingResumesAboveTheFirstGap() {
        beginFailback();
        east.apply(Reversal.accept(east.image, truncation(20)));
        setGap(east);

        east.start(MIRROR_SWITCH_FAILOVER);
        east.fork(LOG, 7);

        assertThat(OffsetGaps.resumeOffset(east.topic(LOG).status().getGapsList(), 0))
                .isEqualTo(7 + 34_000 + 62_000);
    }

    /** Each restore adds a gap, and the source may write almost another gap's worth of records. */
    @Test
    void aFailoverResumesAboveThreeRestoresThatItMissed() {
        long sourceEnd = 7 + 999;
        for (int restores = 0; restores < 3; restores++) {
            sourceEnd = OffsetGaps.nextResumeOffset(List.of(), 0, sourceEnd, 1_000);
        }

        assertThat(OffsetGaps.isStale(failOver(west, 7), 0, sourceEnd)).isTrue();
    }

    @Test
    void twoStandbysOfOneSourceResumeMoreThanAGapApart() {
        MetadataSite north = new MetadataSite("north");
        north.linkTo(east, "");
        north.follow(east);
        setGap(north);

        assertThat(Math.abs(OffsetGaps.resumeOffset(failOver(west, 7), 0)
                        - OffsetGaps.resumeOffset(failOver(north, 900), 0)))
                .isGreaterThan(1_000);
    }

    private static List<OffsetGap> failOver(MetadataSite site, long fork) {
        site.start(MIRROR_SWITCH_FAILOVER);
        site.fork(LOG, fork);
        return site.topic(LOG).status().getGapsList();
    }

    private static void setGap(MetadataSite site) {
        site.apply(new ClusterCommand.AlterConfigs(
                List.of(new ClusterCommand.ConfigChange(site.topic(LOG).topicId(), OffsetGaps.CONFIG, "1000"))));
    }

    private void beginFailback() {
        west.start(MIRROR_SWITCH_FAILOVER);
        west.fork(LOG, 7);
        west.enter(MIRROR_PHASE_FAILED_OVER);
        west.start(MIRROR_SWITCH_FAILBACK);
        east.setState(LOG, TopicState.TOPIC_STATE_READ_ONLY);
    }

    private ReverseMirrorRequest truncation(long oldEnd) {
        TopicDescription source = TopicDescription.newBuilder()
                .setName(LOG)
                .addPartitions(PartitionRecord.newBuilder()
                        .setLeaderEpoch(east.topic(LOG).partitions().get(0).leaderEpoch()))
                .build();
        Reversal reversal = new Reversal(west.image, west.link(), List.of(LOG));
        reversal.addTruncated(west.topic(LOG), source, List.of(oldEnd), LOG + ".diverged.1");
        return reversal.request();
    }

    private static List<String> subjects(MirrorPlan plan, WarningCode code) {
        return plan.getFindingsList().stream()
                .filter(code::isCodeOf)
                .flatMap(warning -> warning.getSubjectsList().stream())
                .toList();
    }

    private MirrorPlan plan(MirrorSwitch kind, MirrorPartitionStatus... copies) {
        MirrorDescription mirror = MirrorDescription.newBuilder()
                .setLink(west.link())
                .addAllTopics(topics)
                .setReport(report)
                .addAllPartitions(List.of(copies))
                .build();
        return new SwitchDecision(
                        west.image,
                        mirror,
                        SwitchMirrorRequest.newBuilder().setKind(kind).build(),
                        0,
                        List.of("audit", "bank"))
                .plan();
    }
}
