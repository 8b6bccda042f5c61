// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.CommandRun;
import io.tidemark.cli.FakeCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FullDiskFindingTest {
    private static final long HEADROOM_BYTES = 32 << 20;

    private static FakeCluster withSpace(long leftBytes) {
        FakeCluster cluster = new FakeCluster();
        cluster.create("orders", 3, 3);
        cluster.diskTotalBytes = 1L << 30;
        cluster.diskHeadroomBytes = HEADROOM_BYTES;
        cluster.diskUsableBytes = HEADROOM_BYTES + leftBytes;
        return cluster;
    }

    @ParameterizedTest
    @ValueSource(longs = {-HEADROOM_BYTES, 0, 200_000})
    void aDiskWithoutRoomForABatchIsAnError(long leftBytes) {
        CommandRun doctor = CommandRun.of(withSpace(leftBytes), "doctor", "orders");
        CommandRun health = CommandRun.of(withSpace(leftBytes), "cluster", "health");

        assertThat(doctor.exitCode()).isEqualTo(3);
        assertThat(doctor.out())
                .contains("the disk is full", "rejects them now")
                .doesNotContain("accepts them");
        assertThat(health.exitCode()).isEqualTo(3);
        assertThat(health.out()).contains("the disk is full");
    }

    @Test
    void aFullDiskKeepsTheWarningThatScriptsWatch() {
        assertThat(CommandRun.of(withSpace(0), "doctor", "orders").out())
                .containsPattern("warning +broker 1: .* a full disk rejects writes");
    }

    @Test
    void aDiskThatIsOnlyLowIsAWarning() {
        CommandRun doctor = CommandRun.of(withSpace(20 << 20), "doctor", "orders");

        assertThat(doctor.exitCode()).isZero();
        assertThat(doctor.out()).contains("a full disk rejects writes", "accepts them");
        assertThat(CommandRun.of(withSpace(20 << 20), "cluster", "health").exitCode())
                .isZero();
    }
}
