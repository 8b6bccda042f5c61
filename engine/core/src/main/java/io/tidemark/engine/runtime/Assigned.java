// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.replication.PartitionAssignment;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.TierRecord;
import org.jspecify.annotations.Nullable;

/** What the image says of a partition on this broker. */
record Assigned(
        TopicImage topic,
        PartitionAssignment assignment,
        @Nullable TierRecord tier) {
    /**
     * Whether a shard that is behind may skip this for a later leader epoch that is queued too. Otherwise it would start epochs that
     * have ended, and then truncate them. A predecessor that may still serve must not be missed (R60).
     */
    boolean isOvertakenBy(@Nullable Assigned latest) {
        return latest != null
                && latest.assignment.leaderEpoch() > assignment.leaderEpoch()
                && !assignment.predecessorServes();
    }
}
