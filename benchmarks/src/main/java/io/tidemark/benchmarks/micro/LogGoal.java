// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.micro;

import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * A performance goal for the log.
 *
 * @param what description for the report
 * @param isMoreBetter whether the figures must be at least {@code bound}; else at most
 * @param unit of bound and figures; empty for a ratio
 * @param figures names of the figures that it applies to; the worst of them counts
 */
record LogGoal(String what, boolean isMoreBetter, double bound, String unit, List<String> figures) {
    /** One table row: the goal, its bound, the measured value, and whether the goal is met. */
    String line(Figures measured) {
        String asked = (isMoreBetter ? "≥ " : "≤ ") + text(bound);
        List<Double> values =
                figures.stream().map(measured::get).filter(Objects::nonNull).toList();
        if (values.size() < figures.size()) {
            return String.format(Locale.ROOT, "| %s | %s | not measured | |%n", what, asked);
        }
        double worst =
                values.stream().reduce(isMoreBetter ? Math::min : Math::max).orElseThrow();
        boolean met = isMoreBetter ? worst >= bound : worst <= bound;
        return String.format(
                Locale.ROOT, "| %s | %s | %s | %s |%n", what, asked, text(worst), met ? "met" : "**not met**");
    }

    private String text(double value) {
        return String.format(Locale.ROOT, "%.2f%s", value, unit.isEmpty() ? " ×" : " " + unit);
    }
}
