// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_COPYING;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_PAUSED;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_RETRYING;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_STOPPED;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_NAME_CLASH;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILOVER;
import static io.tidemark.v1.TopicState.TOPIC_STATE_MIRROR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.mirror.copy.CopyLimits;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.record.CommitTimes;
import io.tidemark.v1.MirrorCut;
import io.tidemark.v1.MirrorCutOffset;
import io.tidemark.v1.MirrorCutRange;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorGap;
import io.tidemark.v1.MirrorPartitionRecord;
import io.tidemark.v1.MirrorPartitionState;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.MirrorSplit;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.v1.OffsetToCommit;
import io.tidemark.v1.PartitionFork;
import io.tidemark.v1.SwitchMirrorRequest;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicOrigin;
import io.tidemark.v1.TopicStatus;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A link's cut, from the decision to move it to what readers see before and after a failover. */
class CutsTest {
    private static final long CUT_MS = 100_000;

    private final MetadataSite east = new MetadataSite("east");
    private final MetadataSite west = new MetadataSite("west");
    private final PartitionKey key;

    CutsTest() {
        east.create("t", TopicStatus.getDefaultInstance());
        west.linkTo(east, "");
        west.follow(east);
        key = new PartitionKey(west.topic("t").topicId(), 0);
    }

    @Test
    void theCutFollowsTheSlowestCopyLessTheClockError() {
        MirrorPartitionStatus copied = status("t", MIRROR_PARTITION_STATE_COPYING, CUT_MS + CommitTimes.CLOCK_ERROR_MS);

        assertThat(copiedUntil(copied, status("u", MIRROR_PARTITION_STATE_COPYING, 2 * CUT_MS)))
                .isEqualTo(CUT_MS);
        assertThat(copiedUntil(copied, status("u", MIRROR_PARTITION_STATE_RETRYING, 0)))
                .isZero();
        assertThat(copiedUntil(copied, status("u", MIRROR_PARTITION_STATE_STOPPED, CUT_MS)))
                .as("stopped just now")
                .isLessThan(CUT_MS);
        assertThat(copiedUntil(copied, status("u", MIRROR_PARTITION_STATE_STOPPED, 1)))
                .isEqualTo(CUT_MS);
        assertThat(coversSource(copied)).isTrue();
        assertThat(coversSource()).as("before the partition is described").isFalse();
        east.create("new", TopicStatus.getDefaultInstance());
        assertThat(coversSource(copied)).as("before a new topic is copied").isFalse();
    }

    @Test
    void laterTransactionsAreWithheldAndTheCutNeverMovesBack() {
        beginCut();
        cut(CUT_MS - 1);

        assertThat(visibility().withholds(6, CUT_MS)).isFalse();
        assertThat(visibility().withholds(6, CUT_MS + 1)).isTrue();
        assertThat(visibility().withholds(5, CUT_MS + 1))
                .as("copied before the cut applied")
                .isFalse();
    }

    @Test
    void aFailoverVoidsThemButNotWhatIsCopiedToTheirOffsetsLater() {
        beginCut();
        west.start(MIRROR_SWITCH_FAILOVER);
        cut(2 * CUT_MS);
        int epoch = west.topic("t").partitions().get(0).leaderEpoch();
        assertThat(visibility().withholds(7, CUT_MS + 1)).isTrue();

        promote();
        west.apply(Links.change(west.link()).setDelete(true));

        assertThat(visibility().isCut()).isFalse();
        assertThat(visibility().isVoid(7, 0, CUT_MS + 1)).isTrue();
        assertThat(visibility().isVoid(8, 0, CUT_MS)).isFalse();
        assertThat(visibility().isVoid(7, epoch + 1, CUT_MS + 1)).isFalse();
        assertThat(Cuts.forkedAtVoids(west.image, west.topic("t")).forkOffset(0))
                .isEqualTo(6);
    }

    @Test
    void aLinkCannotBeDeletedUntilItsFailoverHasVoidedThem() {
        beginCut();
        west.start(MIRROR_SWITCH_FAILOVER);
        assertThatThrownBy(() -> Cuts.requireDeletable(west.image, west.link())).hasMessageContaining("t-0");

        promote();
        assertThatCode(() -> Cuts.requireDeletable(west.image, west.link())).doesNotThrowAnyException();
    }

    @Test
    void aSplitKeepsTheCut() {
        beginCut();

        new LinkEdit(west.image, west.link())
                .split(MirrorSplit.newBuilder().setName("part").addTopics("t").build())
                .forEach(change -> {
                    west.apply(change);
                    assertThat(visibility()).isEqualTo(new MirrorCuts.Visibility(5, CUT_MS, List.of()));
                });
    }

