// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILING_BACK;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILOVER;
import static io.tidemark.v1.RetractionChange.RETRACTION_CHANGE_FORGET;
import static io.tidemark.v1.RetractionChange.RETRACTION_CHANGE_REINSTATE;
import static io.tidemark.v1.RetractionChange.RETRACTION_CHANGE_RETRACT;
import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;
import static io.tidemark.v1.TopicState.TOPIC_STATE_RESTORING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.metadata.command.AlterRetractions;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.Retractions;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.mirror.copy.LinkPlan;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.ChangeRetractions;
import io.tidemark.v1.MirrorPartitionRecord;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.RetractedSpan;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.RetractionChange;
import io.tidemark.v1.ReverseMirrorRequest;
import io.tidemark.v1.SourceEpoch;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicOrigin;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

/** West mirrors east's topic "t", and fails over at offset 5. */
class RetractionCopiesTest {
    private final MetadataSite east = new MetadataSite("east");
    private final MetadataSite west = new MetadataSite("west");

    RetractionCopiesTest() {
        east.create("t", TopicStatus.getDefaultInstance());
    }

    @Test
    void aCopyFollowsARetractionAndItsReinstatement() {
        link();
        retract(east, "a", 2, 8);
        merge(west, east);

        assertThat(hidden(west, "t")).containsExactly("a 2-8");
        assertThat(sync(west, east).isBehind(west.topic("t"))).isFalse();

        change(east, RETRACTION_CHANGE_REINSTATE, "a");
        merge(west, east);
        assertThat(hidden(west, "t")).isEmpty();
    }

    @Test
    void aRowThatTheSourceLacksStaysAndIsReportedWhileItsRecordsExist() {
        link();
        retract(east, "a", 2, 8);
        merge(west, east);
        change(east, RETRACTION_CHANGE_FORGET, "a");
        merge(west, east);

        assertThat(hidden(west, "t")).containsExactly("a 2-8");
        assertThat(sync(west, east).difference(west.topic("t"), partition -> 7))
                .hasValueSatisfying(
                        problem -> assertThat(problem.getBlocksSwitchover()).isFalse());
        assertThat(sync(west, east).difference(west.topic("t"), partition -> 8)).isEmpty();
    }

    @Test
    void spansEndAtTheForkWhicheverWayTheyArrive() {
        link();
        retract(east, "a", 2, 8);
        retract(east, "b", 6, 7);
        merge(west, east);
        retract(east, "late", 0, 9);
        ChangeMirror.Builder stale = Links.change(west.link())
                .addAllRetractions(sync(west, east)
                        .changes(List.of(west.topic("t")), (copy, partition) -> 5)
                        .get(0));

        failOver();
        assertThat(hidden(west, "t")).containsExactly("a 2-5");
        assertThatThrownBy(() -> west.apply(stale)).hasMessageContaining("changed concurrently");

        change(west, RETRACTION_CHANGE_FORGET, "b");
        merge(west, east);
        assertThat(hidden(west, "t")).containsExactly("a 2-5", "late 0-5");
        assertThat(sync(west, east).isBehind(west.topic("t"))).isFalse();
    }

    @Test
    void aReinstatementOnEitherSideWinsAgainstACut() {
        link();
        retract(east, "a", 2, 8);
        retract(east, "b", 3, 8);
        merge(west, east);
        failOver();
        change(east, RETRACTION_CHANGE_REINSTATE, "a");
        change(west, RETRACTION_CHANGE_REINSTATE, "b");

        reverse(completed(reversal()));
        merge(east, west);

        assertThat(hidden(west, "t")).isEmpty();
        assertThat(hidden(east, "t")).isEmpty();
    }

    @Test
    void aTruncationCutsTheSpansAndLeavesThemWholeWithTheTail() {
        link();
        retract(east, "a", 2, 8);
        failOver();

        reverse(reversal());

        assertThat(hidden(east, "t")).containsExactly("a 2-5");
        assertThat(hidden(east, "t.diverged.1")).containsExactly("a 2-8");
    }

    @Test
    void aTruncationAtADroppedTransactionKeepsTheSpansUpToTheFork() {
        link();
        retract(east, "a", 2, 8);
        failOver();
        ReverseMirrorRequest.Builder request = reversal().toBuilder();
        request.getTopicsBuilder(0).setForkOffsets(0, 3);

        reverse(completed(request.build()));

        assertThat(hidden(east, "t")).containsExactly("a 2-5");
    }

