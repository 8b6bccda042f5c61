// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILOVER;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_RESYNC;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.MirrorCut;
import io.tidemark.v1.MirrorCutRange;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorGap;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.SwitchMirrorRequest;
import io.tidemark.v1.TopicStatus;
import org.junit.jupiter.api.Test;

/** A failover reports a risk exactly if its cut is not known to be right. */
class FailoverRiskTest {
    private static final long CUT_MS = 100_000;

    private final MetadataSite east = new MetadataSite("east");
    private final MetadataSite west = new MetadataSite("west");

    FailoverRiskTest() {
        east.create("t", TopicStatus.getDefaultInstance());
        west.linkTo(east, "");
        west.follow(east);
        cut("");
    }

    @Test
    void aGapIsARiskOnlyWhileTheCutNeedsItsRecords() {
        assertThat(isAtRisk(withGap(-1, CUT_MS + 1))).isTrue();
        assertThat(isAtRisk(withGap(-1, CUT_MS))).isFalse();
        assertThat(isAtRisk(withGap(CUT_MS, Long.MAX_VALUE))).isFalse();
    }

    @Test
    void soAreACopyBehindTheCutAndOffsetsThatMayNotMatchIt() {
        assertThat(isAtRisk(copy())).isFalse();
        assertThat(isAtRisk(copy().setCopiedUntilMs(CUT_MS))).isTrue();

        cut("they cannot be read");
        assertThat(isAtRisk(copy())).isTrue();
    }

    @Test
    void soIsAResyncUntilItsNewCopyExists() {
        resync();
        assertThat(isAtRisk(copy())).isTrue();

        west.follow(east);
        assertThat(isAtRisk(copy())).isFalse();
    }

    @Test
    void whatAResyncHasKeptOfATopicThatIsGoneSinceIsNoRisk() {
        resync();
        west.apply(Links.change(west.link()).addReleaseNames("t"));

        assertThat(isAtRisk(copy())).isFalse();
    }

    @Test
    void norIsACopyThatASwitchoverHasLeftBehind() {
        west.apply(Links.change(west.link()).addTopics(Reversal.leaveBehind(west.topic("t"))));

        assertThat(isAtRisk(copy())).isFalse();
    }

    private void resync() {
        SwitchMirrorRequest resync = SwitchMirrorRequest.newBuilder()
                .setKind(MIRROR_SWITCH_RESYNC)
                .addTopics("t")
                .build();
        MirrorDescription mirror = MirrorDescription.newBuilder()
                .setLink(west.link())
                .addTopics("t")
                .build();
        west.apply(new SwitchDecision(west.image, mirror, resync).change().toBuilder());
    }

    @Test
    void aRepeatedRequestHasTheSameOutcome() {
        west.apply(failover(withGap(-1, CUT_MS + 1)).change().toBuilder());

        assertThat(isAtRisk(copy())).isTrue();
    }

    private void cut(String offsetsProblem) {
        west.apply(Links.change(west.link())
                .setCut(MirrorCut.newBuilder().setName("dr").setTimeMs(CUT_MS).setOffsetsProblem(offsetsProblem)));
    }

    private static MirrorPartitionStatus.Builder copy() {
        return MirrorPartitionStatus.newBuilder().setTopic("t").setCopiedUntilMs(2 * CUT_MS);
    }

    private static MirrorPartitionStatus.Builder withGap(long afterMs, long beforeMs) {
        return copy().addGaps(MirrorGap.newBuilder().setEndOffset(3))
                .setTornCuts(MirrorCutRange.newBuilder().setAfterMs(afterMs).setBeforeMs(beforeMs));
    }

    private boolean isAtRisk(MirrorPartitionStatus.Builder copy) {
        return failover(copy).plan().getTransactionsAtRisk();
    }

    private SwitchDecision failover(MirrorPartitionStatus.Builder copy) {
        return new SwitchDecision(
                west.image,
                MirrorDescription.newBuilder()
                        .setLink(west.link())
                        .addPartitions(copy)
                        .build(),
                SwitchMirrorRequest.newBuilder().setKind(MIRROR_SWITCH_FAILOVER).build());
    }
}
