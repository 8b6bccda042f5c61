// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILING_OVER;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_MIRRORING;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPartitionRecord;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.OffsetGap;
import io.tidemark.v1.PartitionFork;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicOrigin;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import io.tidemark.wire.OffsetGaps;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cluster has the lowest lane: a failover skips four times the config. */
class GapHistoryTest {
    private static final UUID COPY = new UUID(8, 8);
    private static final int LEVEL = FeatureLevel.OFFSET_GAPS;
    private static final SortedMap<String, String> THOUSAND = TestCluster.configs(OffsetGaps.CONFIG, "1000");

    private final TestCluster cluster = TestCluster.withPartition(2, 1, 2, 0);

    @ParameterizedTest
    @CsvSource({
        "a-changelog, compact, auto, 4000000007",
        "a-changelog, 'compact,delete', auto, 4000000007",
        "a-changelog, compact, 0, 0",
        "a-changelog, delete, auto, 4000000007",
        "events, compact, auto, 0",
        "events, delete, 50, 207"
    })
    void aFailoverSkipsTheConfiguredOffsets(String name, String policy, String gap, long resumeOffset) {
        mirror(LEVEL, name, TestCluster.configs("cleanup.policy", policy, OffsetGaps.CONFIG, gap));

        failOver(fork(7));

        assertThat(OffsetGaps.resumeOffset(gaps(), 0)).isEqualTo(resumeOffset);
        assertThat(gaps()).as("as an older voter decides").isEqualTo(OffsetGaps.withoutTraffic(gaps()));
    }

    @Test
    void aGapBeginsAtTheFirstVoidBatchAndEndsAboveTheSourcesKnownEnd() {
        mirror(LEVEL, "copy", THOUSAND);
        cluster.ok(new TopicStateCommands.PutPartitions(List.of(MirrorPartitionRecord.newBuilder()
                .setTopicId(Uuids.toBytes(COPY))
                .setSequence(1)
                .setSourceEndOffset(300)
                .build())));

        failOver(fork(7).setVoidOffset(4));

        assertThat(LongStream.rangeClosed(0, 5_000).filter(position -> OffsetGaps.isStale(gaps(), 0, position)))
                .isEqualTo(LongStream.range(5, 4_300).boxed().toList());
        assertThat(OffsetGaps.count(copy().status(), 0, 0, 5_000))
                .as("records may lie among the void batches")
                .isEqualTo(4_293);
        assertThat(OffsetGaps.count(copy().status(), 0, 1_000, 1_200)).isEqualTo(200);
        assertThat(OffsetGaps.count(copy().status(), 0, 4_300, 5_000)).isZero();
    }

    @Test
    void aSecondFailoverResumesAboveAGapWhosePlaceholderWasNeverCopied() {
        mirror(LEVEL, "copy", THOUSAND, gap(1, 7, 1_007));

        failOver(fork(7));

        assertThat(gaps()).extracting(gap -> gap.getResumeOffsets(0)).containsExactly(1_007L, 5_007L);
        assertThat(OffsetGaps.count(copy().status(), 0, 5, 5_010))
                .as("counts each offset once")
                .isEqualTo(5_000);
    }

    @Test
    void aGapEndsAtTheHighestResumeOffsetAtTheLatest() {
        mirror(LEVEL, "copy", THOUSAND, gap(1, 7, OffsetGaps.RESUME_MAX - 2_000));

        failOver(fork(7));

        assertThat(OffsetGaps.resumeOffset(gaps(), 0)).isEqualTo(OffsetGaps.RESUME_MAX);
    }

    /** The source was last seen at offset 300, a minute before the failover. */
    @ParameterizedTest
    @CsvSource({"0, 10300", "10, 10480", "50000, 910300"})
    void aDefaultGapIsSizedByTrafficAndSilence(long peak, long resumeOffset) {
        mirror(FeatureLevel.SAFE_DEFAULTS, "events", TestCluster.configs());
        cluster.ok(new TopicStateCommands.PutPartitions(List.of(MirrorPartitionRecord.newBuilder()
                .setTopicId(Uuids.toBytes(COPY))
                .setSequence(1)
                .setSourceEndOffset(300)
                .setSourceEndMs(-60_000)
                .setPeakOffsets(peak)
                .build())));

        failOver(fork(7));

        long lateMs = copy().status().getFailedOverMs();
        assertThat(OffsetGaps.resumeOffset(gaps(), 0)).isEqualTo(resumeOffset + 2 * peak * lateMs / 10_000);
        assertThat(OffsetGaps.resumeOffset(gaps(), 3))
                .as("a partition that the source may have added")
                .isEqualTo(OffsetGaps.resumeOffset(gaps(), 0) - 300);
    }

    /** The source has a second partition, with 20 records. */
    @ParameterizedTest
    @CsvSource({"7, 7, 7", "7, 12, 13", "4, 7, 8", "7, -1, 10007"})
    void aDefaultGapIsExactIfTheSourceReportsItsFinalEnds(long commonEnd, long sourceEnd, long resumeOffset) {
        mirror(FeatureLevel.SAFE_DEFAULTS, "events", TestCluster.configs());
        enter(MIRROR_PHASE_FAILING_OVER);
        cluster.ok(new TopicStateCommands.ChangeLink(
                change().addTopics(alteration().addSourceEndOffsets(sourceEnd).addSourceEndOffsets(20))
                        .build()));

        failOver(commonEnd < 7 ? fork(7).setVoidOffset(commonEnd) : fork(7));

        assertThat(IntStream.range(0, 3).mapToObj(number -> OffsetGaps.resumeOffset(gaps(), number)))
                .containsExactly(resumeOffset, 21L, 0L);
        assertThat(OffsetGaps.isOverrun(gaps().get(0), 0, sourceEnd)).isFalse();
        assertThat(gaps().get(0).getSourceEndOffsetsList()).isEmpty();
    }