    @Test
    void aSplitTakesTheCutThatReadersHaveSeenAndItsRepetitionNoLaterOne() {
        beginCut();
        MirrorSplit split =
                MirrorSplit.newBuilder().setName("part").addTopics("t").build();
        var handOver = new LinkEdit(west.image, west.link()).split(split).get(0);

        cut(CUT_MS + 1);
        west.apply(handOver);
        assertThat(visibility().cutMs()).isEqualTo(CUT_MS + 1);

        cut(CUT_MS + 2);
        new LinkEdit(west.image, west.link()).split(split).forEach(west::apply);
        assertThat(visibility().cutMs())
                .as("nothing has copied the topic since")
                .isEqualTo(CUT_MS + 1);
    }

    @Test
    void aLaterCommitReplacesTheOffsetThatAFailoverWouldCommitAgain() {
        MirrorCutOffset stored =
                MirrorCutOffset.newBuilder().setGroupId("g").setOffset(7).build();
        MirrorCutOffset otherPartition = stored.toBuilder().setPartition(1).build();
        MirrorCutOffset otherGroup = stored.toBuilder().setGroupId("h").build();
        MirrorCut cut = MirrorCut.newBuilder()
                .addAllOffsets(List.of(stored, otherPartition, otherGroup))
                .build();

        MirrorCut next = Cuts.superseded(
                cut,
                Map.of("g", List.of(OffsetToCommit.newBuilder().setOffset(2).build())));

        assertThat(next.getOffsetsList())
                .containsExactly(stored.toBuilder().setOffset(2).build(), otherPartition, otherGroup);
    }

    @Test
    void theRenewalOfALocalOffsetIsNoLaterCommit() {
        List<OffsetToCommit> commits = List.of(OffsetToCommit.newBuilder()
                .setTopicId(Uuids.toBytes(key.topicId()))
                .build());

        assertThat(groupSync(MIRROR_PARTITION_STATE_COPYING).fromSource(commits))
                .isEqualTo(commits);
        assertThat(groupSync(MIRROR_PARTITION_STATE_RETRYING).fromSource(commits))
                .isEmpty();
    }

    private GroupSync groupSync(MirrorPartitionState state) {
        MirrorPartitionStatus copy =
                status("t", state, CUT_MS).toBuilder().setSourceTopic("t").build();
        return new GroupSync(west.follow(east).followed(), List.of(copy), 0, false);
    }

    @Test
    void theCutWaitsForALeaderThatHasNotSeenTheEndOfAPause() {
        MirrorDescription.Builder mirror = MirrorDescription.newBuilder()
                .addPartitions(status("t", MIRROR_PARTITION_STATE_COPYING, CUT_MS + CommitTimes.CLOCK_ERROR_MS))
                .addPartitions(status("u", MIRROR_PARTITION_STATE_PAUSED, 1).toBuilder()
                        .setTopicId(Uuids.toBytes(key.topicId())));
        assertThat(Cuts.copiedUntilMs(mirror.build(), CUT_MS)).isZero();

        mirror.getLinkBuilder().addPausedTopics(Uuids.toBytes(key.topicId()));
        assertThat(Cuts.copiedUntilMs(mirror.build(), CUT_MS)).isEqualTo(CUT_MS);
    }

    @ParameterizedTest
    @EnumSource(
            value = MirrorPartitionState.class,
            names = {"UNRECOGNIZED"},
            mode = EnumSource.Mode.EXCLUDE)
    void thePlanNamesACopyBehindTheCutInEveryState(MirrorPartitionState state) {
        beginCut();

        assertThat(warnings(spec -> {}, status("t", state, CUT_MS + CommitTimes.CLOCK_ERROR_MS - 1)))
                .singleElement()
                .asString()
                .contains("torn", "t-0");
        assertThat(warnings(spec -> {}, status("t", state, CUT_MS + CommitTimes.CLOCK_ERROR_MS)))
                .isEmpty();
    }