    @Test
    void theOldSourceCopiesNothingUntilItsLinkHasGivenItTheRows() {
        link();
        failOver();
        retract(west, "new", 5, 6);

        reverse(completed(reversal()));
        assertThat(LinkPlan.of(east.image, 1)).isEmpty();

        east.start(MIRROR_SWITCH_FAILOVER);
        assertThat(east.topic("t").status().getAwaitsRetractions()).isFalse();
    }

    @Test
    void aReversalIsRefusedIfTheOldSourceHasRetractedSinceTheMerge() {
        link();
        failOver();
        ReverseMirrorRequest request = completed(reversal());
        retract(east, "last", 1, 2);

        assertThatThrownBy(() -> reverse(request)).hasMessageContaining("retractions have changed");
    }

    @Test
    void aCopyThatLagsTakesWholeSpansOfEpochsThatItHasYetToCopy() {
        link();
        copyEpochs("");
        retractInEpoch("copied", 0, 3, 1);
        retractInEpoch("partly", 4, 7, 2);
        retractInEpoch("ahead", 7, 9, 3);
        merge(west, east);

        assertThat(hidden(west, "t")).containsExactly("ahead 7-9", "copied 0-3", "partly 4-7");
    }

    @Test
    void aCopyHidesNoRecordThatTheSourceHasLost() {
        link();
        copyEpochs("");
        retractInEpoch("longer", 1, 4, 1);
        retractInEpoch("reused", 4, 8, 3);
        merge(west, east);
        assertThat(hidden(west, "t")).containsExactly("longer 1-3");
        assertThat(sync(west, east).isBehind(west.topic("t"))).isTrue();

        copyEpochs("truncated");
        merge(west, east);

        assertThat(hidden(west, "t")).containsExactly("longer 1-3");
        assertThat(sync(west, east).isBehind(west.topic("t"))).isFalse();
    }

    @Test
    void aPromotedCopyHidesNoRecordThatTheOldSourceHasLost() {
        link();
        copyEpochs("");
        failOver();
        east.setState("t", TopicState.TOPIC_STATE_WRITABLE);
        retractInEpoch("longer", 1, 4, 1);
        retractInEpoch("reused", 4, 8, 3);
        merge(west, east);

        assertThat(hidden(west, "t")).containsExactly("longer 1-3");
    }

    @Test
    void aCopyTakesSpansThatItsSourceHasLostAndFilledInALaterEpoch() {
        link();
        copyEpochs("");
        retractInEpoch("partly", 1, 5, 1);
        retractInEpoch("wholly", 3, 4, 1);
        merge(west, east);

        assertThat(hidden(west, "t")).containsExactly("partly 1-3");
        assertThat(sync(west, east).isBehind(west.topic("t"))).isFalse();
    }

    @Test
    void anEpochThatIsRecordedButNotImportedShortensNoSpan() {
        link();
        copyEpochs("");
        retractInEpoch("whole", 1, 5, 1);
        merge(west, east, 3);

        assertThat(hidden(west, "t")).containsExactly("whole 1-5");
    }

    @Test
    void aCopyThatStillMatchesItsSourceKeepsTheRecordsThatHaveReturnedThere() {
        link();
        retractInEpoch("lost", 4, 8, 3);
        long retractedMs = Retractions.of(east.image, east.topic("t").topicId())
                .iterator()
                .next()
                .getTimeMs();
        copyEpochs(MirrorPartitionRecord.newBuilder().setEndOffset(5).setCompleteUntilMs(retractedMs));
        merge(west, east);
        assertThat(hidden(west, "t")).isEmpty();

        copyEpochs(MirrorPartitionRecord.newBuilder().setEndOffset(5).setCompleteUntilMs(retractedMs + 1));
        merge(west, east);

        assertThat(hidden(west, "t")).containsExactly("lost 5-8");
        assertThat(sync(west, east).isBehind(west.topic("t"))).isFalse();
    }

    @Test
    void aPartitionWithoutALeaderDelaysOnlySpansBelowItsSavedEnd() {
        link();
        copyEpochs(MirrorPartitionRecord.newBuilder().setEndOffset(5));
        retractInEpoch("ahead", 5, 9, 3);
        retractInEpoch("reused", 4, 5, 3);
        merge(west, east, -1);

        assertThat(hidden(west, "t")).containsExactly("ahead 5-9");
    }

    private void copyEpochs(String stopReason) {
        copyEpochs(MirrorPartitionRecord.newBuilder().setStopReason(stopReason));
    }

