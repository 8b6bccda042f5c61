// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Shortens a failing sequence by removing ever smaller blocks of steps. */
final class Shrinker {
    private Shrinker() {}

    /** The last step is the one that fails, so it stays. Tries at most {@code runs} candidates. */
    static <T> List<T> shrink(List<T> steps, int runs, Predicate<List<T>> fails) {
        List<T> shortest = steps;
        int left = runs;
        for (int block = steps.size() - 1; block > 0; block = block == 1 ? 0 : (block + 1) / 2) {
            for (int from = 0; from < shortest.size() - 1 && left > 0; left--) {
                List<T> candidate = new ArrayList<>(shortest);
                candidate
                        .subList(from, Math.min(from + block, shortest.size() - 1))
                        .clear();
                if (fails.test(candidate)) {
                    shortest = candidate;
                } else {
                    from += block;
                }
            }
        }
        return shortest;
    }
}
