// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.source;

import io.tidemark.v1.ShareState;
import org.jspecify.annotations.Nullable;

/**
 * A group's committed offset in a partition of the source, with the metadata that the consumer attached.
 *
 * @param mirrored whether a mirror committed it there, rather than a client
 * @param share a share group's state above the offset; null for a consumer group
 */
public record SourceOffset(
        String topic,
        int partition,
        long offset,
        String metadata,
        boolean mirrored,
        @Nullable ShareState share) {
    /** A consumer group's offset. */
    public SourceOffset(String topic, int partition, long offset, String metadata, boolean mirrored) {
        this(topic, partition, offset, metadata, mirrored, null);
    }

    /** A client's commit. */
    public SourceOffset(String topic, int partition, long offset, String metadata) {
        this(topic, partition, offset, metadata, false);
    }
}
