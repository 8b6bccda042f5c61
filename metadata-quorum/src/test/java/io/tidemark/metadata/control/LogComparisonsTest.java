// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand.AlterConfigs;
import io.tidemark.metadata.command.ClusterCommand.ConfigChange;
import io.tidemark.metadata.command.ClusterCommand.CreateTopic;
import io.tidemark.metadata.command.ClusterCommand.ElectLeaders;
import io.tidemark.metadata.command.ClusterCommand.ElectRecovered;
import io.tidemark.metadata.command.ClusterCommand.ElectionKind;
import io.tidemark.metadata.command.ClusterCommand.FormatCluster;
import io.tidemark.metadata.command.ClusterCommand.ReassignPartitions;
import io.tidemark.metadata.command.ClusterCommand.RecoveredLog;
import io.tidemark.metadata.command.ClusterCommand.ReplicaChange;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.v1.ErrorCode;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogComparisonsTest {
    private static final int WAIT_MS = 30_000;

    private final LogComparisons comparisons = new LogComparisons(WAIT_MS, 500);
    private TestCluster cluster = allKilled(FeatureLevel.LATEST, 0, 1);

    private static TestCluster allKilled(int featureLevel, Integer... replicas) {
        TestCluster cluster = new TestCluster();
        cluster.ok(new FormatCluster("test", 1, featureLevel));
        Stream.of(replicas).forEach(id -> cluster.start(id, ""));
        cluster.ok(new CreateTopic(
                "orders",
                TestCluster.TOPIC,
                1,
                replicas.length,
                TestCluster.configs("min.insync.replicas", String.valueOf(replicas.length)),
                List.of(List.of(replicas))));
        cluster.fence(replicas);
        return cluster;
    }

    private void restartWith(int brokerId, int lastEpoch, long endOffset, long nowMs) {
        cluster.restartKilled(brokerId);
        report(brokerId, lastEpoch, endOffset, nowMs);
    }

    private void report(int brokerId, int lastEpoch, long endOffset, long nowMs) {
        comparisons.add(
                cluster.image, cluster.life(brokerId), new RecoveredLog(TestCluster.P0, lastEpoch, endOffset), nowMs);
    }

    private int leaderAt(long nowMs) {
        cluster.ok(new ElectRecovered(comparisons.due(cluster.image, nowMs)));
        return cluster.p0().leader();
    }

    @ParameterizedTest
    @CsvSource({"0,100,0,200,1", "0,200,0,200,0", "0,300,1,200,1", "-1,0,0,200,1", "0,100,-1,200,1", "-1,100,0,200,1"})
    void electsTheMostCompleteLogCleanlyAsSoonAsAllHaveReported(
            int epoch0, long end0, int epoch1, long end1, int winner) {
        restartWith(0, epoch0, end0, 0);
        assertThat(leaderAt(0)).isEqualTo(-1);
        restartWith(1, epoch1, end1, 0);

        assertThat(leaderAt(0)).isEqualTo(winner);
        assertThat(cluster.p0().lastUncleanLeaderEpoch()).isEqualTo(-1);
        assertThat(cluster.p0().unverifiedElr()).containsExactly(1 - winner);
        cluster.alterIsr(0, 1);
        assertThat(cluster.p0().unverifiedElr()).isEmpty();
    }

    @Test
    void stopsWaitingAtTheLimitHoweverOftenTheReportIsRepeated() {
        restartWith(0, 0, 100, 0);
        report(0, 0, 100, WAIT_MS - 1);

        assertThat(leaderAt(WAIT_MS - 1)).isEqualTo(-1);
        assertThat(leaderAt(WAIT_MS)).isZero();
    }

    @Test
    void aRestartVoidsTheReportAndItsWait() {
        restartWith(0, 0, 200, 0);
        cluster.restartKilled(0);
        assertThat(leaderAt(WAIT_MS)).isEqualTo(-1);

        report(0, 0, 100, WAIT_MS);
        assertThat(leaderAt(WAIT_MS)).isEqualTo(-1);
    }

    @Test
    void aLostElectionIsSubmittedAgainAfterAPause() {
        restartWith(0, 0, 100, 0);

        assertThat(comparisons.due(cluster.image, WAIT_MS)).hasSize(1);
        assertThat(comparisons.due(cluster.image, WAIT_MS + 499)).isEmpty();
        assertThat(leaderAt(WAIT_MS + 500)).isZero();
    }

    @Test
    void aReplicaThatShutDownCleanlyLeadsWithoutAComparison() {
        cluster.restartKilled(0);
        cluster.ok(cluster.cleanRegistration(1));
        cluster.unfence(1);

        assertThat(cluster.p0().leader()).isEqualTo(1);
    }

    @Test
    void aLaterCleanShutdownDoesNotVerifyAReplica() {
        cluster.restartKilled(0);
        cluster.ok(cluster.cleanRegistration(0));
        cluster.unfence(0);

        assertThat(cluster.p0().awaitsLogComparison()).isTrue();
    }

    @Test
    void anOnlyReplicaLeadsAtOnce() {
        cluster = allKilled(FeatureLevel.LATEST, 0);
        cluster.restartKilled(0);

        assertThat(cluster.p0().leader()).isZero();
        assertThat(cluster.p0().lastUncleanLeaderEpoch()).isEqualTo(-1);
    }

    @Test
    void onlyAnOperatorCutsTheWaitShortAndThatIsRecordedAsUnclean() {
        cluster.restartKilled(0);
        cluster.ok(new AlterConfigs(
                List.of(new ConfigChange(TestCluster.TOPIC, "unclean.leader.election.enable", "true"))));
        assertThat(cluster.p0().hasLeader()).isFalse();

        cluster.ok(new ElectLeaders(ElectionKind.UNCLEAN, List.of(TestCluster.P0)));
        assertThat(cluster.p0().lastUncleanLeaderEpoch()).isEqualTo(cluster.p0().leaderEpoch());
    }

    @Test
    void earlierFeatureLevelsElectTheFirstReplicaThatReturns() {
        cluster = allKilled(FeatureLevel.DRAINED_BROKERS, 0, 1);
        cluster.ok(cluster.registration(0));
        assertThat(cluster.p0().unverifiedElr()).isEmpty();
        cluster.unfence(0);

        assertThat(cluster.p0().leader()).isZero();
    }

    @Test
    void aReassignmentCannotDropTheReplicaThatAnUnverifiedOneIsComparedWith() {
        cluster.unfence(0);
        cluster.start(2, "");
        cluster.start(3, "");
        reassign(0, 2, 3);
        cluster.alterIsr(0, 2);
        cluster.fence(0, 2);
        cluster.restartKilled(0);

        assertThat(reassign(0, 3)).isEqualTo(ErrorCode.ERROR_CODE_ELIGIBLE_LEADERS_NOT_AVAILABLE);
    }

    private ErrorCode reassign(Integer... target) {
        return cluster.ok(new ReassignPartitions(List.of(new ReplicaChange(TestCluster.P0, List.of(target), 0))))
                .partitions()
                .get(0)
                .error();
    }
}
