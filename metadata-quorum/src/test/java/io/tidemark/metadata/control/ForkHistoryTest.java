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
import io.tidemark.v1.LogFork;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPartitionRecord;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.PartitionFork;
import io.tidemark.v1.SourceEpoch;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicOrigin;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ForkHistoryTest {
    private static final UUID COPY = new UUID(8, 8);
    private static final int UNSEEN_ELECTIONS = 250_000;

    private final TestCluster cluster = TestCluster.withPartition(2, 1, 2, 0);

    @ParameterizedTest
    @ValueSource(ints = {0, 262_143, 524_287, 5_000_000})
    void aPromotionBeginsFarAboveTheLastCopiedEpoch(int copiedEpoch) {
        mirror(FeatureLevel.FOLLOWING_CLIENTS);
        cluster.ok(new TopicStateCommands.PutPartitions(List.of(MirrorPartitionRecord.newBuilder()
                .setTopicId(Uuids.toBytes(COPY))
                .setSequence(1)
                .addSourceEpochs(SourceEpoch.newBuilder().setEpoch(copiedEpoch))
                .build())));
        promote(7);

        assertThat(epoch()).isGreaterThan(copiedEpoch + UNSEEN_ELECTIONS);
        assertThat(copy().status().getForksList()).singleElement().satisfies(fork -> {
            assertThat(fork.getOffsetsList()).containsExactly(7L);
            assertThat(fork.getLeaderEpoch()).isEqualTo(epoch() - 1);
        });
    }

    @Test
    void aCopyOfAPromotedTopicContinuesItsLastEightForks() {
        LogFork[] forks = new LogFork[8];
        Arrays.setAll(forks, number -> fork((number + 1) << 19));
        mirror(FeatureLevel.FOLLOWING_CLIENTS, forks);
        assertThat(epoch()).isEqualTo(forks[7].getLeaderEpoch());
        promote(9);

        assertThat(epoch()).isGreaterThan(forks[7].getLeaderEpoch() + UNSEEN_ELECTIONS);
        assertThat(copy().status().getForksList()).hasSize(8).startsWith(forks[1]);
    }

    @Test
    void onlyALinkSetsForksAndNoneThatWouldExhaustTheEpochs() {
        mirror(FeatureLevel.FOLLOWING_CLIENTS, fork(Integer.MAX_VALUE));
        assertThat(epoch()).isZero();
        assertThat(cluster.submit(new TopicStateCommands.Alter(List.of(adopt(fork(1 << 19)))))
                        .isOk())
                .isFalse();
        for (TopicAlteration invalid :
                List.of(adopt(fork(Integer.MAX_VALUE)), adopt(fork(-1)), adopt(fork(9), fork(8)))) {
            assertThat(cluster.submit(new TopicStateCommands.ChangeLink(
                                    change().addTopics(invalid).build()))
                            .isOk())
                    .isFalse();
        }

        cluster.ok(new TopicStateCommands.ChangeLink(
                change().addTopics(adopt(fork(1 << 19))).build()));
        assertThat(epoch()).isEqualTo(1 << 19);
    }

    @Test
    void nothingChangesBelowTheFeatureLevel() {
        mirror(FeatureLevel.FOLLOWING_CLIENTS - 1, fork(1 << 19));
        cluster.ok(new TopicStateCommands.ChangeLink(
                change().addTopics(adopt(fork(1 << 19))).build()));
        promote(7);

        assertThat(epoch()).isEqualTo(2);
        assertThat(copy().status().getForksList()).isEmpty();
    }

    private void mirror(int featureLevel, LogFork... sourceForks) {
        cluster.ok(new ClusterCommand.UpgradeFeatures(featureLevel));
        enter(MIRROR_PHASE_MIRRORING);
        cluster.ok(new TopicStateCommands.Create(
                new ClusterCommand.CreateTopic("copy", COPY, 1, 3, TestCluster.configs(), List.of()),
                TopicStatus.newBuilder()
                        .setState(TopicState.TOPIC_STATE_MIRROR)
                        .setOwner("mirror:dr")
                        .addOrigins(TopicOrigin.newBuilder().setClusterId("east"))
                        .addAllForks(List.of(sourceForks))
                        .build(),
                change().getExpectedVersion()));
    }

    private void promote(long offset) {
        enter(MIRROR_PHASE_FAILING_OVER);
        cluster.ok(new TopicStateCommands.Promote(List.of(PartitionFork.newBuilder()
                .setTopicId(Uuids.toBytes(COPY))
                .setLeaderEpoch(epoch())
                .setOffset(offset)
                .build())));
    }

    private void enter(MirrorPhase phase) {
        cluster.ok(new TopicStateCommands.ChangeLink(change().setLink(MirrorLink.newBuilder()
                        .setSpec(MirrorSpec.newBuilder().setName("dr"))
                        .setPhase(phase))
                .build()));
    }

    private ChangeMirror.Builder change() {
        MirrorLink link = cluster.image.rows(MirrorLinks.TABLE).getOrDefault("dr", MirrorLink.getDefaultInstance());
        return ChangeMirror.newBuilder().setName("dr").setExpectedVersion(link.getVersion());
    }

    private static TopicAlteration adopt(LogFork... forks) {
        return TopicAlteration.newBuilder()
                .setTopicId(Uuids.toBytes(COPY))
                .addAllSourceForks(List.of(forks))
                .build();
    }

    private static LogFork fork(int leaderEpoch) {
        return LogFork.newBuilder().setLeaderEpoch(leaderEpoch).addOffsets(3).build();
    }

    private TopicImage copy() {
        return Objects.requireNonNull(cluster.image.topics().get(COPY));
    }

    private int epoch() {
        return copy().partitions().get(0).leaderEpoch();
    }
}
