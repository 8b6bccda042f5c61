// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.mirror.source.CutEnds;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.v1.MirrorCut;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.v1.SwitchMirrorRequest;
import io.tidemark.v1.TopicStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A failover's alarms end with their causes. */
class EndedAlarmsTest {
    private static final long CUT_MS = 100_000;

    private final MetadataSite east = new MetadataSite("east");
    private final MetadataSite west = new MetadataSite("west");

    EndedAlarmsTest() {
        east.create("t", TopicStatus.getDefaultInstance());
        west.linkTo(east, "");
        west.follow(east);
    }

    @Test
    void aChainEndsOnceTheCopyHasPassedThePromotionOfItsSource() {
        FormerChains chains = new FormerChains();
        west.apply(Links.change(west.link()).addAllTopics(sync("north").newlyChained(west.link(), "west")));
        List<MirrorPartitionStatus> lagging = List.of(copy(0, 5, CUT_MS + 5_000), copy(1, 5, CUT_MS));
        List<MirrorPartitionStatus> current = List.of(copy(0, 5, CUT_MS + 5_000), copy(1, 5, CUT_MS + 5_000));

        assertThat(chains.ended(sync("north"), () -> current, 0))
                .as("still a mirror")
                .isEmpty();
        assertThat(chains.ended(sync(), () -> lagging, CUT_MS)).isEmpty();
        assertThat(chains.ended(sync(), () -> lagging, CUT_MS + 9_000)).isEmpty();
        assertThat(Cuts.isChained(west.image, west.link())).isTrue();
        west.apply(Links.change(west.link()).addAllTopics(chains.ended(sync(), () -> current, CUT_MS + 9_000)));

        assertThat(Cuts.isChained(west.image, west.link())).isFalse();
        assertThat(sync().followed()).hasSize(1);
    }

    @Test
    void afterARestartTheLogEndsShowWhetherTheCopiesHaveTheCut() {
        moveCut(copy(0, 5, 2 * CUT_MS), copy(1, 7, 2 * CUT_MS));

        assertThat(isAtRisk(copy(0, 5, 1), copy(1, 9, 1)))
                .as("old saved progress")
                .isFalse();
        assertThat(isAtRisk(copy(0, 6, 1), copy(1, 6, 1))).as("lost records").isTrue();
        assertThat(isAtRisk(copy(0, 5, 1), copy(1, -1, 0))).as("no leader").isTrue();
        assertThat(isAtRisk(copy(0, 5, 1), copy(2, 9, 1)))
                .as("another partition")
                .isTrue();
        assertThat(isAtRisk(copy(0, 5, 1), copy(1, 7, 1), copy(2, 9, 1)))
                .as("a new partition")
                .isTrue();
    }

    @Test
    void aCopyThatTheCutHasLeftBehindStaysARisk() {
        moveCut(copy(0, 5, 2 * CUT_MS), copy(1, 7, 1));

        assertThat(isAtRisk(copy(0, 5, 1), copy(1, 9, 1))).isTrue();
    }

    private void moveCut(MirrorPartitionStatus... copies) {
        west.apply(Links.change(west.link())
                .setCut(CutEnds.addTo(MirrorCut.newBuilder().setName("dr").setTimeMs(CUT_MS), mirror(copies))));
    }

    private boolean isAtRisk(MirrorPartitionStatus... copies) {
        SwitchMirrorRequest request = SwitchMirrorRequest.newBuilder()
                .setKind(MirrorSwitch.MIRROR_SWITCH_FAILOVER)
                .build();
        return new SwitchDecision(west.image, mirror(copies), request).plan().getTransactionsAtRisk();
    }

    private MirrorDescription mirror(MirrorPartitionStatus... copies) {
        return MirrorDescription.newBuilder()
                .setLink(west.link())
                .addAllPartitions(List.of(copies))
                .build();
    }

    private static MirrorPartitionStatus copy(int partition, long endOffset, long untilMs) {
        return MirrorPartitionStatus.newBuilder()
                .setTopic("t")
                .setPartition(partition)
                .setEndOffset(endOffset)
                .setCopiedUntilMs(untilMs)
                .setKeptUntilMs(untilMs)
                .build();
    }

    private TopicSync sync(String... origins) {
        return TopicSync.of(
                west.image,
                west.link(),
                List.of(new SourceTopic("t", east.topic("t").topicId(), 1, List.of(origins))));
    }
}
