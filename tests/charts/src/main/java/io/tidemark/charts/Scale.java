// SPDX-License-Identifier: Apache-2.0
package io.tidemark.charts;

/** Maps values to coordinates along one axis. Values out of range are drawn at the nearer end. */
@FunctionalInterface
public interface Scale {
    /** The coordinate of a value. */
    double at(double value);

    /** Maps {@code min} to {@code start} and {@code max} to {@code end}. NaN is drawn at {@code start}. */
    static Scale linear(double min, double max, double start, double end) {
        return value -> {
            double fraction = (value - min) / (max - min);
            return fraction > 0 ? start + Math.min(1, fraction) * (end - start) : start;
        };
    }

    /** Like {@link #linear}, with equal distances for equal ratios. Both bounds must be positive. */
    static Scale logarithmic(double min, double max, double start, double end) {
        Scale exponents = linear(Math.log(min), Math.log(max), start, end);
        return value -> exponents.at(Math.log(value));
    }
}
