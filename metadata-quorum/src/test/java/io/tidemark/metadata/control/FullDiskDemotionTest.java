// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.Demotion;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Broker 0 of three leads a partition with a minimum ISR of two. */
class FullDiskDemotionTest {
    private final TestCluster cluster = TestCluster.withPartition(2, 0, 1, 2);
    private final DemotionPolicy policy = new DemotionPolicy(1_500);
    private long nowMs;

    private void run(Set<Integer> full) {
        for (long endMs = nowMs + 30_000; nowMs < endMs; nowMs += 100) {
            int sender = (int) (nowMs / 100 % 3);
            HealthReport report = new HealthReport(HealthGrade.OK, new TreeMap<>(), full.contains(sender));
            policy.onReport(cluster.life(sender), report, nowMs);
            policy.due(cluster.image, nowMs).forEach(cluster::ok);
        }
    }

    @Test
    void aFullBrokerHandsOverUntilItHasSpace() {
        cluster.upgraded();
        run(Set.of(0));
        assertThat(Demotion.of(cluster.image, 0)).isEqualTo(new Demotion(Demotion.State.DISK_FULL, 1));
        assertThat(cluster.p0().leader()).isEqualTo(1);
        assertThat(cluster.p0().isr()).containsExactly(1, 2);

        run(Set.of());
        assertThat(Demotion.all(cluster.image)).isEmpty();
    }

    @Test
    void leadersStayIfMostBrokersAreFull() {
        cluster.upgraded();
        run(Set.of(0, 1));

        assertThat(Demotion.all(cluster.image)).isEmpty();
    }
}
