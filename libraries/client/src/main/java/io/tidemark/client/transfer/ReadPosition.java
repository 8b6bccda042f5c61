// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.transfer;

import io.tidemark.v1.HistoryPosition;
import org.jspecify.annotations.Nullable;

/**
 * Where a read continues.
 *
 * @param offset first offset wanted
 * @param lastEpoch leader epoch of the batch before the offset, for detecting a truncation; {@link #NO_EPOCH} if unknown
 * @param copiedAt the cluster's position when the reader last copied from it, for detecting a start from older disks; null if unknown
 */
public record ReadPosition(
        TransferPartition partition,
        long offset,
        int lastEpoch,
        @Nullable HistoryPosition copiedAt) {
    /** Disables the check for a truncation. */
    public static final int NO_EPOCH = -1;

    /** Without a position in the cluster's history. */
    public ReadPosition(TransferPartition partition, long offset, int lastEpoch) {
        this(partition, offset, lastEpoch, null);
    }

    /** A position without a history. */
    public ReadPosition(TransferPartition partition, long offset) {
        this(partition, offset, NO_EPOCH);
    }
}
