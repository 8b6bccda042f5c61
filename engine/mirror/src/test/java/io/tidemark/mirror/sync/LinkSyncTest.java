// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_COPYING;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_STOPPED;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_NAME_CLASH;
import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;
import static io.tidemark.v1.TopicState.TOPIC_STATE_WRITABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.mirror.source.SourceOffset;
import io.tidemark.v1.CommittedOffset;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.MirrorPartitionState;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.MirrorReport;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.v1.OffsetToCommit;
import io.tidemark.v1.TopicStatus;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LinkSyncTest {
    private final MetadataSite east = new MetadataSite("east");
    private final MetadataSite west = new MetadataSite("west");

    LinkSyncTest() {
        east.create("t", TopicStatus.getDefaultInstance());
        west.linkTo(east, "a.");
        west.follow(east);
    }

    @Test
    void aRingStopsBeforeATopicReturnsWhateverThePrefixesAre() {
        MetadataSite north = new MetadataSite("north");
        north.linkTo(west, "b.");
        east.linkTo(north, "c.");
        north.follow(west);
        east.follow(north);

        assertThat(north.image.topicIds()).containsOnlyKeys("b.a.t");
        assertThat(east.image.topicIds()).containsOnlyKeys("t");
    }

    @Test
    void aRecreatedLinkContinuesACopyOnlyIfItWasNeverWritable() {
        west.apply(Links.change(west.link()).setDelete(true));
        west.linkTo(east, "a.");
        assertThat(west.follow(east).resumable()).hasSize(1);

        west.setState("a.t", TOPIC_STATE_WRITABLE);
        west.setState("a.t", TOPIC_STATE_READ_ONLY);
        assertThat(west.follow(east).problems())
                .extracting(MirrorProblem::getKind)
                .containsExactly(MIRROR_PROBLEM_KIND_NAME_CLASH);
    }

    @Test
    void configsIncludeDefaultsButNotTheMinimumIsrOrUnknownKeys() {
        ConfigSync configs = ConfigSync.of(Map.of(
                "retention.ms",
                "604800000",
                "cleanup.policy",
                "compact",
                "min.insync.replicas",
                "3",
                "vendor.key",
                "x",
                "segment.bytes",
                "1"));

        assertThat(configs.accepted()).isEqualTo(Map.of("retention.ms", "604800000", "cleanup.policy", "compact"));
        assertThat(configs.rejected()).singleElement().asString().contains("segment.bytes");
    }

    @Test
    void kafkasOwnConfigsAreCopiedUnlessTheyHaveTheirDefaultsOrNameBrokers() {
        Map<String, String> source = Map.of(
                "retention.ms", "0",
                "flush.messages", "1",
                "segment.index.bytes", "10485760",
                "leader.replication.throttled.replicas", "0:1");

        assertThat(ConfigSync.of(source).accepted()).isEqualTo(Map.of("retention.ms", "0", "flush.messages", "1"));
    }

    @Test
    void anOffsetIsClampedAndZeroIsAnOffset() {
        assertThat(commits(25, DescribeGroupResponse.newBuilder(), MIRROR_PARTITION_STATE_COPYING))
                .containsExactly(10L);
        assertThat(commits(0, DescribeGroupResponse.newBuilder(), MIRROR_PARTITION_STATE_COPYING))
                .containsExactly(0L);
    }

    @Test
    void aMirroredOffsetFollowsRewindsAndIsRefreshedBeforeItExpires() {
        assertThat(commits(3, atFive(true, 100), MIRROR_PARTITION_STATE_COPYING))
                .containsExactly(3L);
        assertThat(commits(5, atFive(true, 100), MIRROR_PARTITION_STATE_COPYING))
                .isEmpty();
        assertThat(commits(5, atFive(true, 99), MIRROR_PARTITION_STATE_COPYING)).containsExactly(5L);
    }

    @Test
    void localCommitsLocalMembersAndStoppedPartitionsAreLeftAlone() {
        assertThat(commits(3, atFive(false, 0), MIRROR_PARTITION_STATE_COPYING)).isEmpty();
        assertThat(commits(8, atFive(false, 0), MIRROR_PARTITION_STATE_COPYING)).isEmpty();
        assertThat(commits(8, atFive(true, 100), MIRROR_PARTITION_STATE_STOPPED))
                .isEmpty();
        DescribeGroupResponse.Builder active = atFive(true, 0);
        active.addMembersBuilder();
        assertThat(commits(8, active, MIRROR_PARTITION_STATE_COPYING)).isEmpty();
    }

    @Test
    void anExpressionThatBacktracksTooMuchIsReported() {
        assertThatThrownBy(() -> new NameFilter(List.of("(.*a){20}b")).selects("a".repeat(200)))
                .hasMessageContaining("too expensive");
    }

    @Test
    void anExpressionThatCanLoopWithoutReadingTheNameIsRefused() {
        for (String endless : List.of(
                "(((){9999}){9999}){9999}",
                "t" + "(a?|b?)".repeat(60) + "x",
                "^?".repeat(60) + "(?!)",
                "(?x)(((){1 9999}){1 9999}){1 9999}")) {
            assertThatThrownBy(() -> new NameFilter(List.of(endless))).hasMessageContaining("too complex");
        }
        String usual = "(?!tmp-)(eu|us)\\.(" + "orders|".repeat(300) + "x)-[0-9a-f]{32}(-\\d{1,5})?.*";
        assertThat(new NameFilter(List.of(usual)).selects("eu.x-" + "a".repeat(32)))
                .isTrue();
    }

    @Test
    void theOffsetOfAPartitionThatIsNotCopyingIsRefreshedButNotMoved() {
        assertThat(commits(8, atFive(true, 99), MIRROR_PARTITION_STATE_STOPPED)).containsExactly(5L);
    }

    @Test
    void aTopicIsInterruptedWhileItsLinkIsDownPausedOrPromoting() {
        assertThat(MirrorLinks.interruptedTopics(west.image)).isEmpty();
        west.apply(Links.change(west.link()).setReport(MirrorReport.newBuilder().setError("unreachable")));
        assertThat(MirrorLinks.interruptedTopics(west.image))
                .containsExactly(west.topic("a.t").topicId());
        List<MirrorProblem> deleted =
                TopicSync.of(west.image, west.link(), List.of()).problems();
        west.apply(Links.change(west.link()).setReport(MirrorReport.newBuilder().addAllProblems(deleted)));
        assertThat(MirrorLinks.interruptedTopics(west.image)).hasSize(1);
        west.apply(Links.replace(west.link(), west.link().toBuilder().setPaused(true)));
        assertThat(MirrorLinks.interruptedTopics(west.image)).hasSize(1);
        west.start(MirrorSwitch.MIRROR_SWITCH_FAILOVER);
        assertThat(MirrorLinks.interruptedTopics(west.image)).hasSize(1);
        west.fork("a.t", 0);
        assertThat(MirrorLinks.interruptedTopics(west.image)).isEmpty();
    }

    private DescribeGroupResponse.Builder atFive(boolean mirrored, long committedMs) {
        return DescribeGroupResponse.newBuilder()
                .addOffsets(CommittedOffset.newBuilder()
                        .setTopicId(Uuids.toBytes(west.topic("a.t").topicId()))
                        .setOffset(5)
                        .setMirrored(mirrored)
                        .setCommitTimestampMs(committedMs));
    }

    private List<Long> commits(long sourceOffset, DescribeGroupResponse.Builder local, MirrorPartitionState state) {
        MirrorPartitionStatus partition = MirrorPartitionStatus.newBuilder()
                .setSourceTopic("t")
                .setState(state)
                .setEndOffset(10)
                .build();
        return new GroupSync(west.follow(east).followed(), List.of(partition), 100, false)
                .decide(List.of(new SourceOffset("t", 0, sourceOffset, "")), local.build()).offsets().stream()
                        .map(OffsetToCommit::getOffset)
                        .toList();
    }
}
