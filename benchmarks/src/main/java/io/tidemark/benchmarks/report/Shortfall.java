// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.report;

import java.util.List;

/** A target ratio that a comparison missed. */
record Shortfall(Comparison.Row row) {
    /** The shortfalls of a comparison, in its order. */
    static List<Shortfall> of(Comparison comparison) {
        return comparison.rows().stream()
                .filter(row -> row.goal()
                        .filter(goal -> !goal.isReachedBy(row.ratio().median()))
                        .isPresent())
                .map(Shortfall::new)
                .toList();
    }

    /** The measured ratio and its target. */
    String text() {
        Goal goal = row.goal().orElseThrow();
        return row.metric() + " " + Numbers.ratio(row.ratio()) + " times that of " + row.peer() + " instead of "
                + (goal.isMoreBetter() ? "≥ " : "≤ ") + Numbers.text(goal.ratio()) + ".";
    }
}
