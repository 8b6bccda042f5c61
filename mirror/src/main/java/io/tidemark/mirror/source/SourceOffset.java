// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.source;

/** A group's committed offset in a partition of the source, with the metadata that the consumer attached. */
public record SourceOffset(String topic, int partition, long offset, String metadata) {}
