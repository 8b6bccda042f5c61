// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.load;

import java.time.Duration;

/**
 * How long runs take.
 *
 * @param idle how long a fresh cluster is observed while idle
 * @param warmUp unmeasured time at the start of each scenario
 * @param measured measured time of each scenario
 * @param catchUpMb how much the catch-up scenarios read, in 10^6 bytes of values
 * @param queueRecords the backlog of the queue scenarios
 * @param tierMib the size of the tiered partition
 */
public record RunTimes(
        Duration idle, Duration warmUp, Duration measured, long catchUpMb, int queueRecords, int tierMib) {
    /** Time within which the cluster must complete an operation. */
    public static final Duration LIMIT = Duration.ofMinutes(2);

    /** A copy with other times for one scenario. */
    public RunTimes with(Duration newWarmUp, Duration newMeasured) {
        return new RunTimes(idle, newWarmUp, newMeasured, catchUpMb, queueRecords, tierMib);
    }
}
