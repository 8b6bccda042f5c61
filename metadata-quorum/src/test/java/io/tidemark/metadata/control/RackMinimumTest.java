// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.metadata.control.TestCluster.P0;
import static io.tidemark.metadata.control.TestCluster.TOPIC;
import static io.tidemark.metadata.control.TestCluster.configs;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand.AddPartitions;
import io.tidemark.metadata.command.ClusterCommand.AlterConfigs;
import io.tidemark.metadata.command.ClusterCommand.ConfigChange;
import io.tidemark.metadata.command.ClusterCommand.CreateTopic;
import io.tidemark.metadata.command.ClusterCommand.ReassignPartitions;
import io.tidemark.metadata.command.ClusterCommand.ReplicaChange;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.MetadataCodec;
import io.tidemark.metadata.command.RequestStop;
import io.tidemark.metadata.command.SetDemotion;
import io.tidemark.metadata.image.Demotion;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.recovery.RecoveredImage;
import io.tidemark.v1.ErrorCode;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Brokers 0 and 1 are in rack a, 2 in b, 3 in c, and 4 has no rack. */
class RackMinimumTest {
    private static final String KEY = "min.insync.racks";

    private final TestCluster cluster = brokers().upgraded();

    private static TestCluster brokers() {
        TestCluster made = new TestCluster();
        List<String> racks = List.of("a", "a", "b", "c", "");
        for (int id = 0; id < racks.size(); id++) {
            made.start(id, racks.get(id));
        }
        return made;
    }

    private static CreateTopic topic(int minRacks, Integer... replicas) {
        return new CreateTopic(
                "orders",
                TOPIC,
                1,
                replicas.length,
                minRacks == 0 ? configs() : configs(KEY, String.valueOf(minRacks)),
                List.of(List.of(replicas)));
    }

    private CommandAnswer set(@Nullable UUID topicId, String value) {
        return cluster.submit(new AlterConfigs(List.of(new ConfigChange(topicId, KEY, value))));
    }

    private ErrorCode move(Integer... replicas) {
        return cluster.ok(new ReassignPartitions(List.of(new ReplicaChange(P0, List.of(replicas)))))
                .partitions()
                .get(0)
                .error();
    }

    private static void assertRefused(CommandAnswer answer, String reason) {
        assertThat(answer.isOk()).isFalse();
        assertThat(answer.message()).contains(KEY, reason);
    }

    @Test
    void theLastReplicaOfAnotherRackStaysEligibleAndLeadsAfterAPowerFailure() {
        cluster.ok(topic(2, 0, 1, 2));
        cluster.alterIsr(0, 1);
        assertThat(cluster.p0().elr()).containsExactly(2);

        cluster.fence(0, 1);
        cluster.ok(cluster.lossyRegistration(0));

        assertThat(cluster.p0().leader()).isEqualTo(2);
        assertThat(cluster.p0().lastUncleanLeaderEpoch()).isEqualTo(-1);
    }

    @Test
    void eligibleReplicasAreForgottenOnceEnoughRacksAreInSync() {
        cluster.ok(topic(2, 0, 1, 2, 3));
        cluster.alterIsr(0, 1);
        assertThat(cluster.p0().elr()).containsExactly(2, 3);

        cluster.alterIsr(0, 1, 3);

        assertThat(cluster.p0().elr()).isEmpty();
    }

    @Test
    void impossibleValuesAreRefused() {
        assertRefused(brokers().submit(topic(2, 0, 2)), "feature level 11");
        assertRefused(cluster.submit(topic(3, 0, 2)), "exceeds the topic's 2 replicas");
        assertRefused(cluster.submit(topic(2, 0, 1, 4)), "are in 1 rack(s)");
        assertRefused(set(null, "4"), "the brokers are in 3 rack(s)");

        cluster.ok(topic(0, 0, 1));
        assertRefused(set(TOPIC, "3"), "exceeds the topic's 2 replicas");
        assertRefused(set(TOPIC, "2"), "partition orders-0");
        assertRefused(set(null, "2"), "partition orders-0");
    }

    @Test
    void aClusterDefaultIsCappedAtTheReplicasAndGrowsWithThem() {
        cluster.ok(topic(0, 0));
        assertThat(set(null, "2").isOk()).isTrue();
        assertThat(cluster.p0().minRacks()).isEqualTo(1);

        assertThat(move(0, 1)).isEqualTo(ErrorCode.ERROR_CODE_INVALID_CONFIG);
        move(0, 2);
        cluster.alterIsr(0, 2);

        assertThat(cluster.p0().minRacks()).isEqualTo(2);
        assertThat(cluster.p0().meetsMinimum(cluster.p0().isr())).isTrue();
    }

