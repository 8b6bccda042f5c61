// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_DRAINING;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILING_OVER;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_MIRRORING;
import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;
import static io.tidemark.v1.TopicState.TOPIC_STATE_WRITABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.control.ClusterController;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicStatus;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The links of the clusters west and north make a topic of east read-only, and their requests arrive in any order. */
class FencingTest {
    private final MetadataSite east = new MetadataSite("east");

    FencingTest() {
        east.create("t", TopicStatus.getDefaultInstance());
    }

    @Test
    void anAbortUndoesItsOwnFence() {
        fence("west", MIRROR_PHASE_DRAINING, 1);
        assertThat(east.topic("t").state(0)).isEqualTo(TOPIC_STATE_READ_ONLY);
        unfence("west", 2);
        assertThat(east.topic("t").state(0)).isEqualTo(TOPIC_STATE_WRITABLE);
    }

    @ParameterizedTest
    @EnumSource(names = {"MIRROR_PHASE_DRAINING", "MIRROR_PHASE_FAILING_OVER"})
    void anAbortKeepsTheFenceOfAnotherLink(MirrorPhase other) {
        fence("west", MIRROR_PHASE_DRAINING, 1);
        fence("north", other, 1);
        unfence("west", 2);
        assertThat(east.topic("t").state(0)).isEqualTo(TOPIC_STATE_READ_ONLY);
    }

    @ParameterizedTest
    @EnumSource(names = {"MIRROR_PHASE_DRAINING", "MIRROR_PHASE_FAILING_OVER"})
    void aLateUnfenceDoesNotUndoTheNextSwitch(MirrorPhase next) {
        fence("west", MIRROR_PHASE_DRAINING, 1);
        List<TopicAlteration> late = fencing("west", MIRROR_PHASE_MIRRORING, 2).unfence(described());
        fence("west", next, 3);
        assertThat(answer(late).message()).contains("has overtaken");
    }

    @ParameterizedTest
    @EnumSource(names = {"MIRROR_PHASE_DRAINING", "MIRROR_PHASE_FAILING_OVER"})
    void aSwitchoverYieldsToTheFenceOfAnotherLink(MirrorPhase other) {
        fence("north", other, 1);
        assertThat(rivalOf("west")).startsWith("mirror north/dr has made");
        assertThat(rivalOf("north")).isEmpty();
    }

    @Test
    void ofTwoSimultaneousSwitchoversOneContinuesOnceTheOtherIsAborted() {
        fence("west", MIRROR_PHASE_DRAINING, 1);
        fence("north", MIRROR_PHASE_DRAINING, 1);
        assertThat(List.of(rivalOf("west"), rivalOf("north"))).doesNotContain("");
        unfence("west", 2);
        assertThat(rivalOf("north")).isEmpty();
        unfence("north", 2);
        assertThat(east.topic("t").state(0)).isEqualTo(TOPIC_STATE_WRITABLE);
    }

    @Test
    void aLateFenceDoesNotUndoTheAbort() {
        List<TopicAlteration> late = fencing("west", MIRROR_PHASE_DRAINING, 1).fence(described());
        unfence("west", 2);
        assertThat(answer(late).message()).contains("has overtaken");
    }

    @Test
    void aFailoverFencesAlthoughItsClusterWasStartedFromOlderData() {
        unfence("west", 9);
        fence("west", MIRROR_PHASE_FAILING_OVER, 3);
        assertThat(east.topic("t").state(0)).isEqualTo(TOPIC_STATE_READ_ONLY);
    }

    @Test
    void anOperatorWhoMakesTheTopicWritableEndsEveryFence() {
        fence("north", MIRROR_PHASE_FAILING_OVER, 1);
        east.setState("t", TOPIC_STATE_WRITABLE);
        fence("west", MIRROR_PHASE_DRAINING, 1);
        unfence("west", 2);
        assertThat(east.topic("t").state(0)).isEqualTo(TOPIC_STATE_WRITABLE);
    }

    @Test
    void theSourceRecordsTheTimeOfAFailover() {
        MirrorLink link = MirrorLink.newBuilder()
                .setSpec(MirrorSpec.newBuilder().setName("dr"))
                .setPhase(MIRROR_PHASE_FAILING_OVER)
                .setPromotedMs(1234)
                .build();

        east.apply(new TopicStateCommands.Alter(new Fencing("west", link).fence(described())));

        assertThat(east.topic("t").status().getFences(0).getFailedOverMs()).isEqualTo(1234);
    }

    @Test
    void theFenceOfASwitchoverGetsATimeOnlyIfAFailoverOvertakesIt() {
        MirrorLink switching = MirrorLink.newBuilder()
                .setSpec(MirrorSpec.newBuilder().setName("dr"))
                .setPhase(MirrorPhase.MIRROR_PHASE_SWITCHING_OVER)
                .setPromotedMs(1234)
                .setVersion(1)
                .build();
        MirrorLink failedOver = switching.toBuilder()
                .setPhase(MirrorPhase.MIRROR_PHASE_FAILED_OVER)
                .setVersion(2)
                .build();
        east.apply(new TopicStateCommands.Alter(new Fencing("west", switching).fence(described())));
        assertThat(east.topic("t").status().getFences(0).getFailedOverMs()).isZero();
        assertThat(Fencing.undated("west", switching, described())).isEmpty();
        MirrorLink namesake = failedOver.toBuilder().setCreatedVersion(2).build();
        assertThat(Fencing.undated("west", namesake, described())).isEmpty();

        east.apply(new TopicStateCommands.Alter(
                new Fencing("west", failedOver).fence(Fencing.undated("west", failedOver, described()))));

        assertThat(east.topic("t").status().getFences(0).getFailedOverMs()).isEqualTo(1234);
        assertThat(Fencing.undated("west", failedOver, described())).isEmpty();
    }

    @Test
    void theOldestEndedFencesAreForgotten() {
        for (int i = 0; i < 40; i++) {
            unfence("cluster-" + i, 1);
        }
        assertThat(east.topic("t").status().getFencesList()).hasSize(16);
    }

    private void fence(String clusterId, MirrorPhase phase, long version) {
        Fencing fencing = fencing(clusterId, phase, version);
        east.apply(new TopicStateCommands.Alter(fencing.fence(described())));
        assertThat(fencing.fence(described())).isEmpty();
    }

    private void unfence(String clusterId, long version) {
        Fencing fencing = fencing(clusterId, MIRROR_PHASE_MIRRORING, version);
        east.apply(new TopicStateCommands.Alter(fencing.unfence(described())));
        assertThat(fencing.unfence(described())).isEmpty();
    }

    private String rivalOf(String clusterId) {
        MirrorLink link = MirrorLink.newBuilder()
                .setSpec(MirrorSpec.newBuilder().setName("dr"))
                .build();
        return Fencing.rival(clusterId, link, described());
    }

    private CommandAnswer answer(List<TopicAlteration> alterations) {
        return ClusterController.decide(
                        east.image,
                        new TopicStateCommands.Alter(alterations),
                        new CommandContext(east.image.index() + 1, 0, 0, 0))
                .answer();
    }

    private static Fencing fencing(String clusterId, MirrorPhase phase, long version) {
        MirrorLink link = MirrorLink.newBuilder()
                .setSpec(MirrorSpec.newBuilder().setName("dr"))
                .setPhase(phase)
                .setVersion(version)
                .build();
        return new Fencing(clusterId, link);
    }

    private List<TopicDescription> described() {
        return List.of(TopicDescription.newBuilder()
                .setTopicId(Uuids.toBytes(east.topic("t").topicId()))
                .setStatus(east.topic("t").status())
                .build());
    }
}
