// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.observe;

import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.v1.TierStatus;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A partition of this node at one moment.
 *
 * @param sizeBytes bytes of live batches
 * @param sinceWeakWriteMs milliseconds since a client last asked to write without acks=all; {@link #NEVER} since its log was
 *     opened
 * @param offline why the partition is offline; null while it is not
 * @param tier null unless the topic is tiered
 * @param corruption describes the corruption that the replica has failed to repair; null if there is none
 */
public record PartitionSnapshot(
        String topic,
        UUID topicId,
        int partition,
        ReplicaState state,
        long sizeBytes,
        long sinceWeakWriteMs,
        @Nullable String offline,
        long lastStableOffset,
        @Nullable TierStatus tier,
        @Nullable String corruption) {
    /** It did not happen. */
    public static final long NEVER = -1;
}
