// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.turns;

import io.tidemark.benchmarks.report.MedianInterval;
import java.util.List;
import java.util.function.Function;

/**
 * Decides when warm-up ends. The rate alone is not enough: it has plateaus while the JIT compilers work, and a machine that slows
 * down hides its rise.
 */
final class SteadyRate {
    static final double QUIET_COMPILER_PERCENT = 5;

    private static final int WINDOW = 3;
    private static final double TOLERANCE = 0.05;

    private SteadyRate() {}

    enum State {
        WARMING,
        STEADY,
        CAPPED
    }

    /** One turn, with the compiler threads' share of the system's CPU time. */
    record Sample(double seconds, double rate, double compilerPercent) {}

    static State of(List<Sample> samples, double capSeconds) {
        if (isSteady(samples)) {
            return State.STEADY;
        }
        return seconds(samples) >= capSeconds ? State.CAPPED : State.WARMING;
    }

    static double seconds(List<Sample> samples) {
        return samples.stream().mapToDouble(Sample::seconds).sum();
    }

    private static boolean isSteady(List<Sample> samples) {
        int count = samples.size();
        if (count < 2 * WINDOW) {
            return false;
        }
        List<Sample> last = samples.subList(count - WINDOW, count);
        double before = median(samples.subList(count - 2 * WINDOW, count - WINDOW), Sample::rate);
        return Math.abs(median(last, Sample::rate) - before) < TOLERANCE * before
                && median(last, Sample::compilerPercent) <= QUIET_COMPILER_PERCENT;
    }

    private static double median(List<Sample> samples, Function<Sample, Double> value) {
        return MedianInterval.of(samples.stream().map(value).toList()).median();
    }
}
