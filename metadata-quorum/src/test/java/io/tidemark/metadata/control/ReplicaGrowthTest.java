// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.metadata.control.TestCluster.P0;
import static io.tidemark.metadata.control.TestCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.AddWithinShare;
import io.tidemark.metadata.command.ClusterCommand.CreateTopic;
import io.tidemark.metadata.command.ClusterCommand.ReassignPartitions;
import io.tidemark.metadata.command.ClusterCommand.ReplicaChange;
import io.tidemark.security.FairShare;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaGrowthTest {
    private final TestCluster cluster = TestCluster.of(1).upgraded();

    @Test
    void aTopicWithACappedDefaultFactorGrowsAsBrokersJoin() {
        create(1, 3);
        assertThat(ReplicaGrowth.due(cluster.image)).isEmpty();

        join(1, 2, 3);

        cluster.ok(new ReassignPartitions(ReplicaGrowth.due(cluster.image)));
        assertThat(cluster.p0().target()).containsExactlyInAnyOrder(0, 1, 2);
    }

    @Test
    void theNewBrokersBecomePreferredLeadersToo() {
        create(6, 3);
        join(1, 2);

        assertThat(ReplicaGrowth.due(cluster.image))
                .extracting(change -> change.replicas().get(0))
                .containsExactlyInAnyOrder(0, 0, 1, 1, 2, 2);
    }

    @Test
    void anExplicitFactorStays() {
        create(1, 0);
        join(1, 2);

        assertThat(ReplicaGrowth.due(cluster.image)).isEmpty();
    }

    @Test
    void aCancelledGrowthDoesNotStartAgain() {
        create(1, 3);
        join(1, 2);
        cluster.ok(new ReassignPartitions(ReplicaGrowth.due(cluster.image)));

        cluster.ok(new ReassignPartitions(List.of(new ReplicaChange(P0, List.of()))));

        assertThat(cluster.p0().replicas()).containsExactly(0);
        assertThat(ReplicaGrowth.due(cluster.image)).isEmpty();
    }

    @Test
    void onlySomePartitionsAreCopiedAtATime() {
        create(100, 3);
        join(1, 2);
        List<ReplicaChange> first = ReplicaGrowth.due(cluster.image);
        cluster.ok(new ReassignPartitions(first));

        assertThat(first).hasSize(32);
        assertThat(ReplicaGrowth.due(cluster.image)).isEmpty();
    }

    private void create(int partitions, int growthFactor) {
        CreateTopic topic = new CreateTopic("orders", TOPIC, partitions, 1, TestCluster.configs(), List.of());
        cluster.ok(new AddWithinShare(FairShare.EXEMPT, 1_000, topic, growthFactor));
    }

    private void join(int... brokerIds) {
        for (int id : brokerIds) {
            cluster.start(id, "");
        }
    }
}
