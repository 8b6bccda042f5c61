// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.soak;

import java.util.List;

/**
 * The measurements of a cluster under load.
 *
 * @param acknowledged records that were acknowledged by all in-sync replicas
 * @param failed records that were not
 * @param largestGapMs longest time without an acknowledgement in one partition while records were sent, in milliseconds
 * @param fencings brokers that were fenced or registered again, though none was stopped
 * @param demotions demotions of brokers, though none had a fault
 * @param elections elections of the quorum's leader, counted by its term
 * @param electionsMax the maximum number of elections allowed
 */
record SoakFigures(
        long acknowledged,
        long failed,
        long largestGapMs,
        long fencings,
        long demotions,
        long elections,
        int electionsMax) {
    /** Whether the bounds held. */
    boolean hold() {
        return acknowledged > 0 && failed == 0 && fencings == 0 && demotions == 0 && elections <= electionsMax;
    }

    /** Returns one line per figure, followed by the verdict. */
    List<String> lines() {
        return List.of(
                "acknowledged records: " + acknowledged,
                "produce errors: " + failed + " (bound 0)",
                "longest time without an acknowledgement: " + largestGapMs + " ms",
                "false fencings: " + fencings + " (bound 0)",
                "false demotions: " + demotions + " (bound 0)",
                "spurious elections of the quorum's leader: " + elections + " (bound " + electionsMax + ")",
                hold() ? "the bounds hold" : "A BOUND IS BROKEN");
    }
}
