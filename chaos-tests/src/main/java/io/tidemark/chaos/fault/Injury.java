// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.fault;

import java.io.IOException;
import java.util.Map;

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

    /** By node id, the partition of the topic under load in whose log a file was corrupted. */
    default Map<Integer, Integer> damagedPartitions() {
        return Map.of();
    }
}
