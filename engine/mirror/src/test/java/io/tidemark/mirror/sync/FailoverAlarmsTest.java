// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_NAME_CLASH;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_SOURCE_DELETED;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_SOURCE_RECREATED;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILOVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.mirror.copy.CopyLimits;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.v1.MirrorCut;
import io.tidemark.v1.MirrorCutRange;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorGap;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.MirrorProblemKind;
import io.tidemark.v1.SwitchMirrorRequest;
import io.tidemark.v1.TopicStatus;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Each alarm of a failover, beside the harmless state that resembles its cause. */
class FailoverAlarmsTest {
    private static final long CUT_MS = 100_000;
    private static final long LATER_MS = CUT_MS + 2 * CopyLimits.TRIM_DELAY_MAX_MS;

    private final MetadataSite east = new MetadataSite("east");
    private final MetadataSite west = new MetadataSite("west");

    FailoverAlarmsTest() {
        east.create("t", TopicStatus.getDefaultInstance());
        west.linkTo(east, "");
        west.follow(east);
    }

    @Test
    void aGapIsNotMentionedOnceTheCutIsKnownToLieOutsideIt() {
        beginCut();

        assertThat(warnings(mirror(withGap(-1, CUT_MS)))).noneMatch(line -> line.contains("torn"));
        assertThat(warnings(mirror(withGap(CUT_MS, Long.MAX_VALUE)))).noneMatch(line -> line.contains("torn"));
        assertThat(isAtRisk(mirror(withGap(-1, CUT_MS + 1)))).isTrue();
        assertThat(warnings(mirror(withGap(-1, CUT_MS).clearTornCuts())))
                .as("a gap of unknown time")
                .anyMatch(line -> line.contains("torn"));
    }

    @Test
    void theFirstTransactionAfterALongIdleTimeHasLostNoInput() {
        beginCut();
        MirrorPartitionStatus.Builder fresh = copy().setBeyondCut(true).setKeptUntilMs(LATER_MS - 100);
        MirrorPartitionStatus.Builder old = fresh.clone().setKeptUntilMs(LATER_MS - CopyLimits.TRIM_DELAY_MAX_MS);

        assertThat(isAtRisk(mirror(fresh, copy()))).isFalse();
        assertThat(isAtRisk(mirror(old, copy()))).isTrue();
        assertThat(isAtRisk(mirror(fresh, copy().setCopiedUntilMs(2 * CUT_MS).setKeptUntilMs(2 * CUT_MS))))
                .as("a copy that lags may lack old transactions")
                .isTrue();
        assertThat(isAtRisk(mirror(fresh.clearKeptUntilMs(), copy())))
                .as("a leader of an earlier release")
                .isTrue();
    }

    @Test
    void theCopyOfADeletedTopicIsNoRiskOnceTheCutHasPassedTheDeletion() {
        beginCut();

        assertThat(isAtRisk(withOrphan(deleted(CUT_MS / 2)))).isFalse();
        assertThat(isAtRisk(withOrphan(deleted(CUT_MS)))).isTrue();
        assertThat(isAtRisk(withOrphan(deleted(0)))).as("perhaps only hidden").isTrue();
        assertThat(isAtRisk(withOrphan(problem(MIRROR_PROBLEM_KIND_SOURCE_RECREATED, "t"))))
                .isTrue();
    }

    @Test
    void theCutWaitsUntilTheReportKnowsThatADeletedTopicIsBack() {
        TopicSync gone = TopicSync.of(west.image, west.link(), List.of());
        TopicSync back =
                TopicSync.of(west.image, west.link(), List.of(new SourceTopic("t", new UUID(7, 7), 1, List.of())));

        assertThat(Cuts.coversSource(withOrphan(deleted(1)).build(), gone)).isTrue();
        assertThat(Cuts.coversSource(withOrphan(deleted(1)).build(), back)).isFalse();
        assertThat(Cuts.coversSource(withOrphan(deleted(1)).build(), west.follow(east)))
                .as("undeleted")
                .isFalse();
        assertThat(Cuts.coversSource(withOrphan(back.problems().get(0)).build(), back))
                .isTrue();
    }

    @Test
    void aSourceWithoutTransactionsPutsNoneAtRisk() {
        MirrorDescription.Builder mirror = mirror(withGap(-1, Long.MAX_VALUE).setCopiedUntilMs(0));
        mirror.getReportBuilder().addProblems(problem(MIRROR_PROBLEM_KIND_NAME_CLASH, "u"));

        assertThat(isAtRisk(mirror)).isFalse();
    }

