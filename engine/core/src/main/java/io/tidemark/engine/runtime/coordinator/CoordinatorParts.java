// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.runtime.PartitionDirectory;

/** What all of a broker's coordinators of one kind work with. */
record CoordinatorParts(int brokerId, PartitionDirectory directory, CoordinatorThread thread, Clock clock) {
    /** Whether the {@link FullDiskRules} apply. */
    boolean isDiskFull() {
        return directory.isFullForCoordinators();
    }
}
