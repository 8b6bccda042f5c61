// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.fault;

import io.tidemark.simulator.history.FaultRecord;
import java.io.IOException;
import java.util.List;

/** An injected fault that can be healed. */
public interface Injury {
    /** Describes the targets of the fault. */
    String targets();

    /** Returns evidence that the fault took effect; empty if there is none yet. */
    String evidence() throws IOException;

    /** Heals the fault. */
    void heal() throws IOException;

    /** The number of disks that may have lost unflushed data. */
    default int lostDisks() {
        return 0;
    }

    /** The segments of the topic under load that were corrupted. */
    default List<FaultRecord.Damage> damages() {
        return List.of();
    }
}
