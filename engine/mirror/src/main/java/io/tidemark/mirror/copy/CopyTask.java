// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.copy;

import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.mirror.source.SourcePartition;
import io.tidemark.v1.SkippedOffsets;
import java.util.List;

/**
 * One partition to copy during one local leader epoch.
 *
 * @param topic the local topic's name
 * @param owner the local topic's owner
 * @param tombstoneRetentionMs {@code delete.retention.ms} of a compacted topic; otherwise {@link Long#MAX_VALUE}
 * @param chained whether the source topic has itself been a mirror since the copy began
 * @param skipped the partition's offset gaps
 */
public record CopyTask(
        PartitionKey key,
        String topic,
        int leaderEpoch,
        String owner,
        SourcePartition source,
        long tombstoneRetentionMs,
        Fork fork,
        boolean chained,
        List<SkippedOffsets> skipped) {

    /**
     * Where a switchover turned the local log into a mirror.
     *
     * @param sourceEpoch the source's records below the offset have at most this epoch, and its later writes a higher one
     */
    public record Fork(long offset, int sourceEpoch) {
        /** For a log that was copied from its start. */
        public static final Fork NONE = new Fork(-1, Checkpoint.NO_EPOCH);
    }
}
