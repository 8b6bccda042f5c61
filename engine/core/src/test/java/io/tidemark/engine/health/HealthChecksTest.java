// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.health;

import static io.tidemark.metadata.control.HealthGrade.FAILED;
import static io.tidemark.metadata.control.HealthGrade.OK;
import static io.tidemark.metadata.control.HealthGrade.SLOW;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.control.HealthReport;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.image.Tables;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePMap;

class HealthChecksTest {
    private static final long TIMEOUT_MS = 2_000;

    private final List<Integer> probed = new ArrayList<>();
    private LongSupplier cpuNanos = () -> 0;
    private Progress worker = () -> Progress.IDLE;
    private CompletableFuture<Boolean> diskWrite = CompletableFuture.completedFuture(true);
    private CompletableFuture<Boolean> response = CompletableFuture.completedFuture(true);
    private ClusterImage image = brokers(4, 5);
    private HealthChecks checks = checks(TIMEOUT_MS);
    private long nowMs = -1_000_000;
    private long fsyncMs;
    private long diskWriteStartedMs;

    private final class Worker implements Progress {
        @Override
        public long marker() {
            return worker.marker();
        }

        @Override
        public long cpuNanos() {
            return cpuNanos.getAsLong();
        }
    }

    private HealthChecks checks(long timeoutMs) {
        return new HealthChecks(
                4,
                timeoutMs,
                List.of(new Worker()),
                () -> {
                    diskWriteStartedMs = nowMs;
                    diskWrite = fsyncMs == 0 ? diskWrite : new CompletableFuture<>();
                    return diskWrite;
                },
                peer -> {
                    probed.add(peer.brokerId());
                    return response;
                },
                new NetworkLag(List.of()));
    }

    private static ClusterImage brokers(int... ids) {
        TreePMap<Integer, BrokerImage> brokers = TreePMap.empty();
        UUID any = new UUID(1, 1);
        for (int id : ids) {
            brokers = brokers.plus(
                    id, new BrokerImage(id, 1, any, new Endpoint("broker", 1), "", any, false, false, false, any, 4));
        }
        return imageOf(brokers);
    }

    private static ClusterImage imageOf(TreePMap<Integer, BrokerImage> brokers) {
        return new ClusterImage(
                1, "test", brokers, TreePMap.empty(), TreePMap.empty(), TreePMap.empty(), 0, 4, Tables.EMPTY);
    }

    private HealthReport after(long durationMs) {
        for (long passedMs = 0; passedMs < durationMs; passedMs += 50) {
            nowMs += 50;
            if (fsyncMs > 0 && nowMs - diskWriteStartedMs >= fsyncMs) {
                diskWrite.complete(true);
            }
            checks.onTick(image, nowMs);
        }
        return checks.report();
    }

    @Test
    void aWorkerThatCompletesNothingIsSlowThenFailedUntilItMoves() {
        worker = () -> 7;
        assertThat(after(900).storage()).isEqualTo(OK);
        assertThat(after(1_000).storage()).isEqualTo(SLOW);
        assertThat(after(200).storage()).isEqualTo(FAILED);
        worker = () -> 8;
        assertThat(after(50).storage()).isEqualTo(OK);
    }

    @Test
    void aWorkerThatIsIdleOrAlwaysBusyButMovingIsHealthy() {
        assertThat(after(10_000).storage()).isEqualTo(OK);
        worker = () -> -nowMs / 500;
        assertThat(after(10_000).storage()).isEqualTo(OK);
    }

    @Test
    void aLongStepThatGetsLittleCpuFailsOnlyIfItNeverEnds() {
        worker = () -> 7;
        cpuNanos = () -> (nowMs + 1_000_000) * 20_000;
        assertThat(after(9_000).storage()).isEqualTo(SLOW);
        assertThat(after(2_000).storage()).isEqualTo(FAILED);
    }

