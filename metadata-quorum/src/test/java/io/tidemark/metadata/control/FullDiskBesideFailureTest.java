// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.Demotion;
import io.tidemark.metadata.image.Demotion.State;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A full broker still serves reads, trims and the ends of transactions, so it must not make another failure worse. */
class FullDiskBesideFailureTest {
    private final DemotionPolicy policy = new DemotionPolicy(1_500);
    private TestCluster cluster = TestCluster.withPartition(2, 0, 1, 2).upgraded();
    private long nowMs;

    private void run(Set<Integer> full, Set<Integer> stalled) {
        for (long endMs = nowMs + 30_000; nowMs < endMs; nowMs += 100) {
            for (int sender : cluster.image.brokers().keySet()) {
                HealthGrade storage = stalled.contains(sender) ? HealthGrade.FAILED : HealthGrade.OK;
                HealthReport report = new HealthReport(storage, new TreeMap<>(), full.contains(sender));
                policy.onReport(cluster.life(sender), report, nowMs);
            }
            policy.due(cluster.image, nowMs).forEach(cluster::ok);
        }
    }

    @Test
    void aStalledLeaderHandsOverAlthoughEveryDiskIsFull() {
        run(Set.of(0, 1, 2), Set.of(0));

        assertThat(Demotion.all(cluster.image)).containsOnlyKeys(0);
        assertThat(cluster.p0().leader()).isEqualTo(1);
    }

    @Test
    void aStalledLeaderHandsOverBesideOneFullBroker() {
        run(Set.of(1), Set.of());
        run(Set.of(1), Set.of(0));

        assertThat(cluster.p0().leader()).isEqualTo(2);
    }

    @Test
    void aFullBrokerTakesOverFromAStalledOneIfNobodyElseCan() {
        cluster.alterIsr(0, 1);
        run(Set.of(1), Set.of());
        run(Set.of(1), Set.of(0));

        assertThat(cluster.p0().leader()).isEqualTo(1);
    }

    @Test
    void aFullDiskHidesAStallOnlyOnceThatHasEnded() {
        run(Set.of(0), Set.of());
        run(Set.of(0), Set.of(0));
        assertThat(Demotion.of(cluster.image, 0)).isEqualTo(new Demotion(State.STALLED, 1));

        run(Set.of(0), Set.of());
        assertThat(Demotion.of(cluster.image, 0)).isEqualTo(new Demotion(State.DISK_FULL, 1));
    }

    @Test
    void aFullLeaderKeepsTheRecordsThatOnlyItHas() {
        cluster.alterIsr(0);
        assertThat(cluster.p0().elr()).isNotEmpty();
        run(Set.of(0), Set.of());

        assertThat(Demotion.all(cluster.image)).containsOnlyKeys(0);
        assertThat(cluster.p0().leader()).isZero();
    }

    /** The follower has lacked the leader's acks=1 records since it filled, and could take no writes in return. */
    @Test
    void aStalledLeaderDoesNotHandOverToAFullReplicaThatIsOutOfSync() {
        cluster.alterIsr(0, 1);
        cluster.alterIsr(0);
        assertThat(cluster.p0().elr()).containsExactly(1);
        run(Set.of(1), Set.of());
        run(Set.of(1), Set.of(0));
        assertThat(cluster.p0().leader()).isZero();

        run(Set.of(), Set.of(0));
        assertThat(cluster.p0().leader()).isEqualTo(1);
    }

    @Test
    void aFullReplicaStaysInSyncIfItIsTheOnlyOtherCopy() {
        cluster = TestCluster.withPartition(1, 0, 1).upgraded();
        run(Set.of(0), Set.of());
        assertThat(cluster.p0().leader()).isEqualTo(1);

        cluster.fence(1);
        assertThat(cluster.p0().leader()).isZero();
    }
}
