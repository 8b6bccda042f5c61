// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILOVER;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_SWITCHOVER;
import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.metadata.image.TopicImage;
import io.tidemark.mirror.copy.CopyTask;
import io.tidemark.mirror.copy.LinkPlan;
import io.tidemark.v1.AlterMirrorRequest;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.MirrorPatterns;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.MirrorSplit;
import io.tidemark.v1.TopicStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class LinkEditTest {
    private final MetadataSite east = new MetadataSite("east");
    private final MetadataSite west = new MetadataSite("west");

    LinkEditTest() {
        List.of("a.1", "a-1", "b").forEach(name -> east.create(name, TopicStatus.getDefaultInstance()));
        west.linkTo(east, "east.");
        west.follow(east);
    }

    @Test
    void anExcludedTopicBecomesReadOnlyAndIsContinuedWhenSelectedAgain() {
        alter(AlterMirrorRequest.newBuilder()
                .setExcludeTopics(MirrorPatterns.newBuilder().addPatterns("a.*")));
        assertThat(west.topic("east.a.1").state()).isEqualTo(TOPIC_STATE_READ_ONLY);
        assertThat(west.follow(east).followed()).hasSize(1);
        assertThat(west.follow(east).isComplete()).isTrue();

        alter(AlterMirrorRequest.newBuilder().setExcludeTopics(MirrorPatterns.getDefaultInstance()));
        assertThat(west.follow(east).resumable()).hasSize(2);
    }

    @Test
    void aFailoverDoesNotPromoteAnExcludedTopic() {
        alter(AlterMirrorRequest.newBuilder()
                .setTopics(MirrorPatterns.newBuilder().addPatterns("b")));
        west.start(MIRROR_SWITCH_FAILOVER);

        assertThat(Links.topicsOf(west.image, west.link()))
                .extracting(TopicImage::name)
                .containsExactly("east.b");
        assertThat(west.topic("east.a.1").state()).isEqualTo(TOPIC_STATE_READ_ONLY);
    }

    @Test
    void aPromotedTopicCannotBeExcludedUntilItsSourceIsFenced() {
        west.start(MIRROR_SWITCH_FAILOVER);
        List.of("east.a.1", "east.a-1", "east.b").forEach(name -> west.fork(name, 0));
        west.enter(MirrorPhase.MIRROR_PHASE_FAILED_OVER);
        AlterMirrorRequest.Builder exclusion = AlterMirrorRequest.newBuilder()
                .setExcludeTopics(MirrorPatterns.newBuilder().addPatterns("b"));
        assertThatThrownBy(() -> alter(exclusion)).hasMessageContaining("east.b cannot leave");
        alter(AlterMirrorRequest.newBuilder()
                .setExcludeTopics(MirrorPatterns.newBuilder().addPatterns("never-copied")));

        west.apply(Links.replace(west.link(), west.link().toBuilder().setSourceFenced(true)));
        alter(exclusion);
        assertThat(west.link().getSpec().getExcludeTopicsList()).containsExactly("b");
    }

    @Test
    void badChangesAreRefused() {
        assertThatThrownBy(() -> alter(AlterMirrorRequest.newBuilder()
                        .setExcludeGroups(MirrorPatterns.newBuilder().addPatterns("*"))))
                .hasMessageContaining("not a regular expression");
        assertThatThrownBy(() -> alter(AlterMirrorRequest.newBuilder().addPauseTopics("b")))
                .hasMessageContaining("does not belong");
        assertThatThrownBy(() -> split("a b")).hasMessageContaining("name must have");
        assertThatThrownBy(() -> split("dr")).hasMessageContaining("another name");
        west.start(MIRROR_SWITCH_SWITCHOVER);
        assertThatThrownBy(() -> alter(AlterMirrorRequest.newBuilder().setTopics(MirrorPatterns.getDefaultInstance())))
                .hasMessageContaining("not during");
        assertThatThrownBy(() -> split("one")).hasMessageContaining("only a link that is mirroring");
    }

    @Test
    void aPausedTopicBlocksASwitchoverUntilTheLinkIsResumed() {
        alter(AlterMirrorRequest.newBuilder().addPauseTopics("east.b"));
        assertThat(LinkPlan.of(west.image, 1).get(0).pausedTopics())
                .containsExactly(west.topic("east.b").topicId());
        assertThatThrownBy(() -> west.start(MIRROR_SWITCH_SWITCHOVER)).hasMessageContaining("paused");

        alter(AlterMirrorRequest.newBuilder().setPaused(false));
        assertThat(LinkPlan.of(west.image, 1).get(0).pausedTopics()).isEmpty();
    }

    @Test
    void anInterruptedSplitIsCompletedByRepeatingIt() {
        west.apply(split("one").get(0));
        split("one").forEach(west::apply);

        assertThat(split("one")).isEmpty();
        assertThat(west.follow(east).problems()).isEmpty();
        assertThat(LinkPlan.of(west.image, 1))
                .extracting(plan -> plan.name()
                        + plan.tasks().stream().map(CopyTask::topic).sorted().toList())
                .containsExactly("dr[east.a-1, east.b]", "one[east.a.1]");
    }

    private void alter(AlterMirrorRequest.Builder request) {
        west.apply(new LinkEdit(west.image, west.link()).alter(request.build()));
    }

    private List<ChangeMirror.Builder> split(String name) {
        return new LinkEdit(west.image, west.link())
                .split(MirrorSplit.newBuilder()
                        .setName(name)
                        .addTopics("east.a.1")
                        .build());
    }
}
