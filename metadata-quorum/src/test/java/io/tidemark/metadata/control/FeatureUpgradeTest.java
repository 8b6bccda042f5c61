// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.ClusterCommand.FormatCluster;
import io.tidemark.metadata.command.ClusterCommand.UnregisterBroker;
import io.tidemark.metadata.command.ClusterCommand.UpgradeFeatures;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.MetadataCodec;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.v1.ErrorCode;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class FeatureUpgradeTest {
    @Test
    void aNewClusterBeginsWithTheLatestLevelAndAnOldOneKeepsItsOwn() {
        TestCluster cluster = new TestCluster();
        assertThat(cluster.image.featureLevel()).isEqualTo(FeatureLevel.FIRST);
        cluster.ok(new FormatCluster("alpha", 1));
        assertThat(cluster.image.featureLevel()).isEqualTo(FeatureLevel.LATEST);

        TestCluster old = new TestCluster();
        old.ok(new FormatCluster("alpha", 1, FeatureLevel.FIRST));
        assertThat(old.image.featureLevel()).isEqualTo(FeatureLevel.FIRST);
    }

    @Test
    void whatWasWrittenBeforeThereWereLevelsIsOfTheFirst() throws Exception {
        var written = MetadataCodec.toProto(ClusterImage.EMPTY).toBuilder().clearFeatureLevel();
        assertThat(MetadataCodec.fromProto(written.build()).featureLevel()).isEqualTo(FeatureLevel.FIRST);
    }

    @Test
    void theLevelIsRaisedOnceAndNeverLowered() {
        TestCluster cluster = TestCluster.of(3);
        cluster.ok(new UpgradeFeatures(2));
        assertThat(cluster.image.featureLevel()).isEqualTo(2);
        ClusterImage raised = cluster.image;
        cluster.ok(new UpgradeFeatures(2));
        assertThat(cluster.image).isEqualTo(raised);

        CommandAnswer lowered = cluster.submit(new UpgradeFeatures(1));
        assertThat(lowered.error()).isEqualTo(ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL);
        assertThat(lowered.message()).contains("cannot be downgraded to 1");
        assertThat(cluster.image.featureLevel()).isEqualTo(2);
    }

    @Test
    void aRegisteredBrokerThatDoesNotSupportTheLevelStandsInItsWayUntilItIsUnregistered() {
        TestCluster cluster = TestCluster.of(2);
        cluster.ok(TestCluster.supporting(cluster.registration(7), 1));
        CommandAnswer refused = cluster.submit(new UpgradeFeatures(2));
        assertThat(refused.error()).isEqualTo(ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL);
        assertThat(refused.message()).contains("brokers [7] do not support feature level 2");
        assertThat(cluster.image.featureLevel()).isEqualTo(1);

        cluster.ok(new UnregisterBroker(cluster.life(7)));
        cluster.ok(new UpgradeFeatures(2));
        assertThat(cluster.image.featureLevel()).isEqualTo(2);
    }

    @Test
    void aUsersTopicWithTheNameOfTheTransactionTopicBlocksItsLevelUntilItIsPurged() {
        TestCluster cluster = TestCluster.of(1);
        UUID id = new UUID(7, 7);
        cluster.ok(new ClusterCommand.CreateTopic("__transaction_state", id, 1, 1, new TreeMap<>(), List.of()));
        cluster.ok(new UpgradeFeatures(FeatureLevel.TRANSACTIONS - 1));
        UpgradeFeatures upgrade = new UpgradeFeatures(FeatureLevel.TRANSACTIONS);

        assertThat(cluster.submit(upgrade).message()).contains("reserves the topic name __transaction_state");
        cluster.ok(new ClusterCommand.DeleteTopic(id, 60_000L));
        assertThat(cluster.submit(upgrade).error()).isEqualTo(ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL);
        cluster.ok(new ClusterCommand.DeleteTopic(id, 0L));

        cluster.ok(upgrade);
    }

    @Test
    void aBrokerThatDoesNotSupportTheClustersLevelIsNotRegistered() {
        TestCluster cluster = TestCluster.of(2);
        cluster.ok(new UpgradeFeatures(2));
        CommandAnswer refused = cluster.submit(TestCluster.supporting(cluster.registration(7), 1));
        assertThat(refused.error()).isEqualTo(ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL);
        assertThat(refused.message()).contains("feature level is 2 and broker 7 supports up to 1");
        assertThat(cluster.image.brokers()).doesNotContainKey(7);
    }

    @Test
    void theUpgradeFlushesTopicsThatSetNothingButDoesNotTrustTheirEarlierRecords() {
        TestCluster cluster = TestCluster.withPartition(1, 0);
        cluster.ok(new UpgradeFeatures(FeatureLevel.SAFE_DEFAULTS - 1));
        UUID optedOut = create(cluster, "opted-out", "durability", "replicated");
        UUID flushed = create(cluster, "flushed", "durability", "flushed");
        assertThat(TopicConfigs.of(cluster.image, TestCluster.TOPIC).durability())
                .isEqualTo(Durability.REPLICATED);

        cluster.upgraded();
        UUID created = create(cluster, "created");
        cluster.ok(new ClusterCommand.FenceBrokers(List.of(cluster.life(0))));
        cluster.ok(cluster.lossyRegistration(0));

        assertThat(TopicConfigs.of(cluster.image, TestCluster.TOPIC).durability())
                .isEqualTo(Durability.FLUSHED);
        assertThat(TopicConfigs.of(cluster.image, optedOut).durability()).isEqualTo(Durability.REPLICATED);
        assertThat(List.of(TestCluster.TOPIC, optedOut, flushed, created))
                .filteredOn(id -> Objects.requireNonNull(cluster.image.topics().get(id))
                        .partitions()
                        .get(0)
                        .elr()
                        .contains(0))
                .containsExactly(flushed, created);
    }

    private static UUID create(TestCluster cluster, String name, String... configs) {
        UUID id = new UUID(1, name.hashCode());
        cluster.ok(new ClusterCommand.CreateTopic(name, id, 1, 1, TestCluster.configs(configs), List.of(List.of(0))));
        return id;
    }
}
