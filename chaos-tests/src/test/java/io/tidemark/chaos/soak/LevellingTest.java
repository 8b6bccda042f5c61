// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.soak;

import static io.tidemark.chaos.soak.Levelling.Outcome.GROWS;
import static io.tidemark.chaos.soak.Levelling.Outcome.LEVEL;
import static io.tidemark.chaos.soak.Levelling.Outcome.UNDECIDED;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.soak.Trend.Sample;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LevellingTest {
    private static final int HOUR = 120;

    @Test
    void aLeakBelowTheNoiseOfOneSampleIsFoundInAnHour() {
        for (int seed = 0; seed < 50; seed++) {
            Random noise = new Random(seed);
            assertThat(judge(Gauge.HEAP, HOUR, round -> 30_000 + 20 * round + 200 * noise.nextGaussian()))
                    .as("seed %d", seed)
                    .isEqualTo(GROWS);
        }
    }

    @Test
    void noiseAndAWarmUpAreLevel() {
        for (int seed = 0; seed < 50; seed++) {
            Random noise = new Random(seed);
            assertThat(judge(Gauge.HEAP, HOUR, round -> 500 * Math.min(round, 35) + 200 * noise.nextGaussian()))
                    .as("seed %d", seed)
                    .isEqualTo(LEVEL);
        }
    }

    @Test
    void oneDescriptorForEveryOtherRestartIsALeak() {
        assertThat(judge(Gauge.DESCRIPTORS, HOUR, round -> 300 + Math.floorDiv(round, 2) + round % 3 * 4))
                .isEqualTo(GROWS);
    }

    @Test
    void aPoolThatGrowsInRareStepsIsALeak() {
        assertThat(judge(Gauge.DIRECT, HOUR, round -> 4096 * Math.floorDiv(round, 20)))
                .isEqualTo(GROWS);
    }

    @Test
    void aSawtoothIsLevelUnlessItsFloorRises() {
        assertThat(judge(Gauge.QUORUM_LOG, HOUR, round -> round % 7 * 60)).isEqualTo(LEVEL);
        assertThat(judge(Gauge.QUORUM_LOG, HOUR, round -> round % 7 * 60 + 15 * round))
                .isEqualTo(GROWS);
    }

    @Test
    void aFewStalledStartsDecideNothing() {
        assertThat(judge(Gauge.START_TIME, HOUR, round -> round > 100 && round % 5 == 0 ? 60_000 : 4_000))
                .isEqualTo(LEVEL);
    }

    @Test
    void aGrowthThatBeginsOrEndsLateNeedsALongerRun() {
        assertThat(judge(Gauge.THREADS, HOUR, round -> Math.max(0, round - 98))).isEqualTo(UNDECIDED);
        assertThat(judge(Gauge.THREADS, HOUR, round -> Math.min(round, 82))).isEqualTo(UNDECIDED);
    }

    @Test
    void aShortRunNeverPassesEvenIfNothingMoves() {
        int enough = Levelling.WARM_UP_ROUNDS + Levelling.SAMPLES_MIN;
        for (int rounds = 0; rounds < enough; rounds++) {
            Levelling verdict = Levelling.of(series(rounds, round -> 7), 1);
            assertThat(verdict.outcome()).isEqualTo(UNDECIDED);
            assertThat(verdict.evidence()).startsWith("too short to tell");
        }
        assertThat(judge(Gauge.THREADS, enough, round -> 7)).isEqualTo(LEVEL);
    }

    @Test
    void aLeakThatTheNoiseHidesDoesNotPass() {
        for (int seed = 0; seed < 50; seed++) {
            Random noise = new Random(seed);
            assertThat(judge(Gauge.HEAP, 30, round -> 30 * round + 500 * noise.nextGaussian()))
                    .as("seed %d", seed)
                    .isNotEqualTo(LEVEL);
        }
    }

    @Test
    void eachSubjectIsJudgedAloneAndTheLeakingClassIsNamed() {
        Measurements measurements = new Measurements();
        for (int round = 0; round < HOUR; round++) {
            measurements.add(round, "a", Map.of(Gauge.HEAP, 100L * round));
            measurements.add(round, "b", Map.of(Gauge.HEAP, 20_000L - 100L * round));
            measurements.addObjects(round, "a", Map.of("Session", 12L * round, "Shard", 4L));
        }

        assertThat(measurements.verdicts().values())
                .extracting(Levelling::outcome)
                .containsExactly(GROWS, LEVEL);
        assertThat(measurements.suspects()).containsExactly("a: +12.0 objects a round of Session");
    }

    @Test
    void aClusterThatRefusesTheWorkAtTheEndProvesNothing() {
        StepCounts steps = new StepCounts();
        IntStream.range(0, 500).forEach(step -> steps.attempt("groups", () -> refuseIf(step % 10 == 0)));
        assertThat(steps.shortfalls()).isEmpty();

        IntStream.range(0, 30).forEach(step -> steps.attempt("groups", () -> refuseIf(true)));
        assertThat(steps.shortfalls()).singleElement().asString().contains("450 of 530 groups", "full");
    }

    private static void refuseIf(boolean isFull) {
        if (isFull) {
            throw new IllegalStateException("full");
        }
    }

    private static Levelling.Outcome judge(Gauge gauge, int rounds, IntToDoubleFunction value) {
        return Levelling.of(series(rounds, value), gauge.allowance()).outcome();
    }

    private static List<Sample> series(int rounds, IntToDoubleFunction value) {
        return IntStream.range(0, rounds)
                .mapToObj(round -> new Sample(round, value.applyAsDouble(round)))
                .toList();
    }
}
