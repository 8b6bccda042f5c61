// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;

/** The highest acknowledged offset and the highest polled offset of each partition. Thread-safe. */
final class SeenProgress {
    private final AtomicLongArray acknowledged;
    private final AtomicLongArray polled;

    SeenProgress(int partitionCount) {
        acknowledged = new AtomicLongArray(partitionCount);
        polled = new AtomicLongArray(partitionCount);
    }

    void onAcknowledged(int partition, long offset) {
        acknowledged.accumulateAndGet(partition, offset, Math::max);
    }

    void onPolled(int partition, long offset) {
        polled.accumulateAndGet(partition, offset, Math::max);
    }

    /** The partitions with records that no client has read yet. */
    List<Integer> behind() {
        List<Integer> behind = new ArrayList<>();
        for (int partition = 0; partition < acknowledged.length(); partition++) {
            if (polled.get(partition) < acknowledged.get(partition)) {
                behind.add(partition);
            }
        }
        return behind;
    }
}
