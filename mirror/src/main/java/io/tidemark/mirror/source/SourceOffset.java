// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.source;

/**
 * A group's committed offset in a partition of the source, with the metadata that the consumer attached.
 *
 * @param mirrored whether a mirror committed it there, rather than a client
 */
public record SourceOffset(String topic, int partition, long offset, String metadata, boolean mirrored) {
    /** A client's commit. */
    public SourceOffset(String topic, int partition, long offset, String metadata) {
        this(topic, partition, offset, metadata, false);
    }
}
