// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.view;

import io.tidemark.client.TopicPartition;
import io.tidemark.console.source.DiskUsage;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.TierStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The bytes of tiered partitions that are in the store, and those that are not uploaded yet. */
record TierSizes(long remoteBytes, long backlogBytes) {
    /** Null unless the leaders of all these partitions have reported a tier. */
    static @Nullable TierSizes of(String topic, List<PartitionRecord> partitions, DiskUsage usage) {
        long remoteBytes = 0;
        long backlogBytes = 0;
        for (PartitionRecord partition : partitions) {
            TierStatus status = usage.tiers().get(new TopicPartition(topic, partition.getPartition()));
            if (status == null) {
                return null;
            }
            remoteBytes += status.getRow().getContent().getSizeBytes();
            backlogBytes += status.getBacklogBytes();
        }
        return new TierSizes(remoteBytes, backlogBytes);
    }
}
