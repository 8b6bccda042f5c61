// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.metadata.control.TestCluster.P0;
import static io.tidemark.metadata.control.TestCluster.TOPIC;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_FENCED_LEADER_EPOCH;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_CONFIG;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_REQUEST;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_UPDATE_VERSION;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.TierCommands;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.metadata.recovery.RecoveredImage;
import io.tidemark.v1.AdoptTier;
import io.tidemark.v1.AdoptedPartition;
import io.tidemark.v1.CommitTier;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ForgetTiers;
import io.tidemark.v1.TierChange;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierIdentity;
import io.tidemark.v1.TierRecord;
import io.tidemark.v1.TopicAlteration;
import io.tidemark.v1.TopicState;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The configs of tiered topics, and the commands that change their rows. */
class TierCommandsTest {
    private static final String ON = "remote.storage.enable=true";

    private final TestCluster cluster = TestCluster.withPartition(1, 0, 1, 2);

    @Test
    void tieringNeedsItsFeatureLevelAndAStore() {
        cluster.ok(new ClusterCommand.UpgradeFeatures(FeatureLevel.TIERED_STORAGE - 1));
        assertThat(set(TOPIC, ON).message()).contains("needs feature level 11");
        assertThat(set(TOPIC, "kafka:" + ON).message()).contains("needs feature level 11");
        assertThat(set(TOPIC, "local.retention.ms=5").error()).isEqualTo(ERROR_CODE_INVALID_CONFIG);
        assertThat(set(TOPIC, "kafka:local.retention.ms=5").isOk()).isTrue();

        cluster.upgraded();
        assertThat(set(TOPIC, ON).message()).contains("remote.log.storage.url");

        identify();
        assertThat(set(TOPIC, ON).isOk()).isTrue();
        assertThat(set(null, ON).message()).contains("no cluster default");
    }

    @Test
    void aHeartbeatMustFollowTheNewestOne() {
        identify();
        TierIdentity.Builder first =
                TierIdentity.newBuilder().setTierId("first").addHeartbeats("1-a");
        cluster.ok(new TierCommands.Identify(first.build()));
        cluster.ok(new TierCommands.Identify(first.build()));

        for (TierIdentity.Builder stale : List.of(
                first.clone().setHeartbeats(0, "1-b").addForeignHeartbeats("1-a"),
                first.clone().addHeartbeats("2-a").setTierId("other"))) {
            assertThat(cluster.submit(new TierCommands.Identify(stale.build())).isOk())
                    .isFalse();
        }
        cluster.ok(new TierCommands.Identify(first.addHeartbeats("2-a").build()));
        assertThat(Tiers.identity(cluster.image)).isEqualTo(first.build());
    }

    @Test
    void aRecoveredQuorumMarksEvenARowThatWasNeverOpened() {
        identify();
        set(TOPIC, ON);

        assertThat(RecoveredImage.of(cluster.image, List.of())
                        .image()
                        .rows(Tiers.TABLE)
                        .values())
                .isNotEmpty()
                .allMatch(row -> row.getRecovered() && row.getClosed());
    }

    @Test
    void theFirstTierIdStays() {
        identify();
        cluster.ok(new TierCommands.Identify(
                TierIdentity.newBuilder().setTierId("other").build()));

        assertThat(Tiers.id(cluster.image)).isEqualTo("first");
    }

    @Test
    void aNewTierIdNeedsEmptyTiersAndFencesTheirUploads() {
        TierIdentity next = TierIdentity.newBuilder()
                .setTierId("second")
                .setReplacedTierId("first")
                .build();
        cluster.ok(new ClusterCommand.UpgradeFeatures(FeatureLevel.NEW_TIER_STORES - 1));
        cluster.ok(new TierCommands.Identify(
                TierIdentity.newBuilder().setTierId("first").build()));
        assertThat(cluster.submit(new TierCommands.Identify(next)).message()).contains("feature level 12");
        open();
        commit(0, upload(0, 0, 10));
        assertThat(cluster.submit(new TierCommands.Identify(next)).message()).contains("previous store");
        commit(0, change().setStartOffset(10));
        long version = row().getVersion();

        cluster.ok(new TierCommands.Identify(next));
        cluster.ok(new TierCommands.Identify(next));

        assertThat(Tiers.identity(cluster.image))
                .isEqualTo(next.toBuilder().clearReplacedTierId().build());
        TierChange.Builder inFlight = upload(version, 10, 20);
        assertThat(commit(0, inFlight)).isEqualTo(ERROR_CODE_INVALID_UPDATE_VERSION);
        assertThat(cluster.submit(new TierCommands.Identify(
                                next.toBuilder().setTierId("third").build()))
                        .isOk())
                .isFalse();
    }

