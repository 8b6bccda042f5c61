// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.control.HealthGrade;
import io.tidemark.metadata.image.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class NetworkLagTest {
    private final List<Runnable> queued = new ArrayList<>();
    private final HealthChecks checks = new HealthChecks(
            1,
            2_000,
            List.of(),
            () -> CompletableFuture.completedFuture(true),
            peer -> CompletableFuture.completedFuture(true),
            new NetworkLag(List.<Executor>of(Runnable::run, queued::add)));

    @Test
    void aLateThreadMakesTheBrokerSlowUntilItCatchesUp() {
        assertThat(gradeAt(0)).isEqualTo(HealthGrade.OK);
        assertThat(gradeAt(400)).isEqualTo(HealthGrade.OK);
        assertThat(gradeAt(3_000)).isEqualTo(HealthGrade.SLOW);
        assertThat(checks.storage()).isEqualTo(HealthGrade.OK);
        assertThat(queued).hasSize(1);

        queued.remove(0).run();
        gradeAt(3_100);
        assertThat(gradeAt(3_200)).isEqualTo(HealthGrade.OK);
    }

    @Test
    void aPauseOfTheWholeProcessCountsAsLag() {
        gradeAt(0);
        queued.remove(0).run();

        assertThat(gradeAt(1_200)).isEqualTo(HealthGrade.SLOW);
    }

    @Test
    void aStuckThreadIsNotExcusedForever() {
        gradeAt(0);

        assertThat(gradeAt(10_000)).isEqualTo(HealthGrade.OK);
    }

    private HealthGrade gradeAt(long nowMs) {
        checks.onTick(ClusterImage.EMPTY, nowMs);
        return checks.report().storage();
    }
}
