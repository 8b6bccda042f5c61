// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.BalancerBroker;
import io.tidemark.v1.BalancerMode;
import io.tidemark.v1.BalancerSettings;
import io.tidemark.v1.BalancerWait;
import io.tidemark.v1.DescribeBalancerResponse;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TopicDescription;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class BalancerCheckupTest {
    private static final List<TopicDescription> THREE_REPLICAS = List.of(TopicDescription.newBuilder()
            .addPartitions(PartitionRecord.newBuilder().addAllReplicas(List.of(1, 2, 3)))
            .build());

    @Test
    void recommendsTheBalancerOnlyWhereASpareBrokerCouldRepairATopic() {
        assertThat(codes(balancer(BalancerMode.BALANCER_MODE_OFF, 4))).containsExactly(FindingCode.BALANCER_OFF);
        assertThat(codes(balancer(BalancerMode.BALANCER_MODE_OFF, 3))).isEmpty();
        assertThat(codes(balancer(BalancerMode.BALANCER_MODE_REPAIR, 4))).isEmpty();
        assertThat(codes(DescribeBalancerResponse.newBuilder())).isEmpty();
    }

    @Test
    void reportsOnlyTheWaitsThatNeedAnOperator() {
        DescribeBalancerResponse.Builder balancer = balancer(BalancerMode.BALANCER_MODE_BALANCE, 4)
                .addWaits(BalancerWait.newBuilder().setReason("queued"))
                .addWaits(BalancerWait.newBuilder().setReason("no room").setBlocked(true));

        assertThat(BalancerCheckup.run(balancer.build(), THREE_REPLICAS))
                .extracting(Finding::summary)
                .containsExactly("quorum cannot move replicas: no room");
    }

    private static DescribeBalancerResponse.Builder balancer(BalancerMode mode, int brokers) {
        return DescribeBalancerResponse.newBuilder()
                .setSettings(BalancerSettings.newBuilder().setMode(mode))
                .addAllBrokers(Collections.nCopies(brokers, BalancerBroker.getDefaultInstance()));
    }

    private static List<FindingCode> codes(DescribeBalancerResponse.Builder balancer) {
        return BalancerCheckup.run(balancer.build(), THREE_REPLICAS).stream()
                .map(Finding::code)
                .toList();
    }
}
