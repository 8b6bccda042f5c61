// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.ClusterCommand.RegisterBroker;
import io.tidemark.metadata.command.MigrateCluster;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.Lifetimes;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.RecoveryState;
import io.tidemark.v1.ErrorCode;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MigrationTest {
    private static final MigrateCluster MIGRATE = new MigrateCluster(FeatureLevel.LATEST);
    private static final String RESERVED = "__transaction_state";

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 7, 10, 11})
    void anAbsentBrokerKeepsItsRecordsAndLeadsAgainWithThisRelease(int level) {
        TestCluster cluster = TestCluster.ofRelease(level);
        cluster.fence(0);
        PartitionImage before = cluster.p0();

        cluster.ok(MIGRATE);

        assertThat(cluster.image.featureLevel()).isEqualTo(FeatureLevel.LATEST);
        assertOnlyAwaitsAnFsync(cluster.p0(), before);
        cluster.ok(new ClusterCommand.UpgradeFeatures(FeatureLevel.LATEST));
        cluster.ok(cluster.cleanRegistration(0));
        cluster.unfence(0);
        assertThat(cluster.p0().leader()).isZero();
        assertThat(cluster.p0().lastUncleanLeaderEpoch()).isEqualTo(-1);
    }

    private static void assertOnlyAwaitsAnFsync(PartitionImage migrated, PartitionImage before) {
        assertThat(migrated.recovery()).isEqualTo(RecoveryState.UNFLUSHED);
        assertThat(migrated)
                .usingRecursiveComparison()
                .ignoringFields("recovery", "partitionEpoch")
                .isEqualTo(before);
    }

    @Test
    void itChangesTheImageAsTheUpgradeOfARunningClusterDid() {
        TestCluster migrated = TestCluster.ofRelease(7);
        TestCluster upgraded = TestCluster.ofRelease(7);
        for (TestCluster cluster : List.of(migrated, upgraded)) {
            cluster.fence(0);
            cluster.ok(cluster.cleanRegistration(0));
        }
        migrated.ok(MIGRATE);
        upgraded.upgraded();

        assertThat(migrated.image).isEqualTo(upgraded.image);
        assertThat(migrated.image.rows(Lifetimes.LIMITS)).isNotEmpty();
    }

    @Test
    void itWaitsForOlderNodesThatRun() {
        TestCluster cluster = TestCluster.ofRelease(11);
        assertThat(cluster.submit(MIGRATE).message()).contains("brokers [0]", "stop all nodes");
        assertThat(cluster.image.featureLevel()).isEqualTo(11);

        cluster.fence(0);
        assertThat(Migration.obstacle(cluster.image, List.of(3))).contains("voters [3]");
        assertThat(Migration.obstacle(cluster.image, List.of())).isNull();
    }

    @Test
    void aProcessOfTheOlderReleaseCannotReturn() {
        TestCluster cluster = TestCluster.ofRelease(11);
        cluster.fence(0);
        cluster.ok(MIGRATE);
        ControllerDuties duties = new ControllerDuties(DutyConfig.withLease(1_000), 0, cluster.image, 0);
        BrokerHeartbeat beat =
                new BrokerHeartbeat(cluster.life(0), cluster.image.index(), true, false, HealthReport.NONE);
        RegisterBroker again = TestCluster.supporting(cluster.cleanRegistration(0), 12);

        assertThat(List.of(
                        duties.onHeartbeat(cluster.image, beat, 0).error(),
                        cluster.submit(new ClusterCommand.UnfenceBroker(cluster.life(0)))
                                .error(),
                        cluster.submit(again).error()))
                .containsOnly(ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL);
    }

    @Test
    void usersTopicsWithTheNameOfTheTransactionTopicGetAFreeName() {
        TestCluster cluster = TestCluster.ofRelease(7);
        UUID deleted = create(cluster, 1, RESERVED);
        cluster.ok(new ClusterCommand.DeleteTopic(deleted, 600_000L));
        UUID live = create(cluster, 2, RESERVED);
        create(cluster, 3, RESERVED + "_user");
        cluster.fence(0);
        ClusterImage before = cluster.image;

        cluster.ok(MIGRATE);

        assertThat(cluster.image.topicIds()).doesNotContainKey(RESERVED).containsEntry(RESERVED + ".user2", live);
        assertThat(requireNonNull(cluster.image.topics().get(deleted)).name()).isEqualTo(RESERVED + ".user2");
        assertOnlyAwaitsAnFsync(
                requireNonNull(cluster.image.topics().get(live)).partitions().get(0),
                requireNonNull(before.topics().get(live)).partitions().get(0));
    }

    @Test
    void theCoordinatorsTopicKeepsItsName() {
        TestCluster cluster = TestCluster.ofRelease(10);
        UUID id = create(cluster, 1, RESERVED);
        cluster.fence(0);
        cluster.ok(MIGRATE);
        assertThat(cluster.image.topicIds()).containsEntry(RESERVED, id);
    }

    @Test
    void aClusterOfTheLastReleaseKeepsItsWayBack() {
        TestCluster cluster = TestCluster.ofRelease(FeatureLevel.OLDEST_SERVED);
        cluster.fence(0);
        cluster.ok(MIGRATE);
        assertThat(cluster.image.featureLevel()).isEqualTo(FeatureLevel.OLDEST_SERVED);
    }

    private static UUID create(TestCluster cluster, int number, String name) {
        UUID id = new UUID(1, number);
        cluster.ok(new ClusterCommand.CreateTopic(name, id, 1, 1, TestCluster.configs(), List.of()));
        return id;
    }
}
