// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand.AllocateProducerIds;
import io.tidemark.metadata.command.ClusterCommand.RegisterBroker;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.recovery.RecoveredImage;
import io.tidemark.metadata.recovery.RecoveryGaps;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the controller makes of the image that a quorum recovery leaves. */
class RecoveredImageTest {
    private final TestCluster cluster = TestCluster.withPartition(2, 0, 1, 2);

    @Test
    void everyCounterPassesWhatTheLostQuorumHandedOut() {
        ClusterImage lagging = cluster.image;
        for (int restart = 0; restart < 30; restart++) {
            cluster.restartKilled(restart % 3);
            cluster.ok(new AllocateProducerIds(100_000));
        }
        ClusterImage lost = cluster.image;
        PartitionImage seen = cluster.p0();

        cluster.image = RecoveredImage.of(lagging, List.of(1, 2)).image();

        assertThat(RecoveryGaps.separatesIndexes(lost.index(), cluster.image.index()))
                .isTrue();
        assertThat(RecoveryGaps.separatesLeaderEpochs(
                        seen.leaderEpoch(), cluster.p0().leaderEpoch()))
                .isTrue();
        assertThat(cluster.p0().partitionEpoch()).isGreaterThan(seen.partitionEpoch());
        assertThat(cluster.image.nextProducerId()).isGreaterThan(lost.nextProducerId());
        assertThat(cluster.image.brokers().values())
                .allMatch(broker -> broker.fenced() && broker.brokerEpoch() > lost.index());
    }

    @Test
    void theSurvivingReplicasAreComparedWhateverTheStaleIsrSays() {
        cluster.fence(1);

        RecoveredImage recovered = RecoveredImage.of(cluster.image, List.of(2));
        cluster.image = recovered.image();

        assertThat(recovered.offline()).isEmpty();
        assertThat(cluster.p0().lacksEligible()).isTrue();
        assertThat(cluster.p0().lastKnownElr()).containsExactly(0, 1);
    }

    @Test
    void theRestartOfASurvivorDoesNotMakeAPartitionWaitForTheLostNodes() {
        RegisterBroker restart = cluster.upgraded().cleanRegistration(0);
        cluster.image = RecoveredImage.of(cluster.image, List.of(2)).image();

        cluster.ok(restart);

        assertThat(cluster.p0().lastKnownElr()).containsExactly(0, 1);
    }

    @Test
    void aPartitionWhoseOnlySurvivorWasOutOfSyncWaitsForTheOthers() {
        cluster.fence(0);

        RecoveredImage recovered = RecoveredImage.of(cluster.image, List.of(1, 2));
        cluster.image = recovered.image();

        assertThat(recovered.offline()).containsExactly("orders-0");
        assertThat(cluster.p0().lastKnownElr()).containsExactly(0, 1, 2);
    }
}