    @Test
    void aPromotionWithoutAFailoverLeavesNoGap() {
        mirror(LEVEL, "copy", THOUSAND);

        cluster.ok(new TopicStateCommands.ChangeLink(
                change().addTopics(alteration().setState(TopicState.TOPIC_STATE_PROMOTING))
                        .build()));
        cluster.ok(new TopicStateCommands.Promote(
                List.of(fork(7).setLeaderEpoch(epoch()).build())));

        assertThat(copy().forkOffset(0)).isEqualTo(7);
        assertThat(gaps()).isEmpty();
    }

    @Test
    void aLinkAddsItsSourcesGapsAndTheLastEightStay() {
        mirror(LEVEL, "copy", THOUSAND, gap(1, 7, -1));

        for (int sequence = 1; sequence <= 9; sequence++) {
            cluster.ok(adoption(gap(sequence, 7, sequence * 100L)));
        }

        assertThat(gaps()).hasSize(8).startsWith(gap(2, 7, 200)).endsWith(gap(9, 7, 900));
    }

    @Test
    void refusesGapsFromAClientAndThoseThatNoLeaderCouldWrite() {
        mirror(LEVEL, "copy", THOUSAND);

        assertThat(cluster.submit(new TopicStateCommands.Alter(
                                List.of(alteration().addGaps(gap(1, 7, 9)).build())))
                        .message())
                .contains("only a link or a restore");
        for (OffsetGap invalid : List.of(
                gap(0, 7, 9),
                gap(1, 7, Long.MAX_VALUE),
                gap(1, 7, 9).toBuilder().clearCommonEnds().build())) {
            assertThat(cluster.submit(adoption(invalid)).message()).contains("its offset gaps need");
        }
        assertThat(gaps()).isEmpty();
    }

    @Test
    void nothingChangesBelowTheFeatureLevel() {
        mirror(LEVEL - 1, "a-changelog", TestCluster.configs("cleanup.policy", "compact"), gap(1, 3, 5));
        cluster.ok(adoption(gap(2, 3, 6)));

        failOver(fork(7));

        assertThat(gaps()).isEmpty();
        assertThat(KafkaTopicConfigs.problemInCommand(OffsetGaps.CONFIG, "5", LEVEL - 1))
                .contains("needs feature level 12");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1", "100000000001", "1e9", ""})
    void aSizeOutOfRangeIsRefusedWithTheValidValues(String size) {
        assertThat(TopicConfigs.problems(Map.of(OffsetGaps.CONFIG, size)))
                .singleElement()
                .asString()
                .contains(OffsetGaps.CONFIG, "auto, or a whole number from 0 to 100000000000");
    }

    private void mirror(int featureLevel, String name, SortedMap<String, String> configs, OffsetGap... sourceGaps) {
        cluster.ok(new ClusterCommand.UpgradeFeatures(featureLevel));
        enter(MIRROR_PHASE_MIRRORING);
        cluster.ok(new TopicStateCommands.Create(
                new ClusterCommand.CreateTopic(name, COPY, 1, 3, configs, List.of()),
                TopicStatus.newBuilder()
                        .setState(TopicState.TOPIC_STATE_MIRROR)
                        .setOwner("mirror:dr")
                        .addOrigins(TopicOrigin.newBuilder().setClusterId("east"))
                        .addAllGaps(List.of(sourceGaps))
                        .build(),
                change().getExpectedVersion()));
    }

    private void failOver(PartitionFork.Builder fork) {
        enter(MIRROR_PHASE_FAILING_OVER);
        cluster.ok(new TopicStateCommands.Promote(
                List.of(fork.setLeaderEpoch(epoch()).build())));
    }

    private void enter(MirrorPhase phase) {
        cluster.ok(new TopicStateCommands.ChangeLink(change().setLink(MirrorLink.newBuilder()
                        .setSpec(MirrorSpec.newBuilder().setName("dr"))
                        .setPhase(phase))
                .build()));
    }

    private TopicStateCommands.ChangeLink adoption(OffsetGap gap) {
        return new TopicStateCommands.ChangeLink(
                change().addTopics(alteration().addGaps(gap)).build());
    }

    private ChangeMirror.Builder change() {
        MirrorLink link = cluster.image.rows(MirrorLinks.TABLE).getOrDefault("dr", MirrorLink.getDefaultInstance());
        return ChangeMirror.newBuilder().setName("dr").setExpectedVersion(link.getVersion());
    }

    private static TopicAlteration.Builder alteration() {
        return TopicAlteration.newBuilder().setTopicId(Uuids.toBytes(COPY));
    }

    private static PartitionFork.Builder fork(long offset) {
        return PartitionFork.newBuilder().setTopicId(Uuids.toBytes(COPY)).setOffset(offset);
    }

    private static OffsetGap gap(long sequence, long commonEnd, long resumeOffset) {
        return OffsetGap.newBuilder()
                .setSequence(sequence)
                .addCommonEnds(commonEnd)
                .addStartOffsets(commonEnd)
                .addResumeOffsets(resumeOffset)
                .build();
    }

    private List<OffsetGap> gaps() {
        return copy().status().getGapsList();
    }

    private TopicImage copy() {
        return Objects.requireNonNull(cluster.image.topics().get(COPY));
    }

    private int epoch() {
        return copy().partitions().get(0).leaderEpoch();
    }
}
