// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.soak;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The growth of a series per round: the median of the slopes between all pairs of samples (Theil-Sen), with Sen's 99 %
 * confidence interval. An outlier, such as a restart on a stalled machine, hardly moves it.
 */
record Trend(double low, double slope, double high) {
    private static final double Z_99 = 2.576;

    /** One measurement. */
    record Sample(int round, double value) {}

    /** Takes at least two samples, in the order of their rounds. */
    static Trend of(List<Sample> samples) {
        int count = samples.size();
        double[] slopes = IntStream.range(0, count)
                .boxed()
                .flatMapToDouble(first -> IntStream.range(first + 1, count)
                        .mapToDouble(second -> slope(samples.get(first), samples.get(second))))
                .sorted()
                .toArray();
        double ranks = Z_99 * Math.sqrt(count * (count - 1.0) * (2 * count + 5) / 18);
        int outside = (int) Math.max(0, (slopes.length - ranks) / 2 - 1);
        double median = (slopes[(slopes.length - 1) / 2] + slopes[slopes.length / 2]) / 2;
        return new Trend(slopes[outside], median, slopes[slopes.length - 1 - outside]);
    }

    private static double slope(Sample earlier, Sample later) {
        return (later.value() - earlier.value()) / (later.round() - earlier.round());
    }
}