    @Test
    void compactionIsRefusedInEitherOrderAndThroughTheClusterDefault() {
        identify();
        set(TOPIC, "cleanup.policy=compact,delete");
        assertThat(set(TOPIC, ON).message()).contains("compacted topic cannot be tiered");

        assertThat(set(TOPIC, ON, "cleanup.policy=").isOk()).isTrue();
        assertThat(set(TOPIC, "cleanup.policy=compact").message()).contains("compacted");
        assertThat(set(null, "cleanup.policy=compact").message()).contains("topic orders");

        set(TOPIC, "cleanup.policy=delete");
        assertThat(set(null, "cleanup.policy=compact").isOk()).isTrue();
        assertThat(set(TOPIC, "cleanup.policy=").message()).contains("compacted");
        assertThat(cluster.submit(new ClusterCommand.CreateTopic(
                                "new", new UUID(8, 8), 1, 1, TestCluster.configs(Tiers.ENABLE, "true"), List.of()))
                        .message())
                .contains("compacted");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "retention.ms=5 local.retention.ms=6",
                "retention.ms=5 local.retention.ms=-1",
                "retention.bytes=5 local.retention.bytes=6",
                "local.retention.ms=5 remote.log.copy.disable=true"
            })
    void localRetentionMustFitTheTopics(String configs) {
        identify();

        assertThat(set(TOPIC, (ON + " " + configs).split(" ", -1)).error()).isEqualTo(ERROR_CODE_INVALID_CONFIG);
        assertThat(set(TOPIC, configs.split(" ", -1)).isOk()).isTrue();
    }

    @Test
    void nativeRequestsMayUseUnits() {
        Map<String, String> input =
                Map.of("local.retention.ms", "1h", "local.retention.bytes", "1KiB", Tiers.ENABLE, "true");

        assertThat(TopicConfigs.problems(input)).isEmpty();
        assertThat(TopicConfigs.canonical(input).values()).containsExactly("1024", "3600000", "true");
        assertThat(TopicConfigs.problems(Map.of("local.retention.ms", "-3"))).hasSize(1);
    }

    @Test
    void aReplicatedPartitionLeavesTheTierOnlyInANewLeaderEpoch() {
        open();
        commit(0, upload(0, 0, 10));
        assertThat(commit(0, change().setLeave(true))).isEqualTo(ERROR_CODE_INVALID_UPDATE_VERSION);
        set(TOPIC, "remote.storage.enable=false", "remote.log.delete.on.disable=true");
        TierChange.Builder first = change().setLeave(true);

        commit(0, first);
        assertThat(commit(0, first)).isEqualTo(ERROR_CODE_FENCED_LEADER_EPOCH);
        assertThat(Tiers.of(cluster.image, P0)).isEqualTo(row());
        assertThat(row().getContent().getEndOffset()).isEqualTo(10);

        commit(0, change().setLeave(true));
        assertThat(Tiers.of(cluster.image, P0)).isNull();
        assertThat(row().getClosed()).isTrue();
    }

    @Test
    void belowItsFeatureLevelOnlyBrokersKeepAReplicatedTopicFromLeavingTheTier() {
        cluster.ok(new ClusterCommand.UpgradeFeatures(FeatureLevel.TIERED_STORAGE));
        cluster.ok(new TierCommands.Identify(
                TierIdentity.newBuilder().setTierId("first").build()));
        set(TOPIC, ON);
        commit(0, change());
        TopicImage topic = Objects.requireNonNull(cluster.image.topics().get(TOPIC));
        assertThat(TierObstacles.toTurningOff(cluster.image, topic)).isNull();

        commit(0, upload(0, 0, 10));

        assertThat(TierObstacles.toTurningOff(cluster.image, topic)).contains("feature level 12");
        set(TOPIC, "remote.storage.enable=false", "remote.log.delete.on.disable=true");
        assertThat(row().getClosed()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRequestFromBeforeTieringWasLastTurnedOffOpensNoRow(boolean wasOpened) {
        identify();
        set(TOPIC, ON);
        TierChange.Builder delayed = change().setStartOffset(13).setLogEndOffset(13);
        if (wasOpened) {
            commit(0, delayed);
        }
        set(TOPIC, "remote.storage.enable=false", "remote.log.delete.on.disable=true");
        set(TOPIC, ON);

        assertThat(commit(0, delayed)).isEqualTo(ERROR_CODE_INVALID_UPDATE_VERSION);
        assertThat(row().getClosed()).isTrue();

        commit(0, change().setExpectedVersion(row().getVersion()).setLogEndOffset(52));
        assertThat(row().getClosed()).isFalse();
        assertThat(row().getLooseEndOffset()).isEqualTo(52);
    }

    @Test
    void belowItsFeatureLevelARowOpensWithoutItsVersion() {
        cluster.ok(new ClusterCommand.UpgradeFeatures(FeatureLevel.FENCED_TIER_OPENING - 1));
        cluster.ok(new TierCommands.Identify(
                TierIdentity.newBuilder().setTierId("first").build()));
        set(TOPIC, ON);
        commit(0, change());
        set(TOPIC, "remote.storage.enable=false", "remote.log.delete.on.disable=true");
        set(TOPIC, ON);

        assertThat(commit(0, change())).isEqualTo(ERROR_CODE_UNSPECIFIED);
        assertThat(row().getClosed()).isFalse();
    }

    @Test
    void onlyTheLeaderOfTheCurrentEpochCommits() {
        open();
        TierChange.Builder late = upload(0, 0, 10);
        cluster.restartKilled(0);

        assertThat(commit(0, late)).isEqualTo(ERROR_CODE_FENCED_LEADER_EPOCH);
        assertThat(commit(1, late)).isEqualTo(ERROR_CODE_FENCED_LEADER_EPOCH);
        assertThat(commit(1, upload(0, 0, 10))).isEqualTo(ERROR_CODE_UNSPECIFIED);
    }

    @Test
    void aRootThatWasDerivedFromAnotherVersionIsRefused() {
        open();
        commit(0, upload(0, 0, 10));
        TierRecord committed = row();

        assertThat(commit(0, upload(0, 0, 20))).isEqualTo(ERROR_CODE_INVALID_UPDATE_VERSION);
        assertThat(commit(0, upload(1, 5, 20))).isEqualTo(ERROR_CODE_INVALID_UPDATE_VERSION);
        assertThat(commit(0, upload(1, 10, 9))).isEqualTo(ERROR_CODE_INVALID_REQUEST);
        TierChange.Builder withGap = upload(1, 10, 20);
        withGap.getContentBuilder().setStartOffset(12);
        assertThat(commit(0, withGap)).isEqualTo(ERROR_CODE_INVALID_REQUEST);
        assertThat(row()).isEqualTo(committed);
    }

    @Test
    void theStartNeverFallsAndOneBeyondTheEndEmptiesTheTier() {
        open();
        commit(0, upload(0, 0, 10));

        commit(0, change().setStartOffset(4));
        commit(0, change().setStartOffset(2));
        commit(0, upload(1, 10, 20));
        assertThat(row().getContent().getStartOffset()).isEqualTo(4);

        commit(0, change().setStartOffset(25));
        assertThat(row().getContent()).isEqualTo(Tiers.emptyAt(25));
        assertThat(row().getVersion()).isEqualTo(3);
    }

    @Test
    void aRowOutlivesItsTopicUntilItIsForgotten() {
        open();
        TierCommands.Forget forget = new TierCommands.Forget(
                ForgetTiers.newBuilder().addTopicIds(Uuids.toBytes(TOPIC)).build());

        cluster.ok(forget);
        cluster.ok(new ClusterCommand.DeleteTopic(TOPIC, 0L));
        assertThat(cluster.image.rows(Tiers.TABLE)).hasSize(1);

        cluster.ok(forget);
        assertThat(cluster.image.rows(Tiers.TABLE)).isEmpty();
    }

    @Test
    void aMountStartsAnEpochAboveItsRootAndStaysReadOnly() {
        open();
        assertThat(mount(50).message()).contains("must be");
        state(TopicState.TOPIC_STATE_READ_ONLY);

        assertThat(mount(50).isOk()).isTrue();
        assertThat(cluster.p0().leaderEpoch()).isEqualTo(41);
        mount(50);
        assertThat(cluster.last.delta()).isNull();
        assertThat(mount(49).message()).contains("above the root");
        assertThat(mount(60).isOk()).isTrue();
        assertThat(cluster.p0().leaderEpoch()).isEqualTo(42);

        assertThat(commit(0, change().setStartOffset(55))).isEqualTo(ERROR_CODE_INVALID_REQUEST);
        assertThat(state(TopicState.TOPIC_STATE_WRITABLE).message()).contains("mount");
    }

    @Test
    void aPartitionWithUploadsOfItsOwnAdoptsNothing() {
        open();
        commit(0, upload(0, 0, 10));
        state(TopicState.TOPIC_STATE_READ_ONLY);

        assertThat(mount(50).message()).contains("has tiered records already");
    }

    @Test
    void ofTwoRestoresThatFoundTheSameObjectsFreeOnlyOneAdoptsThem() {
        identify();
        UUID first = restoring("first", 1);
        UUID second = restoring("second", 2);

        assertThat(takeOver(first, "lost/topic/0/").message()).isEmpty();
        assertThat(takeOver(first, "lost/topic/0/").message()).isEmpty();

        assertThat(takeOver(second, "lost/topic/0/").message()).contains("another restore");
        assertThat(takeOver(second, "lost/other/0/").message()).isEmpty();
    }

    private UUID restoring(String name, int number) {
        UUID id = new UUID(8, number);
        cluster.ok(new ClusterCommand.CreateTopic(
                name, id, 1, 3, TestCluster.configs(Tiers.ENABLE, "true"), List.of(List.of(0, 1, 2))));
        cluster.ok(new TopicStateCommands.Alter(List.of(TopicAlteration.newBuilder()
                .setTopicId(Uuids.toBytes(id))
                .setState(TopicState.TOPIC_STATE_RESTORING)
                .setOwner("restore")
                .build())));
        return id;
    }

    private CommandAnswer takeOver(UUID topicId, String prefix) {
        return cluster.submit(new TierCommands.Adopt(AdoptTier.newBuilder()
                .setTopicId(Uuids.toBytes(topicId))
                .addPartitions(
                        AdoptedPartition.newBuilder().setContent(content(50)).addPrefixes(prefix))
                .build()));
    }

    private void identify() {
        cluster.upgraded()
                .ok(new TierCommands.Identify(
                        TierIdentity.newBuilder().setTierId("first").build()));
    }

    private void open() {
        identify();
        set(TOPIC, ON);
        assertThat(commit(0, change())).isEqualTo(ERROR_CODE_UNSPECIFIED);
    }

    /** An empty value removes the config. */
    private CommandAnswer set(@Nullable UUID topicId, String... configs) {
        return cluster.submit(new ClusterCommand.AlterConfigs(Stream.of(configs)
                .map(config -> config.split("=", 2))
                .map(config ->
                        new ClusterCommand.ConfigChange(topicId, config[0], config[1].isEmpty() ? null : config[1]))
                .toList()));
    }

    private CommandAnswer state(TopicState state) {
        return cluster.submit(new TopicStateCommands.Alter(List.of(TopicAlteration.newBuilder()
                .setTopicId(Uuids.toBytes(TOPIC))
                .setState(state)
                .build())));
    }

    private CommandAnswer mount(long endOffset) {
        return cluster.submit(new TierCommands.Adopt(AdoptTier.newBuilder()
                .setTopicId(Uuids.toBytes(TOPIC))
                .setMount(true)
                .addPartitions(AdoptedPartition.newBuilder()
                        .setContent(content(endOffset).addEpochs(40).addEpochOffsets(0)))
                .build()));
    }

    private TierRecord row() {
        return Tiers.row(cluster.image.rows(Tiers.TABLE), P0);
    }

    private TierChange.Builder change() {
        return TierChange.newBuilder()
                .setTopicId(Uuids.toBytes(TOPIC))
                .setLeaderEpoch(cluster.p0().leaderEpoch());
    }

    private TierChange.Builder upload(long version, long fromOffset, long endOffset) {
        return change().setExpectedVersion(version)
                .setExpectedEndOffset(fromOffset)
                .setContent(content(endOffset));
    }

    private static TierContent.Builder content(long endOffset) {
        return TierContent.newBuilder().setRootKey("root" + endOffset).setEndOffset(endOffset);
    }

    private ErrorCode commit(int brokerId, TierChange.Builder change) {
        return cluster.ok(new TierCommands.Commit(CommitTier.newBuilder()
                        .setBrokerId(brokerId)
                        .setBrokerEpoch(cluster.life(brokerId).brokerEpoch())
                        .addChanges(change)
                        .build()))
                .partitions()
                .get(0)
                .error();
    }
}
