// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.invariant;

import io.tidemark.simulator.history.Step;

/** A partition as a group reads it. */
record GroupPartition(String group, int partition) {
    static GroupPartition of(Step.Committed committed) {
        return new GroupPartition(committed.group(), committed.partition());
    }
}
