// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.metadata.control.TestCluster.TOPIC;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_UPDATE_VERSION;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILING_OVER;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_MIRRORING;
import static io.tidemark.v1.TopicState.TOPIC_STATE_MIRROR;
import static io.tidemark.v1.TopicState.TOPIC_STATE_PROMOTING;
import static io.tidemark.v1.TopicState.TOPIC_STATE_READ_ONLY;
import static io.tidemark.v1.TopicState.TOPIC_STATE_RESTORING;
import static io.tidemark.v1.TopicState.TOPIC_STATE_WRITABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.MetadataCodec;
import io.tidemark.metadata.command.MetadataFormatException;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ClusterImages;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPartitionRecord;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.PartitionFork;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicOrigin;
import io.tidemark.v1.TopicStatus;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TopicStatesTest {
    private static final UUID COPY = new UUID(8, 8);
    private static final TopicStatus MIRRORED = TopicStatus.newBuilder()
            .setState(TOPIC_STATE_MIRROR)
            .setOwner("mirror:dr")
            .addOrigins(TopicOrigin.newBuilder().setClusterId("east"))
            .build();

    private final TestCluster cluster = TestCluster.withPartition(2, 1, 2, 0);

    TopicStatesTest() {
        cluster.ok(new ClusterCommand.UpgradeFeatures(FeatureLevel.TOPIC_STATES));
    }

    @Test
    void aStateChangeStartsOneLeaderEpochAndAHoldStartsNone() {
        PartitionImage before = cluster.p0();
        cluster.ok(alter(of(TOPIC).setState(TOPIC_STATE_READ_ONLY)));
        cluster.ok(alter(of(TOPIC).setState(TOPIC_STATE_READ_ONLY)));
        cluster.ok(alter(of(TOPIC).setCleanupHeld(true)));

        assertThat(cluster.p0().leaderEpoch()).isEqualTo(before.leaderEpoch() + 1);
        assertThat(cluster.p0().leader()).isEqualTo(before.leader());
        cluster.ok(alter(of(TOPIC).setState(TOPIC_STATE_WRITABLE).setCleanupHeld(false)));
        assertThat(topic(TOPIC).status()).isEqualTo(TopicStatus.getDefaultInstance());
    }

    @Test
    void topicsExchangeNamesAtomicallyInDeltasAndSnapshots() throws MetadataFormatException {
        cluster.ok(create(0));
        ClusterImage before = cluster.image;
        cluster.ok(alter(of(TOPIC).setNewName("copy"), of(COPY).setNewName("orders")));
        assertThat(cluster.image.topicIds()).isEqualTo(Map.of("copy", TOPIC, "orders", COPY));
        cluster.ok(alter(of(TOPIC).setNewName("gone")));
        cluster.ok(new ClusterCommand.DeleteTopic(TOPIC, 60_000L));

        assertThat(cluster.image.topicIds()).isEqualTo(Map.of("orders", COPY));
        assertThat(ClusterImages.apply(before, ClusterImages.diff(before, cluster.image)))
                .isEqualTo(cluster.image);
        assertThat(MetadataCodec.fromProto(MetadataCodec.toProto(cluster.image)))
                .isEqualTo(cluster.image);
    }

    @Test
    void oneInvalidAlterationRefusesAll() {
        cluster.ok(create(0));
        ClusterImage before = cluster.image;
        for (TopicAlteration.Builder invalid : List.of(
                of(TOPIC).setNewName("a.b"),
                of(TOPIC).setNewName("a_b"),
                of(TOPIC).setNewName("a b"),
                of(TOPIC).setStateValue(99),
                of(TOPIC).setState(TOPIC_STATE_RESTORING),
                of(TOPIC).setState(TOPIC_STATE_PROMOTING).setOwner("x"),
                of(TOPIC).setExpectedOwner("x").setCleanupHeld(true),
                of(TOPIC).setOwner("x".repeat(256)),
                of(COPY),
                TopicAlteration.newBuilder())) {
            assertThat(cluster.submit(alter(of(COPY).setNewName("a.b"), invalid))
                            .isOk())
                    .as("%s", invalid)
                    .isFalse();
        }
        assertThat(cluster.image.topics()).isEqualTo(before.topics());
    }

    @Test
    void eachPartitionBecomesWritableWithItsFirstCurrentFork() {
        cluster.ok(create(enter(MIRROR_PHASE_MIRRORING, 0)));
        enter(MIRROR_PHASE_FAILING_OVER, version());
        fork(0, 0, 5);
        assertThat(topic(COPY).state(0)).isEqualTo(TOPIC_STATE_PROMOTING);

        fork(0, 1, 7);
        fork(0, 2, 9);
        assertThat(topic(COPY).state(0)).isEqualTo(TOPIC_STATE_WRITABLE);
        assertThat(topic(COPY).state(1)).isEqualTo(TOPIC_STATE_PROMOTING);

        fork(1, 1, 0);
        assertThat(topic(COPY).state()).isEqualTo(TOPIC_STATE_WRITABLE);
        assertThat(topic(COPY).status().getForkOffsetsList()).containsExactly(7L, 0L);
        assertThat(topic(COPY).partitions()).allMatch(partition -> partition.leaderEpoch() == 2);
    }

    @Test
    void aCoordinatorThatMissedTheFailoverIsFenced() {
        long old = enter(MIRROR_PHASE_MIRRORING, 0);
        enter(MIRROR_PHASE_FAILING_OVER, old);

        assertThat(cluster.submit(create(old)).error()).isEqualTo(ERROR_CODE_INVALID_UPDATE_VERSION);
        assertThat(cluster.submit(delete(old)).error()).isEqualTo(ERROR_CODE_INVALID_UPDATE_VERSION);
    }

    @Test
    void aMirrorTopicCanBeMadeWritableOnlyAfterItsLinkIsDeleted() {
        cluster.ok(create(enter(MIRROR_PHASE_MIRRORING, 0)));
        ClusterCommand writable = alter(of(COPY).setState(TOPIC_STATE_WRITABLE));
        assertThat(cluster.submit(writable).message()).contains("belongs to mirror dr");

        cluster.ok(delete(version()));
        assertThat(topic(COPY).state()).isEqualTo(TOPIC_STATE_READ_ONLY);
        cluster.ok(writable);
        assertThat(topic(COPY).status().getOwner()).isEmpty();
    }

    @Test
    void copierStateOfAnOldSequenceOrAnotherEpochIsRefused() {
        cluster.ok(create(0));
        MirrorPartitionRecord row = MirrorPartitionRecord.newBuilder()
                .setTopicId(Uuids.toBytes(COPY))
                .setSequence(2)
                .build();
        cluster.ok(new TopicStateCommands.PutPartitions(List.of(
                row,
                row.toBuilder().setSequence(1).build(),
                row.toBuilder().setLeaderEpoch(1).build())));

        assertThat(cluster.image.rows(MirrorLinks.PARTITIONS).values()).containsExactly(row);
    }

    private long enter(MirrorPhase phase, long version) {
        MirrorLink.Builder link = MirrorLink.newBuilder()
                .setSpec(MirrorSpec.newBuilder().setName("dr"))
                .setPhase(phase);
        cluster.ok(new TopicStateCommands.ChangeLink(ChangeMirror.newBuilder()
                .setName("dr")
                .setExpectedVersion(version)
                .setLink(link)
                .build()));
        return version();
    }

    private long version() {
        return Objects.requireNonNull(cluster.image.rows(MirrorLinks.TABLE).get("dr"))
                .getVersion();
    }

    private void fork(int partition, int leaderEpoch, long offset) {
        cluster.ok(new TopicStateCommands.Promote(List.of(PartitionFork.newBuilder()
                .setTopicId(Uuids.toBytes(COPY))
                .setPartition(partition)
                .setLeaderEpoch(leaderEpoch)
                .setOffset(offset)
                .build())));
    }

    private TopicImage topic(UUID id) {
        return Objects.requireNonNull(cluster.image.topics().get(id));
    }

    private static ClusterCommand delete(long version) {
        return new TopicStateCommands.ChangeLink(ChangeMirror.newBuilder()
                .setName("dr")
                .setExpectedVersion(version)
                .setDelete(true)
                .build());
    }

    private static ClusterCommand create(long linkVersion) {
        return new TopicStateCommands.Create(
                new ClusterCommand.CreateTopic("copy", COPY, 2, 3, TestCluster.configs(), List.of()),
                MIRRORED,
                linkVersion);
    }

    private static TopicAlteration.Builder of(UUID id) {
        return TopicAlteration.newBuilder().setTopicId(Uuids.toBytes(id));
    }

    private static ClusterCommand alter(TopicAlteration.Builder... alterations) {
        return new TopicStateCommands.Alter(
                Stream.of(alterations).map(TopicAlteration.Builder::build).toList());
    }
}