    @Test
    void placementUsesAStoppedBrokerRatherThanTooFewRacks() {
        cluster.fence(2, 3);
        cluster.ok(new CreateTopic("orders", TOPIC, 4, 2, configs(KEY, "2"), List.of()));
        cluster.ok(new AddPartitions(TOPIC, 8, List.of()));

        for (int number = 0; number < 8; number++) {
            assertThat(cluster.partition(new PartitionKey(TOPIC, number)).replicas())
                    .containsAnyOf(0, 1)
                    .containsAnyOf(2, 3);
        }
        assertRefused(cluster.submit(new AddPartitions(TOPIC, 9, List.of(List.of(0, 1)))), "are in 1 rack(s)");
    }

    @Test
    void aReassignmentCannotDropTheOnlyOtherRackThatIsInSync() {
        cluster.ok(topic(2, 0, 1, 2));
        assertThat(move(0)).isEqualTo(ErrorCode.ERROR_CODE_INVALID_CONFIG);
        move(0, 1, 2, 3, 4);
        cluster.alterIsr(0, 1, 3);

        assertThat(move()).isEqualTo(ErrorCode.ERROR_CODE_ELIGIBLE_LEADERS_NOT_AVAILABLE);
        assertThat(move(0, 1, 2)).isEqualTo(ErrorCode.ERROR_CODE_ELIGIBLE_LEADERS_NOT_AVAILABLE);
    }

    @Test
    void aFullDiskLeavesTheIsrOnlyIfItsRackIsNotNeeded() {
        cluster.ok(topic(2, 0, 1, 2, 3));
        for (int brokerId : List.of(3, 2)) {
            cluster.ok(new SetDemotion(cluster.life(brokerId), new Demotion(Demotion.State.DISK_FULL, 1)));
        }

        assertThat(cluster.p0().isr()).containsExactly(0, 1, 2);
    }

    @Test
    void aStopAndADrillWaitForAnotherRack() {
        cluster.ok(topic(2, 0, 1, 2, 3));
        cluster.alterIsr(0, 1, 2);

        assertThat(stopBlocker(2)).contains("in 1 rack(s) and needs 2");
        assertThat(DrillRules.blocker(cluster.image, List.of(2))).contains("in 1 rack(s)");
        assertThat(stopBlocker(1)).isEmpty();
    }

    private String stopBlocker(int brokerId) {
        return SafeStops.blocker(
                cluster.image, new RequestStop(brokerId, cluster.life(brokerId).brokerEpoch(), 0, List.of(), 0), 0);
    }

    @Test
    void aBrokerThatReturnsInAnotherRackCountsForThatRack() {
        cluster.ok(topic(2, 0, 2, 3));
        cluster.fence(2);
        cluster.start(2, "a");
        cluster.alterIsr(0, 2, 3);
        cluster.alterIsr(0, 2);

        assertThat(cluster.p0().meetsMinimum(cluster.p0().isr())).isFalse();
        assertThat(cluster.p0().elr()).containsExactly(3);
    }

    @Test
    void loweringTheMinimumForgetsTheCandidatesAndNeedsALeader() {
        cluster.ok(topic(2, 0, 1, 2));
        cluster.fence(0, 1, 2);
        assertRefused(set(TOPIC, "1"), "has no in-sync replica");

        cluster.unfence(0);
        cluster.unfence(1);
        cluster.alterIsr(0, 1);
        set(TOPIC, "1");

        assertThat(cluster.p0().meetsMinimum(List.of(0, 1))).isTrue();
        assertThat(cluster.p0().elr()).isEmpty();
    }

    @Test
    void theOtherRackStaysEligibleIfAChangedMinimumIsStillNotMet() {
        cluster.ok(topic(2, 0, 1, 2));
        cluster.alterIsr(0, 1);
        cluster.ok(new AlterConfigs(List.of(new ConfigChange(TOPIC, "min.insync.replicas", "1"))));
        assertThat(cluster.p0().minIsr()).isEqualTo(1);

        cluster.fence(0, 1);
        cluster.ok(cluster.lossyRegistration(0));

        assertThat(cluster.p0().leader()).isEqualTo(2);
        assertThat(cluster.p0().lastUncleanLeaderEpoch()).isEqualTo(-1);
    }

    @Test
    void enablingTheRuleKeepsTheEligibleReplicas() {
        cluster.ok(topic(0, 0, 1, 2));
        cluster.alterIsr(0);

        assertThat(set(TOPIC, "2").isOk()).isTrue();

        assertThat(cluster.p0().elr()).containsExactly(1, 2);
    }

    @Test
    void theRuleSurvivesEncodingAndAQuorumRecovery() {
        cluster.ok(topic(2, 4, 0, 2));

        assertThat(MetadataCodec.fromProto(MetadataCodec.toProto(0, cluster.p0())))
                .isEqualTo(cluster.p0());
        var recovered = Objects.requireNonNull(
                RecoveredImage.of(cluster.image, List.of()).image().partition(P0));
        assertThat(recovered.meetsMinimum(List.of(4, 0))).isFalse();
        assertThat(recovered.meetsMinimum(List.of(0, 2))).isTrue();
    }
}
