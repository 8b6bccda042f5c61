// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group.share;

/**
 * A batch that was read from the log.
 *
 * @param leaderEpoch -1 if unknown
 * @param hasRecords false for a marker, a placeholder and a batch that the group's isolation hides
 */
public record ReadBatch(long baseOffset, long endOffset, int leaderEpoch, boolean hasRecords) {}