    @ParameterizedTest
    @ValueSource(longs = {350, 900, 1_400})
    void aStepOfSeveralSlowFsyncsFailsOnlyIfItNeverEnds(long eachMs) {
        after(1_000);
        fsyncMs = eachMs;
        worker = () -> 7;
        assertThat(after(6 * eachMs).storage()).isEqualTo(SLOW);
        assertThat(after(11_000 - 6 * eachMs).storage()).isEqualTo(FAILED);
    }

    @Test
    void aSlowDiskThatHangsExcusesNoStep() {
        fsyncMs = 900;
        after(5_000);
        fsyncMs = Long.MAX_VALUE;
        worker = () -> 7;
        assertThat(after(2_600).storage()).isEqualTo(FAILED);
    }

    @Test
    void aDiskThatIsFastAgainExcusesNoStep() {
        fsyncMs = 900;
        after(5_000);
        fsyncMs = 50;
        worker = () -> 7;
        assertThat(after(2_100).storage()).isEqualTo(FAILED);
    }

    @Test
    void aFailedStepStaysFailedUntilItCompletes() {
        worker = () -> 7;
        cpuNanos = () -> (nowMs + 1_000_000) * 3_500;
        assertThat(after(2_500).storage()).isEqualTo(FAILED);
        assertThat(after(1_000).storage()).isEqualTo(FAILED);

        worker = () -> 8;
        assertThat(after(100).storage()).isEqualTo(OK);
    }

    @Test
    void aPauseOfTheWholeProcessIsNoStall() {
        after(1_000);
        worker = () -> 7;
        response = new CompletableFuture<>();
        after(600);
        nowMs += 60_000;
        assertThat(after(50)).isEqualTo(new HealthReport(OK, new TreeMap<>(Map.of(5, OK))));
    }

    @Test
    void aHungDiskThatNoRequestWaitsForFailsLater() {
        diskWrite = new CompletableFuture<>();
        assertThat(after(9_000).storage()).isEqualTo(SLOW);
        assertThat(after(2_000).storage()).isEqualTo(FAILED);
        diskWrite.complete(true);
        assertThat(after(50).storage()).isEqualTo(OK);
    }

    @Test
    void aSilentPeerFailsWithOneProbeInFlight() {
        after(1_000);
        probed.clear();
        response = new CompletableFuture<>();
        assertThat(after(2_600).peers()).containsEntry(5, FAILED);
        assertThat(probed).containsExactly(5);
        response.complete(true);
        assertThat(after(50).peers()).containsEntry(5, OK);
    }

    @Test
    void aPeerThatNeverRespondedGetsMoreTimeButIsNotCalledHealthy() {
        response = CompletableFuture.completedFuture(false);
        assertThat(after(500).peers()).isEmpty();
        assertThat(after(5_000).peers()).containsEntry(5, SLOW);
        assertThat(after(1_000).peers()).containsEntry(5, FAILED);
    }

    @Test
    void silenceFromBeforeAPeerWasFencedDoesNotCountAfterwards() {
        after(1_000);
        response = new CompletableFuture<>();
        after(1_500);
        image = imageOf(
                image.brokers().plus(5, requireNonNull(image.brokers().get(5)).withFenced(true)));
        assertThat(after(5_000).peers()).isEmpty();
        image = brokers(4, 5);
        assertThat(after(500).peers()).containsEntry(5, OK);
    }

    @Test
    void onlyTheNextFourBrokersInTheRingAreProbed() {
        image = brokers(0, 1, 2, 3, 4, 5, 6);
        assertThat(after(1_000).peers()).containsOnlyKeys(5, 6, 0, 1);
    }

    @Test
    void aTimeoutOfZeroDisablesEveryCheck() {
        checks = checks(0);
        worker = () -> 7;
        assertThat(after(20_000)).isEqualTo(HealthReport.NONE);
        assertThat(probed).isEmpty();
    }
}