    @Test
    void aFailoverNamesAndStoresEverySelectedTopicWithoutACopy() {
        west.apply(Links.change(west.link()).addAllKeepNames(List.of("t", "new")));
        MirrorDescription.Builder mirror = mirror(copy());
        mirror.getReportBuilder()
                .addProblems(problem(MIRROR_PROBLEM_KIND_NAME_CLASH, "clash"))
                .addProblems(Links.obstacle("refused", "too few brokers"))
                .addProblems(problem(MIRROR_PROBLEM_KIND_SOURCE_RECREATED, "t"));

        west.apply(failover(mirror).change().toBuilder());

        assertThat(west.link().getUncopiedTopicsList()).containsExactly("clash", "new", "refused", "t");
        assertThat(warnings(mirror(copy())))
                .as("a repeated request")
                .anyMatch(line -> line.contains("clash, new, refused, t"));
    }

    @Test
    void groupsAclsDeletedTopicsAndExcludedNamesAreNoSuchTopics() {
        west.apply(Links.change(west.link()).addAllKeepNames(List.of("t", "excluded")));
        MirrorDescription.Builder mirror = withOrphan(deleted(0));
        mirror.getLinkBuilder().getSpecBuilder().addExcludeTopics("excluded");
        mirror.getReportBuilder()
                .addProblems(problem(MIRROR_PROBLEM_KIND_NAME_CLASH, "excluded"))
                .addProblems(Links.obstacle("ACLs", "refused").toBuilder()
                        .setKind(MirrorProblemKind.MIRROR_PROBLEM_KIND_ACLS))
                .addProblems(Links.obstacle("g", "refused").toBuilder()
                        .setKind(MirrorProblemKind.MIRROR_PROBLEM_KIND_GROUP_OFFSETS));

        assertThat(uncopied(mirror)).isEmpty();
    }

    @Test
    void aLongListOfThemEndsWithACount() {
        west.apply(Links.change(west.link())
                .addAllKeepNames(IntStream.range(0, 103).mapToObj(i -> "u" + i).toList()));

        assertThat(uncopied(mirror(copy()))).hasSize(101).endsWith("and 3 more");
    }

    @Test
    void aReversedLinkThatHasNeverReachedItsSourceMayLackAnyTopic() {
        MirrorDescription.Builder mirror = mirror();
        mirror.getLinkBuilder().setReversesVersion(1);
        mirror.getReportBuilder().setError("no node responds");
        assertThat(uncopied(mirror)).singleElement().asString().contains("never");

        mirror.getLinkBuilder().addSourceBrokers("east:1");
        assertThat(uncopied(mirror)).isEmpty();
    }

    private void beginCut() {
        west.apply(Links.change(west.link())
                .setCut(MirrorCut.newBuilder().setName("dr").setTimeMs(CUT_MS)));
    }

    private static MirrorPartitionStatus.Builder copy() {
        return MirrorPartitionStatus.newBuilder()
                .setTopic("t")
                .setCopiedUntilMs(LATER_MS)
                .setKeptUntilMs(LATER_MS);
    }

    private static MirrorPartitionStatus.Builder withGap(long afterMs, long beforeMs) {
        return copy().addGaps(MirrorGap.newBuilder().setEndOffset(3))
                .setTornCuts(MirrorCutRange.newBuilder().setAfterMs(afterMs).setBeforeMs(beforeMs));
    }

    private static MirrorProblem problem(MirrorProblemKind kind, String topic) {
        return Links.problem(kind, topic, "a problem");
    }

    private static MirrorProblem deleted(long deletedMs) {
        return problem(MIRROR_PROBLEM_KIND_SOURCE_DELETED, "t").toBuilder()
                .setDeletedMs(deletedMs)
                .build();
    }

    /** Another topic has just had its first transaction for a long time. */
    private MirrorDescription.Builder withOrphan(MirrorProblem problem) {
        MirrorDescription.Builder mirror = mirror(
                copy().setCopiedUntilMs(1_000).setKeptUntilMs(1_000),
                copy().setTopic("live").setBeyondCut(true));
        mirror.getReportBuilder().addProblems(problem);
        return mirror;
    }

    private MirrorDescription.Builder mirror(MirrorPartitionStatus.Builder... copies) {
        MirrorDescription.Builder mirror = MirrorDescription.newBuilder().setLink(west.link());
        List.of(copies).forEach(mirror::addPartitions);
        return mirror;
    }

    private boolean isAtRisk(MirrorDescription.Builder mirror) {
        return failover(mirror).plan().getTransactionsAtRisk();
    }

    private List<String> warnings(MirrorDescription.Builder mirror) {
        return failover(mirror).plan().getWarningsList();
    }

    private List<String> uncopied(MirrorDescription.Builder mirror) {
        return failover(mirror).change().getLink().getUncopiedTopicsList();
    }

    private SwitchDecision failover(MirrorDescription.Builder mirror) {
        return new SwitchDecision(
                west.image,
                mirror.build(),
                SwitchMirrorRequest.newBuilder().setKind(MIRROR_SWITCH_FAILOVER).build());
    }
}