    /** West has the source's epoch 1 below offset 3, and epoch 2 from there. */
    private void copyEpochs(MirrorPartitionRecord.Builder copier) {
        west.apply(new TopicStateCommands.PutPartitions(
                List.of(copier.setTopicId(Uuids.toBytes(west.topic("t").topicId()))
                        .setLeaderEpoch(west.topic("t").partitions().get(0).leaderEpoch())
                        .setSequence(west.image.index())
                        .addSourceEpochs(SourceEpoch.newBuilder().setEpoch(1))
                        .addSourceEpochs(SourceEpoch.newBuilder().setEpoch(2).setStartOffset(3))
                        .build())));
    }

    private void retractInEpoch(String id, long startOffset, long endOffset, int epoch) {
        RetractedSpan.Builder span = RetractedSpan.newBuilder()
                .setStartOffset(startOffset)
                .setEndOffset(endOffset)
                .setLeaderEpoch(epoch);
        change(
                east,
                RETRACTION_CHANGE_RETRACT,
                Retraction.newBuilder().setId(id).addSpans(span));
    }

    private void link() {
        west.linkTo(east, "");
        west.follow(east);
    }

    private void failOver() {
        west.start(MIRROR_SWITCH_FAILOVER);
        west.fork("t", 5);
        west.enter(MIRROR_PHASE_FAILING_BACK);
        east.setState("t", TOPIC_STATE_READ_ONLY);
    }

    /** Of an incremental failback, as a cluster that knows no retractions sends it. */
    private ReverseMirrorRequest reversal() {
        east.create(
                "t.diverged.1",
                TopicStatus.newBuilder()
                        .setState(TOPIC_STATE_RESTORING)
                        .setOwner(Reversal.tailOwner(west.link()))
                        .addOrigins(TopicOrigin.newBuilder()
                                .setTopicId(Uuids.toBytes(east.topic("t").topicId())))
                        .build());
        TopicDescription source = TopicDescription.newBuilder()
                .setName("t")
                .addPartitions(PartitionRecord.newBuilder()
                        .setLeaderEpoch(east.topic("t").partitions().get(0).leaderEpoch()))
                .build();
        Reversal reversal = new Reversal(west.image, west.link(), List.of("t"));
        reversal.addTruncated(west.topic("t"), source, List.of(9L), "t.diverged.1");
        reversal.addTailCopy(Uuids.toBytes(east.topic("t.diverged.1").topicId()));
        return reversal.request();
    }

    private void reverse(ReverseMirrorRequest request) {
        east.apply(Reversal.accept(east.image, request));
    }

    private ReverseMirrorRequest completed(ReverseMirrorRequest request) {
        merge(west, east);
        return sync(west, east).completed(request);
    }

    private static RetractionSync sync(MetadataSite target, MetadataSite source) {
        return new RetractionSync(
                target.image, List.copyOf(source.image.rows(Retractions.TABLE).values()));
    }

    private static void merge(MetadataSite target, MetadataSite source) {
        merge(target, source, 5);
    }

    private static void merge(MetadataSite target, MetadataSite source, long endOffset) {
        sync(target, source)
                .changes(List.of(target.topic("t")), (copy, partition) -> endOffset)
                .forEach(rows -> target.apply(Links.change(target.link()).addAllRetractions(rows)));
    }

    private static void retract(MetadataSite site, String id, long startOffset, long endOffset) {
        RetractedSpan.Builder span =
                RetractedSpan.newBuilder().setStartOffset(startOffset).setEndOffset(endOffset);
        change(
                site,
                RETRACTION_CHANGE_RETRACT,
                Retraction.newBuilder().setId(id).addSpans(span));
    }

    private static void change(MetadataSite site, RetractionChange change, String id) {
        change(site, change, Retraction.newBuilder().setId(id));
    }

    private static void change(MetadataSite site, RetractionChange change, Retraction.Builder row) {
        site.apply(new AlterRetractions(ChangeRetractions.newBuilder()
                .setChange(change)
                .addRetractions(row.setTopicId(Uuids.toBytes(site.topic("t").topicId())))
                .build()));
    }

    private static List<String> hidden(MetadataSite site, String topic) {
        return Retractions.of(site.image, site.topic(topic).topicId()).stream()
                .filter(row -> !row.getReinstated())
                .flatMap(row -> row.getSpansList().stream()
                        .map(span -> row.getId() + " " + span.getStartOffset() + "-" + span.getEndOffset()))
                .toList();
    }
}
