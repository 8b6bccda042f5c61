// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer.follow;

/**
 * What a reader holds of a source partition.
 *
 * @param logStartOffset the highest log start that it has applied
 * @param boundaryOffset the copy has the source's own batches up to this offset, so none can span it; 0 if that is unknown
 * @param lastEpoch the source's leader epoch of {@link SourceFollower#last}; -1 if unknown
 * @param completeUntilMs it has everything that the source had at this time
 * @param isFenced whether a former leader refuses its next read, so that a contradiction needs no confirmation
 */
public record Copy(
        long logStartOffset,
        long endOffset,
        long boundaryOffset,
        int lastEpoch,
        long completeUntilMs,
        boolean isFenced,
        Tombstones tombstones) {}
