// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.overload.shares;

/** Compares a node's metrics page with the one from before the flood. */
@FunctionalInterface
interface Evidence {
    Evidence THROTTLED = grows("tidemark_quota_throttle_seconds_total{quota=\"request\"}");

    boolean shows(String before, String now);

    default Evidence or(Evidence other) {
        return (before, now) -> shows(before, now) || other.shows(before, now);
    }

    /** The greedy user was refused at its share of this limit, and is named. */
    static Evidence refused(String limit) {
        return grows("tidemark_share_refusals_total{limit=\"" + limit + "\",user=\"" + SharedCluster.GREEDY + "\"}");
    }

    static Evidence grows(String series) {
        return (before, now) -> sum(now, series) > sum(before, series);
    }

    /** The pool is at least three quarters full. */
    static Evidence fills(String pool) {
        String label = "_bytes{pool=\"" + pool + "\"}";
        return (before, now) -> sum(now, "tidemark_memory_pool_used" + label)
                > 0.75 * sum(now, "tidemark_memory_pool_capacity" + label);
    }

    private static double sum(String page, String prefix) {
        return page.lines()
                .filter(line -> line.startsWith(prefix))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }
}
