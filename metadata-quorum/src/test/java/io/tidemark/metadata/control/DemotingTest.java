// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.metadata.image.Demotion.State.PROBATION;
import static io.tidemark.metadata.image.Demotion.State.STALLED;
import static io.tidemark.metadata.image.Demotion.State.UNREACHABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.ClusterCommand.ElectionKind;
import io.tidemark.metadata.command.SetDemotion;
import io.tidemark.metadata.image.Demotion;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.v1.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Test;

public class DemotingTest {
    private TestCluster cluster = partition(2, 0, 1, 2);

    public static TestCluster partition(int minIsr, Integer... replicas) {
        TestCluster made = TestCluster.withPartition(minIsr, replicas);
        made.ok(new ClusterCommand.UpgradeFeatures(FeatureLevel.LATEST));
        return made;
    }

    private void demote(int brokerId, Demotion.State state) {
        cluster.ok(new SetDemotion(cluster.life(brokerId), new Demotion(state, 1)));
    }

    private void assertPartition(int leader, Integer... isr) {
        assertThat(cluster.p0().leader()).isEqualTo(leader);
        assertThat(cluster.p0().isr()).containsExactlyInAnyOrder(isr);
        assertThat(cluster.p0().lastUncleanLeaderEpoch()).isEqualTo(-1);
    }

    @Test
    void aStalledLeaderLosesLeadershipAndLeavesTheIsr() {
        demote(0, STALLED);
        assertPartition(1, 1, 2);
    }

    @Test
    void anUnreachableLeaderStaysInSyncBecauseItCanStillFetch() {
        demote(0, UNREACHABLE);
        assertPartition(1, 0, 1, 2);
    }

    @Test
    void aStalledFollowerLeavesTheIsrButNeverBelowTheMinimum() {
        demote(2, STALLED);
        demote(1, STALLED);
        assertPartition(0, 0, 1);
    }

    @Test
    void theOnlyCandidateKeepsLeadingUntilAnotherCatchesUp() {
        cluster = partition(1, 0, 1);
        cluster.alterIsr(0);
        PartitionImage before = cluster.p0();
        demote(0, STALLED);
        assertThat(cluster.p0()).isEqualTo(before);
        assertThat(Demoting.wouldChangePartitions(cluster.image, 0)).isFalse();

        cluster.alterIsr(0, 1);
        assertThat(Demoting.wouldChangePartitions(cluster.image, 0)).isTrue();
        demote(0, STALLED);
        assertPartition(1, 1);
    }

    @Test
    void aLeaderThatDroppedItsFollowersHandsOverToTheElr() {
        cluster.alterIsr(0);
        demote(0, UNREACHABLE);
        assertPartition(1, 1);
        assertThat(cluster.p0().elr()).containsExactly(0, 2);
    }

    @Test
    void leadershipDoesNotMoveBetweenFailingBrokers() {
        cluster = partition(1, 0, 1);
        demote(1, UNREACHABLE);
        demote(0, UNREACHABLE);
        assertPartition(0, 0, 1);
    }

    @Test
    void aFailingBrokerIsElectedAfterADrainedOneButBeforeNobody() {
        demote(0, UNREACHABLE);
        cluster.ok(new ClusterCommand.DrainBroker(cluster.life(2), true));
        cluster.fence(1);
        assertPartition(2, 0, 2);
        cluster.fence(2);
        assertPartition(0, 0);
    }

    @Test
    void thePreferredLeaderReturnsOnlyAfterItsProbation() {
        ClusterCommand election = new ClusterCommand.ElectLeaders(ElectionKind.PREFERRED, List.of(TestCluster.P0));
        demote(0, UNREACHABLE);
        demote(0, PROBATION);
        cluster.ok(election);
        assertPartition(1, 0, 1, 2);
        assertThat(PreferredLeaders.toMove(cluster.image, 0, 10)).isEmpty();

        cluster.ok(new SetDemotion(cluster.life(0), null));
        cluster.ok(election);
        assertPartition(0, 0, 1, 2);
    }

    @Test
    void aDemotionSurvivesARestartAndEndsWithUnregistration() {
        cluster.start(3, "");
        demote(3, UNREACHABLE);
        SetDemotion late = new SetDemotion(cluster.life(3), null);
        cluster.restartKilled(3);
        assertThat(cluster.submit(late).error()).isEqualTo(ErrorCode.ERROR_CODE_STALE_BROKER_EPOCH);
        assertThat(Demotion.all(cluster.image)).containsOnlyKeys(3);

        cluster.fence(3);
        cluster.ok(new ClusterCommand.UnregisterBroker(cluster.life(3)));
        assertThat(Demotion.all(cluster.image)).isEmpty();
    }
}
