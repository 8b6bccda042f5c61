// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand.AlterConfigs;
import io.tidemark.metadata.command.ClusterCommand.ConfigChange;
import io.tidemark.metadata.command.ClusterCommand.IsrProposal;
import io.tidemark.metadata.image.RecoveryState;
import io.tidemark.v1.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Test;

class DurabilitySwitchTest {
    private final TestCluster cluster = TestCluster.withPartition(2, 1, 2, 0);

    private void setDurability(String value) {
        cluster.ok(new AlterConfigs(List.of(new ConfigChange(TestCluster.TOPIC, "durability", value))));
    }

    private List<Integer> eligibleAfterAPowerFailureOfBrokerZero() {
        cluster.fence(1);
        cluster.fence(2);
        cluster.fence(0);
        cluster.ok(cluster.lossyRegistration(0));
        return cluster.p0().elr();
    }

    private static IsrProposal unflushed(IsrProposal given) {
        return new IsrProposal(
                given.partition(),
                given.leaderEpoch(),
                given.partitionEpoch(),
                given.newIsr(),
                RecoveryState.UNFLUSHED);
    }

    @Test
    void anUpgradedTopicSurvivesAPowerFailureOnceItsLeaderHasConfirmedIt() {
        cluster.upgraded();
        assertThat(cluster.alterIsr(1, 2, 0)).isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
        assertThat(eligibleAfterAPowerFailureOfBrokerZero()).containsExactly(2, 0);
    }

    @Test
    void soDoesOneThatWasSwitchedBeforeTheUpgrade() {
        setDurability("flushed");
        cluster.upgraded();
        assertThat(cluster.p0().recovery()).isEqualTo(RecoveryState.UNFLUSHED);
        cluster.alterIsr(1, 2, 0);
        assertThat(eligibleAfterAPowerFailureOfBrokerZero()).containsExactly(2, 0);
    }

    @Test
    void belowTheLevelAProposalConfirmsNothing() {
        setDurability("flushed");
        cluster.alterIsr(1, 2, 0);
        assertThat(eligibleAfterAPowerFailureOfBrokerZero()).containsExactly(2);
    }

    @Test
    void theIsrCanChangeBeforeTheConfirmation() {
        cluster.upgraded();
        assertThat(cluster.propose(1, unflushed(cluster.proposal(1, 2)))).isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
        assertThat(cluster.propose(1, unflushed(cluster.proposal(1, 2, 0))))
                .isEqualTo(ErrorCode.ERROR_CODE_UNSPECIFIED);
        assertThat(eligibleAfterAPowerFailureOfBrokerZero()).containsExactly(2);
    }

    @Test
    void aConfirmationDoesNotCoverALaterSwitch() {
        cluster.upgraded();
        IsrProposal delayed = cluster.proposal(1, 2, 0);
        setDurability("replicated");
        setDurability("flushed");
        assertThat(cluster.propose(1, delayed)).isEqualTo(ErrorCode.ERROR_CODE_INVALID_UPDATE_VERSION);
        assertThat(eligibleAfterAPowerFailureOfBrokerZero()).containsExactly(2);
    }
}
