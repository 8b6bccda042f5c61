// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.metadata.control.HealthGrade.FAILED;
import static io.tidemark.metadata.control.HealthGrade.OK;
import static io.tidemark.metadata.control.HealthGrade.SLOW;
import static io.tidemark.metadata.image.Demotion.State.UNREACHABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.SetDemotion;
import io.tidemark.metadata.image.Demotion;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ControllerHandoverTest {
    private final TestCluster cluster = DemotingTest.partition(2, 0, 1, 2);
    private final ControllerDuties duties = new ControllerDuties(
            DutyConfig.withLease(1_500), ControllerDuties.LOG_COMPARISON_WAIT_MS, cluster.image, 0);
    private final ControllerHandover handover = new ControllerHandover(0, 1_500);

    private @Nullable String due(HealthGrade storage, long nowMs, int... heard) {
        for (int brokerId : heard) {
            duties.onHeartbeat(
                    cluster.image,
                    new BrokerHeartbeat(cluster.life(brokerId), 0, false, false, HealthReport.NONE),
                    nowMs);
            handover.onHeartbeat(brokerId, nowMs);
        }
        return handover.due(cluster.image, duties, storage, nowMs);
    }

    @Test
    void aControllerThatHearsOnlyItselfHandsOverInsteadOfFencing() {
        assertThat(due(OK, 1_499, 0)).isNull();
        assertThat(due(OK, 1_500, 0)).contains("no heartbeat");
    }

    @Test
    void oneSilentBrokerIsFencedUnlessTheControllersOwnStorageIsSlow() {
        assertThat(due(SLOW, 1_400, 0, 1)).isNull();
        assertThat(due(OK, 1_500, 0, 1)).isNull();
        assertThat(due(SLOW, 1_500, 0, 1)).contains("storage");
    }

    @Test
    void aControllerThatLosesItsBrokersOneByOneHandsOverBeforeFencingTheLast() {
        cluster.fence(1);
        assertThat(due(OK, 1_500, 0)).contains("no heartbeat");
    }

    @Test
    void brokersWhosePortsRefuseAreFenced() {
        duties.probesDue(0).forEach(life -> duties.onProbe(life, ProbeResult.REFUSED, 1));
        assertThat(due(OK, 1_500, 0)).isNull();
    }

    @Test
    void aControllerThatHasFencedEverybodyStillHandsOver() {
        cluster.fence(1, 2);
        assertThat(due(OK, 14_000, 0)).isNull();
        assertThat(due(OK, 15_000, 0)).contains("no heartbeat");
    }

    @Test
    void aControllerWhoseBrokerIsDemotedHandsOver() {
        cluster.ok(new SetDemotion(cluster.life(0), new Demotion(UNREACHABLE, 1)));
        assertThat(due(OK, 100, 0, 1, 2)).contains("demoted");
    }

    @Test
    void repeatedHandoversBackOff() {
        assertThat(LongStream.range(0, 200)
                        .map(step -> step * 500)
                        .filter(nowMs -> due(FAILED, nowMs, 0, 1, 2) != null))
                .containsExactly(0L, 7_500L, 22_500L, 52_500L);
    }
}