    @Test
    void thePlanSaysThatATopicWithoutACopyTearsTransactions() {
        beginCut();
        MirrorDescription.Builder mirror = MirrorDescription.newBuilder().setLink(west.link());
        mirror.getReportBuilder().addProblems(Links.problem(MIRROR_PROBLEM_KIND_NAME_CLASH, "u", "not mirrored"));

        assertThat(warnings(MIRROR_SWITCH_FAILOVER, mirror))
                .singleElement()
                .asString()
                .contains("torn", " u");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void thePlanSaysThatAChainedMirrorCanTearTransactions(boolean hasCommitTimes) {
        if (hasCommitTimes) {
            beginCut();
        }
        TopicStatus.Builder chained = west.topic("t").status().toBuilder()
                .addOrigins(TopicOrigin.newBuilder().setClusterId("north"));
        west.create("u", chained.build());

        assertThat(warnings(spec -> {}, status("t", MIRROR_PARTITION_STATE_COPYING, 2 * CUT_MS)))
                .anyMatch(line -> line.contains("torn") && line.contains("itself a mirror"));
    }

    @Test
    void aCopyBecomesChainedOnceItsSourceMirrorsAThirdCluster() {
        assertThat(newlyChained()).isEmpty();
        assertThat(newlyChained("west"))
                .as("a stale listing after a switchover")
                .isEmpty();

        west.apply(Links.change(west.link()).addAllTopics(newlyChained("north")));

        assertThat(west.topic("t").status().getOriginsList())
                .extracting(TopicOrigin::getClusterId)
                .containsExactly("east", "north");
        assertThat(west.follow(east).followed()).hasSize(1);
        assertThat(newlyChained("north")).isEmpty();
    }

    private List<TopicAlteration> newlyChained(String... origins) {
        SourceTopic source = new SourceTopic("t", east.topic("t").topicId(), 1, List.of(origins));
        return TopicSync.of(west.image, west.link(), List.of(source)).newlyChained(west.link(), "west");
    }

    @Test
    void thePlanSaysWhenTrimsHaveNotWaitedForTheCut() {
        beginCut();
        MirrorPartitionStatus ahead =
                status("t", MIRROR_PARTITION_STATE_COPYING, CUT_MS + CopyLimits.TRIM_DELAY_MAX_MS);

        assertThat(warnings(spec -> {}, ahead))
                .as("while nothing would be dropped")
                .isEmpty();
        assertThat(warnings(spec -> {}, ahead.toBuilder().setBeyondCut(true).build()))
                .singleElement()
                .asString()
                .contains("delete their input");
    }

    @Test
    void thePlanSaysThatAMisdatedTransactionIsDroppedAlone() {
        beginCut();
        MirrorPartitionStatus misdated = status("t", MIRROR_PARTITION_STATE_COPYING, 2 * CUT_MS).toBuilder()
                .setCommitsMisdated(true)
                .build();

        assertThat(warnings(spec -> {}, misdated)).singleElement().asString().contains("skip", "t-0", "clock");
    }

    @Test
    void whatADeletedLinkHasRevealedStaysVisibleUnderItsSuccessor() {
        beginCut();

        west.apply(Links.change(west.link()).setDelete(true));
        west.linkTo(east, "");
        west.apply(Links.change(west.link())
                .addTopics(TopicAlteration.newBuilder()
                        .setTopicId(Uuids.toBytes(key.topicId()))
                        .setState(TOPIC_STATE_MIRROR)));

        assertThat(visibility()).isEqualTo(MirrorCuts.Visibility.ALL);
        assertThat(MirrorCuts.isNeeded(west.image, "dr")).isFalse();
    }

    @Test
    void thePlanOfAFailoverSaysWhenTransactionsCanBeTorn() {
        MirrorPartitionStatus copied = status("t", MIRROR_PARTITION_STATE_COPYING, 2 * CUT_MS);
        assertThat(warnings(spec -> spec.addTopics("t"), copied))
                .as("without transactions")
                .isEmpty();
        assertThat(warnings(spec -> spec.setSource("kafka://k:1"), copied))
                .singleElement()
                .asString()
                .contains("torn: a Kafka source");
        assertThat(warnings(
                        spec -> {}, copied.toBuilder().setHasTransactions(true).build()))
                .singleElement()
                .asString()
                .contains("first consistency point");

        beginCut();
        assertThat(warnings(spec -> {}, copied)).isEmpty();
        assertThat(warnings(spec -> spec.addTopics("t"), copied))
                .singleElement()
                .asString()
                .contains("does not select");
        assertThat(warnings(spec -> spec.setSkipGroups(true), copied))
                .singleElement()
                .asString()
                .contains("skip or repeat");
        assertThat(warnings(spec -> {}, status("t", MIRROR_PARTITION_STATE_PAUSED, 1)))
                .singleElement()
                .asString()
                .contains("t-0 is behind");
    }

    private List<String> warnings(Consumer<MirrorSpec.Builder> change, MirrorPartitionStatus partition) {
        MirrorDescription.Builder mirror =
                MirrorDescription.newBuilder().setLink(west.link()).addPartitions(partition);
        change.accept(mirror.getLinkBuilder().getSpecBuilder());
        return warnings(MIRROR_SWITCH_FAILOVER, mirror);
    }

    private List<String> warnings(MirrorSwitch kind, MirrorDescription.Builder mirror) {
        return new SwitchDecision(
                        west.image,
                        mirror.build(),
                        SwitchMirrorRequest.newBuilder().setKind(kind).build())
                .plan().getWarningsList().stream()
                        .filter(line -> line.contains("transaction"))
                        .toList();
    }

    private static long copiedUntil(MirrorPartitionStatus... partitions) {
        return Cuts.copiedUntilMs(
                MirrorDescription.newBuilder()
                        .addAllPartitions(List.of(partitions))
                        .build(),
                CUT_MS);
    }

    private boolean coversSource(MirrorPartitionStatus... partitions) {
        List<SourceTopic> topics = east.image.topics().values().stream()
                .map(topic -> new SourceTopic(topic.name(), topic.topicId(), 1, List.of()))
                .toList();
        return Cuts.coversSource(
                MirrorDescription.newBuilder()
                        .addAllPartitions(List.of(partitions))
                        .build(),
                TopicSync.of(west.image, west.link(), topics));
    }

    private void promote() {
        west.apply(new TopicStateCommands.Promote(List.of(PartitionFork.newBuilder()
                .setTopicId(Uuids.toBytes(key.topicId()))
                .setLeaderEpoch(west.topic("t").partitions().get(0).leaderEpoch())
                .setOffset(9)
                .setVoidOffset(6)
                .build())));
    }

    private void beginCut() {
        west.apply(new TopicStateCommands.PutPartitions(List.of(MirrorPartitionRecord.newBuilder()
                .setTopicId(Uuids.toBytes(key.topicId()))
                .setLeaderEpoch(west.topic("t").partitions().get(0).leaderEpoch())
                .setCutFromOffset(5)
                .build())));
        cut(CUT_MS);
    }

    private void cut(long timeMs) {
        west.apply(Links.change(west.link())
                .setCut(MirrorCut.newBuilder().setName("dr").setTimeMs(timeMs)));
    }

    private MirrorCuts.Visibility visibility() {
        return MirrorCuts.visibility(west.image, key);
    }

    private static MirrorPartitionStatus status(String topic, MirrorPartitionState state, long copiedUntilMs) {
        return MirrorPartitionStatus.newBuilder()
                .setTopic(topic)
                .setState(state)
                .setCopiedUntilMs(copiedUntilMs)
                .build();
    }

    @Test
    void theCutSkipsTheTimesAtWhichCompactionHasTornACopy() {
        MirrorPartitionStatus slow = status("u", MIRROR_PARTITION_STATE_COPYING, CUT_MS + CommitTimes.CLOCK_ERROR_MS);

        assertThat(copiedUntil(slow, tornBetween(CUT_MS - 1, CUT_MS + 1))).isZero();
        assertThat(copiedUntil(slow, tornBetween(CUT_MS - 1, CUT_MS))).isEqualTo(CUT_MS);
        assertThat(copiedUntil(slow, tornBetween(CUT_MS, Long.MAX_VALUE))).isEqualTo(CUT_MS);
        assertThat(copiedUntil(
                        slow,
                        tornBetween(0, Long.MAX_VALUE).toBuilder()
                                .setState(MIRROR_PARTITION_STATE_STOPPED)
                                .setCopiedUntilMs(1)
                                .build()))
                .as("a stopped copy never gets past them")
                .isEqualTo(CUT_MS);
    }

    @Test
    void thePlanWarnsOfCompactionOnlyWhileTheCutLiesInSuchATime() {
        beginCut();

        assertThat(warnings(spec -> {}, tornBetween(-1, CUT_MS + 1)))
                .singleElement()
                .asString()
                .contains("torn", "compacted", "t-0");
        assertThat(warnings(spec -> {}, tornBetween(-1, CUT_MS))).isEmpty();
        assertThat(warnings(spec -> {}, tornBetween(CUT_MS, Long.MAX_VALUE))).isEmpty();
    }

    @Test
    void thePlanSaysThatRecordsDeletedBeforeTheCopyTearTransactions() {
        MirrorPartitionStatus trimmed = status("t", MIRROR_PARTITION_STATE_COPYING, 2 * CUT_MS).toBuilder()
                .addGaps(MirrorGap.newBuilder().setEndOffset(3))
                .build();
        assertThat(warnings(spec -> {}, trimmed)).as("without transactions").isEmpty();

        beginCut();
        assertThat(warnings(spec -> {}, trimmed)).singleElement().asString().contains("torn", "deleted", "t-0");
    }

    private static MirrorPartitionStatus tornBetween(long afterMs, long beforeMs) {
        return status("t", MIRROR_PARTITION_STATE_COPYING, 2 * CUT_MS).toBuilder()
                .setTornCuts(MirrorCutRange.newBuilder().setAfterMs(afterMs).setBeforeMs(beforeMs))
                .build();
    }
}
