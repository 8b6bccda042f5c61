// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FencingGraceTest {
    private static final long LEASE_MS = 1_500;

    private final FencingGrace grace = new FencingGrace(LEASE_MS, 0);
    private long nowMs;

    @Test
    void aPunctualClusterHasNone() {
        run(60_000, 300);

        assertThat(grace.graceMs(nowMs)).isZero();
    }

    @Test
    void anOutageOfOneBrokerAddsNone() {
        run(3_000, 300);
        grace.onHeartbeat(2, nowMs);
        run(3_000, 300);
        grace.onHeartbeat(2, nowMs);

        assertThat(grace.graceMs(nowMs)).isZero();
    }

    @Test
    void lateHeartbeatsRaiseItToItsLimitAndItFadesAfterwards() {
        run(30_000, 1_200);
        assertThat(grace.graceMs(nowMs)).isBetween(4 * LEASE_MS, 5 * LEASE_MS);

        run(60_000, 300);
        assertThat(grace.graceMs(nowMs)).isLessThan(LEASE_MS / 10);
    }

    @Test
    void aStallOfTheControllerCostsNoBrokerItsLease() {
        nowMs += 20_000;
        grace.onRunning(nowMs);
        assertThat(LEASE_MS + grace.graceMs(nowMs)).isGreaterThan(20_000);

        run(LEASE_MS, 300);
        assertThat(grace.graceMs(nowMs)).isLessThan(2 * LEASE_MS);
    }

    @Test
    void aControllerThatKeepsStallingStillFences() {
        while (nowMs < 600_000) {
            nowMs += 1_000;
            grace.onRunning(nowMs);
        }

        assertThat(grace.graceMs(nowMs)).isEqualTo(5 * LEASE_MS);
    }

    private void run(long durationMs, long heartbeatMs) {
        for (long passedMs = 0; passedMs < durationMs; passedMs += grace.pulseMs()) {
            nowMs += grace.pulseMs();
            grace.onRunning(nowMs);
            if (passedMs % heartbeatMs == 0) {
                grace.onHeartbeat(1, nowMs);
            }
        }
    }
}
